namespace Labs.Checking.Replicas;

/// <summary>Finds violations of the session guarantees by replaying a history of gets and puts in time order, and tracking what each client
/// has seen.</summary>
/// <remarks>
/// <para>A <i>session</i> is the sequence of one client's operations. Each put has a <i>stamp</i> (<see cref="Operation.Version"/>) that
/// orders the puts of its key. A get <i>shows</i> a put if it returns that put's value and stamp.</para>
/// <para>Each session has a vector clock, which says how many operations of every session it has seen. A put carries a copy of its
/// session's clock, and a get that shows the put merges that copy into its own session's clock. A get is stale if its clock covers an
/// operation on the same key with a higher stamp. For example, Ana puts x and then y. If Ben gets that y, he has seen both puts, and must
/// not get an older x.</para>
/// <para>The replay goes through <see cref="SessionStep"/>s. A step is normally one call of a put, or one return of a get or put. If equal
/// timestamps hide the order of a session's operations, they share a step, and each is compared only with what the session had seen before
/// that step. So coarse timestamps can hide a violation, but must never cause a false one.</para>
/// </remarks>
internal sealed class SessionReplay
{
    // The steps of all clients, sorted by Moment, which is the timestamp plus a tie-breaker.
    private readonly List<SessionStep> _steps;

    // The steps that have not been replayed yet, by client. A session can get ahead of the loop in Run; see the end of CheckGet.
    private readonly Dictionary<long, Queue<SessionStep>> _remainingSteps;

    // The clients for which a call of Advance is on the stack.
    private readonly HashSet<long> _advancingClients = [];

    private readonly Dictionary<long, Session> _sessions = [];
    private readonly Dictionary<Operation, SessionPut> _puts = new(ReferenceEqualityComparer.Instance);

    // A put is "uncertain" if its client never learned the outcome, so that its stamp is unknown. Such a put is looked up by its value, and
    // enters _putsByStamp only when a get returns that value.
    private readonly Dictionary<(string Key, long Stamp), SessionPut> _putsByStamp = [];
    private readonly Dictionary<(string Key, string? Value), List<SessionPut>> _uncertainPuts = [];

    public SessionReplay(IReadOnlyList<Operation> operations)
    {
        _steps = SessionStep.AllOf(operations);
        _remainingSteps = _steps.GroupBy(step => step.Client).ToDictionary(steps => steps.Key, steps => new Queue<SessionStep>(steps));
        long[] clients = [.. operations.Select(operation => operation.Client).Distinct()];
        foreach (long client in clients) _sessions.Add(client, new Session(index: _sessions.Count, sessionCount: clients.Length));
        foreach (var put in operations.Where(operation => !operation.IsRead)) _puts.Add(put, new SessionPut(put));
    }

    /// <summary>The number of gets that could have revealed a violation, because their session had already seen a stamp of the
    /// key.</summary>
    public int Tested { get; private set; }

    /// <summary>Replays the history, and returns the first violation; null if there is none. Call it only once.</summary>
    public SessionAnomaly? Run()
    {
        foreach (var put in _puts.Values)
        {
            if (Register(put) is { } anomaly) return anomaly;
        }

        foreach (var step in _steps)
        {
            if (Advance(step.Client, step.Moment) is { } anomaly) return anomaly;
        }

        return null;
    }

    // Adds a put to _putsByStamp or _uncertainPuts. A known stamp must be positive, and unique for its key.
    private SessionAnomaly? Register(SessionPut put)
    {
        var operation = put.Operation;
        if (operation.IsUncertain)
        {
            if (!_uncertainPuts.TryGetValue((operation.Key, operation.Value), out var putsOfValue))
                _uncertainPuts.Add((operation.Key, operation.Value), putsOfValue = []);
            putsOfValue.Add(put);
            return null;
        }

        if (operation.Version <= 0) return StampAnomaly("the stamp of a put is not above 0", operation);
        return _putsByStamp.TryAdd((operation.Key, operation.Version), put)
            ? null
            : StampAnomaly("two puts of a key have the same stamp", _putsByStamp[(operation.Key, operation.Version)].Operation, operation);
    }

    /// <summary>Replays a session's remaining steps up to and including a moment.</summary>
    private SessionAnomaly? Advance(long client, (long Time, StepPhase Phase) until)
    {
        // CheckGet calls this method recursively. With equal timestamps, the recursion can come back to a session that is in the middle of
        // a get, and must not move past that get. The put that CheckGet asked for is then left without a clock for now. That can only hide
        // a violation.
        bool isAlreadyAdvancing = !_advancingClients.Add(client);
        if (isAlreadyAdvancing) return null;
        var remaining = _remainingSteps[client];
        while (remaining.Count > 0 && remaining.Peek().Moment.CompareTo(until) <= 0)
        {
            if (Replay(remaining.Dequeue()) is { } anomaly) return anomaly;
        }

        _advancingClients.Remove(client);
        return null;
    }

    private SessionAnomaly? Replay(SessionStep step)
    {
        var session = _sessions[step.Client];
        if (step.IsCall)
        {
            foreach (var put in step.Operations) _puts[put].Seen = [.. session.Seen];
            return null;
        }

        // The order of a step's returns is unknown, so all of them are checked before any of them updates the session's clock.
        foreach (var operation in step.Operations)
        {
            if ((operation.IsRead ? CheckGet(operation) : CheckPut(operation)) is { } anomaly) return anomaly;
        }

        // Update the clock: RecordGet merges in the clock of the put that was shown, and Add counts the session's own operation.
        foreach (var operation in step.Operations.Where(operation => !FindsNothing(operation)))
        {
            if (operation.IsRead) session.RecordGet(operation, _putsByStamp[(operation.Key, operation.Version)]);
            session.Add(operation);
        }

        return null;
    }

