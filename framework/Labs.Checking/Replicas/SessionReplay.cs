namespace Labs.Checking.Replicas;

/// <summary>Replays a history in the order of time, and records what each session has seen.</summary>
/// <remarks>
/// <para>What a session has seen is a vector clock: for each session, a number of its first operations. A put carries a copy of the clock,
/// and a get that shows the put merges that copy into its own. A get must not show a lower stamp than the operations within its clock have
/// for that key. For example, Ana puts x and then y. If Ben gets that y, he has seen both, and must not get an older x.</para>
/// <para>If the history doesn't show the order of some operations of a session, each of them is compared only with what the session had
/// seen before all of them. So a coarse clock can hide a violation, but it never causes one.</para>
/// </remarks>
internal sealed class SessionReplay
{
    private readonly List<SessionStep> _steps;
    private readonly Dictionary<long, Queue<SessionStep>> _remainingSteps;
    private readonly HashSet<long> _advancingClients = [];
    private readonly Dictionary<long, Session> _sessions = [];
    private readonly Dictionary<Operation, SessionPut> _puts = new(ReferenceEqualityComparer.Instance);

    // A put's stamp is its Version. An uncertain put, which had no answer, gets a stamp only when a get shows its value.
    private readonly Dictionary<(string Key, long Stamp), SessionPut> _stamped = [];
    private readonly Dictionary<(string Key, string? Value), List<SessionPut>> _uncertain = [];

    public SessionReplay(IReadOnlyList<Operation> operations)
    {
        _steps = SessionStep.AllOf(operations);
        _remainingSteps = _steps.GroupBy(step => step.Client).ToDictionary(steps => steps.Key, steps => new Queue<SessionStep>(steps));
        long[] clients = [.. operations.Select(operation => operation.Client).Distinct()];
        foreach (long client in clients) _sessions.Add(client, new Session(_sessions.Count, clients.Length));
        foreach (var put in operations.Where(operation => !operation.IsRead)) _puts.Add(put, new SessionPut(put));
    }

    /// <summary>The number of gets that could have shown a violation.</summary>
    public int Tested { get; private set; }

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

    // Enters a put in _stamped or _uncertain, and checks its stamp if it has one.
    private SessionAnomaly? Register(SessionPut put)
    {
        var operation = put.Operation;
        if (operation.IsUncertain)
        {
            if (!_uncertain.TryGetValue((operation.Key, operation.Value), out var putsOfValue))
                _uncertain.Add((operation.Key, operation.Value), putsOfValue = []);
            putsOfValue.Add(put);
            return null;
        }

        if (operation.Version <= 0) return Dishonest("the stamp of a put is not above 0", operation);
        return _stamped.TryAdd((operation.Key, operation.Version), put)
            ? null
            : Dishonest("two puts of a key have the same stamp", _stamped[(operation.Key, operation.Version)].Operation, operation);
    }

    /// <summary>Replays the steps of a session up to a moment, including that moment.</summary>
    private SessionAnomaly? Advance(long client, (long Time, StepPhase Phase) until)
    {
        // A get may show a put that can only have been called after it. The session of that get must not be advanced past it.
        bool isAdvancing = !_advancingClients.Add(client);
        if (isAdvancing) return null;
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

        // All returns of a step are checked before the session learns from any, because their order is unknown.
        foreach (var operation in step.Operations)
        {
            if ((operation.IsRead ? CheckGet(operation) : CheckPut(operation)) is { } anomaly) return anomaly;
        }

        foreach (var operation in step.Operations.Where(operation => !FindsNothing(operation)))
        {
            if (operation.IsRead) session.Learn(operation, _stamped[(operation.Key, operation.Version)]);
            session.Add(operation);
        }

        return null;
    }

    private static bool FindsNothing(Operation operation) => operation is { IsRead: true, Version: 0, Value: null };

    private SessionAnomaly? CheckPut(Operation put) =>
        NewestSeenBy(_sessions[put.Client], put.Key) is { } seen && seen.Operation.Version >= put.Version
            ? Dishonest("the stamp of a put is not higher than one that its session had seen", seen.Operation, put)
            : null;

