namespace Labs.Checking.Replicas;

/// <summary>Replays a history in the order of time, and records what each session has seen.</summary>
internal sealed class SessionReplay
{
    private readonly IReadOnlyList<Operation> _operations;
    private readonly Dictionary<long, Session> _sessions = [];
    private readonly Dictionary<Operation, SessionPut> _puts = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<(string Key, long Stamp), SessionPut> _stamped = [];
    private readonly Dictionary<(string Key, string? Value), List<SessionPut>> _uncertain = [];

    public SessionReplay(IReadOnlyList<Operation> operations)
    {
        _operations = operations;
        long[] clients = [.. operations.Select(operation => operation.Client).Distinct()];
        foreach (long client in clients) _sessions.Add(client, new Session(_sessions.Count, clients.Length));
        foreach (var put in operations.Where(operation => !operation.IsRead)) _puts.Add(put, new SessionPut(put));
    }

    /// <summary>The number of gets that could have shown a violation.</summary>
    public int Tested { get; private set; }

    /// <summary>Looks for the first violation.</summary>
    public SessionAnomaly? Run()
    {
        foreach (var put in _puts.Values)
        {
            if (Register(put) is { } anomaly) return anomaly;
        }

        // At equal times, returns come before calls, because a client can continue immediately.
        var calls = _puts.Keys.Select(put => (Time: put.Call, IsCall: true, Operation: put));
        var returns = _operations.Where(operation => !operation.IsUncertain)
            .Select(operation => (Time: operation.Return!.Value, IsCall: false, Operation: operation));
        foreach (var (_, isCall, operation) in returns.Concat(calls).OrderBy(moment => moment.Time).ThenBy(moment => moment.IsCall))
        {
            if ((operation.IsRead ? Get(operation) : Put(_puts[operation], isCall)) is { } anomaly) return anomaly;
        }

        return null;
    }

    private SessionAnomaly? Register(SessionPut put)
    {
        var operation = put.Operation;
        if (operation.IsUncertain)
        {
            if (!_uncertain.TryGetValue((operation.Key, operation.Value), out var equal))
                _uncertain.Add((operation.Key, operation.Value), equal = []);
            equal.Add(put);
            return null;
        }

        if (operation.Version <= 0) return Dishonest("the stamp of a put is not above 0", operation);
        return _stamped.TryAdd((operation.Key, operation.Version), put)
            ? null
            : Dishonest("two puts of a key have the same stamp", _stamped[(operation.Key, operation.Version)].Operation, operation);
    }

    private SessionAnomaly? Put(SessionPut put, bool isCall)
    {
        var session = _sessions[put.Operation.Client];
        put.Seen ??= [.. session.Seen];
        if (isCall) return null;
        if (Newest(session, put.Operation.Key) is { } seen && seen.Operation.Version >= put.Operation.Version)
            return Dishonest("the stamp of a put is not higher than one that its session had seen", seen.Operation, put.Operation);
        session.Add(put.Operation);
        return null;
    }

    private SessionAnomaly? Get(Operation get)
    {
        var session = _sessions[get.Client];
        if (Newest(session, get.Key) is { } seen)
        {
            Tested++;
            if (seen.Operation.Version > get.Version) return TooOld(session, seen, get);
        }

        if (get is { Version: 0, Value: null }) return null;
        if (Shown(get) is not { } put) return Dishonest("a get shows a value or a stamp that no put had", get);
        if (put.Operation.Value != get.Value)
            return Dishonest("a get shows the stamp of one put and the value of another", put.Operation, get);
        if (put.Operation.Call > get.Return) return Dishonest("a get shows a put that was called later", put.Operation, get);
        session.Learn(get, put);
        session.Add(get);
        return null;
    }

    private SessionPut? Shown(Operation get)
    {
        if (_stamped.TryGetValue((get.Key, get.Version), out var put)) return put;
        // If a put without an answer was done after all, its stamp is known now.
        if (!_uncertain.TryGetValue((get.Key, get.Value), out var equal)) return null;
        put = equal.Find(put => put.Operation.Call <= get.Return);
        if (put is null) return null;
        // If there are several equal puts, it is unknown which one was done, and so what its session had seen.
        if (equal.Count > 1) put = new SessionPut(put.Operation);
        // A single put was done only once, so it has no other stamp.
        else equal.Clear();
        _stamped.Add((get.Key, get.Version), put);
        return put;
    }

    /// <summary>Finds the operation with the highest stamp of a key among those that a session has seen.</summary>
    private (Session Session, int Count, Operation Operation)? Newest(Session reader, string key)
    {
        (Session Session, int Count, Operation Operation)? newest = null;
        foreach (var session in _sessions.Values)
        {
            if (session.Peak(key, reader.Seen[session.Index]) is { } peak
                && (newest is null || peak.Operation.Version > newest.Value.Operation.Version))
            {
                newest = (session, peak.Count, peak.Operation);
            }
        }

        return newest;
    }

    private static SessionAnomaly TooOld(Session reader, (Session Session, int Count, Operation Operation) seen, Operation get)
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
}

/// <summary>A put, with the operations that its session had seen when it was called.</summary>
internal sealed class SessionPut(Operation operation)
{
    public Operation Operation => operation;

    /// <summary>For each session, the number of its first operations that the put's session had seen; <see langword="null"/> if it is
    /// unknown.</summary>
    public int[]? Seen { get; set; }
}