    // Whether this is a get of a key that was never put. A get of a deleted key is different: it has the stamp of the deletion.
    private static bool FindsNothing(Operation operation) => operation is { IsRead: true, Version: 0, Value: null };

    private SessionAnomaly? CheckPut(Operation put) =>
        NewestSeenBy(_sessions[put.Client], put.Key) is { } seen && seen.Operation.Version >= put.Version
            ? StampAnomaly("the stamp of a put is not higher than one that its writer had seen", seen.Operation, put)
            : null;

    // If the get shows a put and breaks no guarantee, that put is in _putsByStamp afterwards, which Replay relies on.
    private SessionAnomaly? CheckGet(Operation get)
    {
        var session = _sessions[get.Client];
        if (NewestSeenBy(session, get.Key) is { } seen)
        {
            Tested++;
            if (seen.Operation.Version > get.Version) return StaleGetAnomaly(session, seen, get);
        }

        if (FindsNothing(get)) return null;
        var put = _putsByStamp.GetValueOrDefault((get.Key, get.Version)) ?? StampUncertainPut(get);
        if (put is null) return StampAnomaly("a get shows a value or a stamp that no put had", get);
        if (put.Operation.Value != get.Value)
            return StampAnomaly("a get shows the stamp of one put and the value of another", put.Operation, get);
        if (put.Operation.Call > get.Return) return StampAnomaly("a get shows a put that was called later", put.Operation, get);
        // Replay is about to merge the put's clock, which is set when the put's call is replayed. If that call has the same timestamp as
        // this return, it may still be waiting in its queue, so bring the writer's session up to the call first.
        return Advance(put.Operation.Client, SessionStep.CallOf(put.Operation));
    }

    /// <summary>Looks for an uncertain put of the value that a get returned, and registers that put under the get's stamp.</summary>
    /// <returns>The put; null if there is no such put that was called before the get returned.</returns>
    private SessionPut? StampUncertainPut(Operation get)
    {
        if (!_uncertainPuts.TryGetValue((get.Key, get.Value), out var putsOfValue)) return null;
        var put = putsOfValue.Find(candidate => candidate.Operation.Call <= get.Return);
        if (put is null) return null;
        // If several puts have this value, any of them may have taken effect. Use a stand-in without a clock, which adds nothing to the
        // reader's clock. A single put is removed from the list instead, so that a later get can't match it with a different stamp.
        if (putsOfValue.Count > 1) put = new SessionPut(put.Operation);
        else putsOfValue.Clear();
        _putsByStamp.Add((get.Key, get.Version), put);
        return put;
    }

    /// <summary>Finds the operation with the highest stamp for a key among all that a session has seen; null if it has seen no stamp of the
    /// key.</summary>
    private SeenOperation? NewestSeenBy(Session reader, string key)
    {
        SeenOperation? newest = null;
        foreach (var session in _sessions.Values)
        {
            // Search only those first operations of this session that the reader's clock covers.
            if (session.FindHighestStamp(key, reader.Seen[session.Index]) is { } highest
                && (newest is null || highest.Operation.Version > newest.Value.Operation.Version))
            {
                newest = new SeenOperation(session, highest.Count, highest.Operation);
            }
        }

        return newest;
    }

    // Decides which guarantee a stale get breaks. That depends on how the reader had come to see the newer stamp: through its own get or
    // put, or through another session.
    private static SessionAnomaly StaleGetAnomaly(Session reader, SeenOperation seen, Operation get)
    {
        var (session, position, newer) = seen;
        if (session == reader)
        {
            return newer.IsRead
                ? new(SessionGuarantee.MonotonicReads, "a get shows an older put than an earlier get of the same session", [newer, get])
                : new(SessionGuarantee.ReadYourWrites, "a get shows a put that is older than the session's own last put", [newer, get]);
        }

        // The reader learned of the newer operation indirectly: sourceGet is its first get that showed a put whose clock covers that
        // operation.
        var (sourceGet, put) = reader.FindFirstSighting(session.Index, position);
        Operation[] evidence = [newer, put.Operation, sourceGet, get];
        return !newer.IsRead && newer.Client == put.Operation.Client
            ? new(SessionGuarantee.MonotonicWrites, "a session sees a put, but not an earlier put by the same writer", evidence)
            : new(SessionGuarantee.WritesFollowReads, "a session sees a put, but not an earlier put that its writer had read", evidence);
    }

    private static SessionAnomaly StampAnomaly(string summary, params IReadOnlyList<Operation> operations) =>
        new(SessionGuarantee.HonestStamps, summary, operations);

    /// <summary>An operation with its session. <c>Count</c> is the operation's position in that session, starting at 1.</summary>
    private readonly record struct SeenOperation(Session Session, int Count, Operation Operation);
}

/// <summary>A put, with the vector clock that its session had when the put was called.</summary>
internal sealed class SessionPut(Operation operation)
{
    public Operation Operation => operation;

    /// <summary>For each session, how many of its operations the writer had seen; <see langword="null"/> if the call has not been replayed
    /// yet, or if the writer is unknown.</summary>
    public int[]? Seen { get; set; }
}