    // If the get shows a put and breaks no guarantee, that put is in _stamped afterwards, which Replay relies on.
    private SessionAnomaly? CheckGet(Operation get)
    {
        var session = _sessions[get.Client];
        if (NewestSeenBy(session, get.Key) is { } seen)
        {
            Tested++;
            if (seen.Operation.Version > get.Version) return TooOld(session, seen, get);
        }

        if (FindsNothing(get)) return null;
        var put = _stamped.GetValueOrDefault((get.Key, get.Version)) ?? StampUncertainPut(get);
        if (put is null) return Dishonest("a get shows a value or a stamp that no put had", get);
        if (put.Operation.Value != get.Value)
            return Dishonest("a get shows the stamp of one put and the value of another", put.Operation, get);
        if (put.Operation.Call > get.Return) return Dishonest("a get shows a put that was called later", put.Operation, get);
        // The put may be called at the time of this return. What its session had seen is known only when the replay has reached that call.
        return Advance(put.Operation.Client, SessionStep.CallOf(put.Operation));
    }

    /// <summary>Gives the stamp of a get to an uncertain put of the same value, which was done after all.</summary>
    /// <returns>That put; null if there is none.</returns>
    private SessionPut? StampUncertainPut(Operation get)
    {
        if (!_uncertain.TryGetValue((get.Key, get.Value), out var putsOfValue)) return null;
        var put = putsOfValue.Find(candidate => candidate.Operation.Call <= get.Return);
        if (put is null) return null;
        // If there are several equal puts, it is unknown which one was done, and so what its session had seen.
        if (putsOfValue.Count > 1) put = new SessionPut(put.Operation);
        // A single put was done only once, so it has no other stamp.
        else putsOfValue.Clear();
        _stamped.Add((get.Key, get.Version), put);
        return put;
    }

    /// <summary>Finds the operation with the highest stamp of a key among those that a session has seen.</summary>
    private SeenOperation? NewestSeenBy(Session reader, string key)
    {
        SeenOperation? newest = null;
        foreach (var session in _sessions.Values)
        {
            if (session.Peak(key, reader.Seen[session.Index]) is { } peak
                && (newest is null || peak.Operation.Version > newest.Value.Operation.Version))
            {
                newest = new SeenOperation(session, peak.Count, peak.Operation);
            }
        }

        return newest;
    }

    // Names the guarantee that a stale get breaks, by the way in which the reader had come to see the newer stamp.
    private static SessionAnomaly TooOld(Session reader, SeenOperation seen, Operation get)
    {
        var (session, count, newer) = seen;
        if (session == reader)
        {
            return newer.IsRead
                ? new(SessionGuarantee.MonotonicReads, "a get shows an older put than an earlier get of the same session", [newer, get])
                : new(SessionGuarantee.ReadYourWrites, "a get shows a put that is older than the session's own last put", [newer, get]);
        }

        var (source, put) = reader.Source(session.Index, count);
        Operation[] evidence = [newer, put.Operation, source, get];
        return !newer.IsRead && newer.Client == put.Operation.Client
            ? new(SessionGuarantee.MonotonicWrites, "a session sees a put, but not an earlier put by the same writer", evidence)
            : new(SessionGuarantee.WritesFollowReads, "a session sees a put, but not an earlier put that its writer had read", evidence);
    }

    private static SessionAnomaly Dishonest(string summary, params IReadOnlyList<Operation> operations) =>
        new(SessionGuarantee.HonestStamps, summary, operations);

    /// <summary>An operation of a session; it is the last of that session's first <c>Count</c> operations.</summary>
    private readonly record struct SeenOperation(Session Session, int Count, Operation Operation);
}

/// <summary>A put, with the operations that its session had seen when it was called.</summary>
internal sealed class SessionPut(Operation operation)
{
    public Operation Operation => operation;

    /// <summary>For each session, the number of its first operations that the put's session had seen; <see langword="null"/> if it is
    /// unknown.</summary>
    public int[]? Seen { get; set; }
}
