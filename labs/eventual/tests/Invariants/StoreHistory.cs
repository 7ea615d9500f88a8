using Labs.Checking.Replicas;

namespace Labs.EventualLab.Tests;

/// <summary>Records the gets and puts of a trial, to check their stamps, and that no client is shown older data than it has already
/// seen.</summary>
/// <remarks>
/// <para>A server gives each put a version number, its <i>stamp</i>, and the highest stamp of a key wins. A <i>session</i> is the sequence
/// of one client's operations. For example:</para>
/// <list type="number">
/// <item>A client puts "k". <see cref="BeginPut"/> records the put as pending, and <see cref="EndPut"/> completes it with stamp 7.</item>
/// <item>The client gets "k" from another server. <see cref="Begin"/> and <see cref="EndGet"/> record an answer with stamp 4.</item>
/// <item>The scenario calls <c>Check</c>, or the trial ends. <see cref="SessionChecker"/> finds that the session has missed its own
/// put, and this class fails the trial with the lab's matching rule.</item>
/// </list>
/// <para>Always record a put before sending it. The trial can end at any moment, and another client may by then have read the value.</para>
/// <para>In part B there are no clients, and the scenario calls the servers directly. To use the same checker, those calls count as a
/// session of the server, which gets a new session after each restart.</para>
/// </remarks>
internal sealed class StoreHistory
{
    private readonly World _world;

    // The finished operations. An Operation has a session, a kind, a key, and the ticks of its call and return. The return is null if the
    // outcome is unknown. Version holds the stamp.
    private readonly List<Operation> _operations = [];

    private readonly List<(StoreCall Call, Operation Put)> _pendingPuts = [];
    private readonly Dictionary<long, string> _sessionNames = [];

    // The trace events of each finished operation, so that an anomaly can be marked in the trace. Empty in an untraced run.
    private readonly Dictionary<Operation, (StoreCall Call, int ReturnEvent)> _tracedOperations =
        new(ReferenceEqualityComparer.Instance);

    private int _skippedOperations;
    private bool _hasClientSessions;

    public StoreHistory(World world)
    {
        _world = world;
        Setbacks = new Setbacks(world);
        // This also runs after a timeout, so it must be valid at any moment, and may demand no progress.
        _world.AtAnyEnd(() =>
        {
            if (_hasClientSessions)
                Check(least: 0);
            else
                CheckEachKey();
        });
    }

    /// <summary>The events in which a server went back to an older put, for the report.</summary>
    public Setbacks Setbacks { get; }

    /// <summary>The keys of all finished puts, including those without an answer, in the order of their first puts.</summary>
    public IReadOnlyList<string> Keys => [.. Puts.Select(put => put.Key).Distinct()];

    private IEnumerable<Operation> Puts => _operations.Where(operation => !operation.IsRead);

    // The checker needs the unfinished puts too. It would otherwise take a get that shows one of them for an invented value.
    private IEnumerable<Operation> WithPendingPuts => _operations.Concat(_pendingPuts.Select(pending => pending.Put));

    /// <summary>Returns the number of the session that stands for the scenario's direct calls of a server, since its last
    /// restart.</summary>
    /// <remarks>The number is negative, unlike those of clients. It has 32 bits each for the server's id and for its incarnation, which
    /// counts the server's starts from 1, so no two sessions have the same number.</remarks>
    public static long DirectSessionOf(Server server) => -(((long)server.Node.Incarnation << 32) + server.Id);

    /// <summary>Records that a client is about to call an operation. For a put, use <see cref="BeginPut"/>.</summary>
    /// <param name="client">The client, or the server that the scenario calls directly.</param>
    /// <param name="session">The session's number.</param>
    /// <param name="key">The key.</param>
    /// <param name="what">A description of the call for the trace.</param>
    public StoreCall Begin(NodeHandle client, long session, string key, string what)
    {
        _sessionNames[session] = $"{client}";
        _hasClientSessions |= client is SessionClient;
        var invokeEvent = _world.Tester.IsLogging ? _world.NoteOperation(client.Node, "invoke", what, key) : 0;
        // NextMoment is the virtual time, but strictly increasing, so that consecutive operations at one instant don't look concurrent.
        return new StoreCall(client, session, key, _world.NextMoment(), invokeEvent);
    }

    /// <summary>Records that a client is about to put a value.</summary>
    public StoreCall BeginPut(NodeHandle client, long session, string key, string? value, string what)
    {
        var call = Begin(client, session, key, what);
        _pendingPuts.Add((call, new(session, OperationKind.Put, key, call.At.Ticks, null) { Value = value }));
        return call;
    }

    /// <summary>Forgets a put that the server has refused, and that therefore must never take effect.</summary>
    public void DiscardRefusedPut(StoreCall call) => _pendingPuts.RemoveAll(pending => pending.Call == call);

    /// <summary>Records the result of a get. A get without a result needs no record.</summary>
    public void EndGet(StoreCall call, string? value, long stamp) =>
        Add(call, new(call.Session, OperationKind.Get, call.Key, call.At.Ticks, _world.NextMoment().Ticks)
        {
            Value = value,
            Version = stamp,
        });

    /// <summary>Records that a put has ended, with or without an answer.</summary>
    /// <param name="call">The result of <see cref="BeginPut"/>.</param>
    /// <param name="value">The value; <see langword="null"/> for a deletion.</param>
    /// <param name="stamp">The put's stamp; <see langword="null"/> if it is unknown whether the put happened.</param>
    public void EndPut(StoreCall call, string? value, long? stamp) =>
        Add(call, new(call.Session, OperationKind.Put, call.Key, call.At.Ticks, stamp is null ? null : _world.NextMoment().Ticks)
        {
            Value = value,
            Version = stamp ?? 0,
        });

    /// <summary>Checks that the servers have converged on a key: all show the same put, and no confirmed put has a higher stamp.</summary>
    /// <returns>The first problem; <see langword="null"/> if there is none.</returns>
    public string? FindConvergenceProblem(string key, IReadOnlyList<Server> servers)
    {
        // A server that is down counts as not having the key, which is stamp 0.
        var found = servers.Select(server => server.Find(key) ?? new StampedValue(null, 0)).Select(shown => (shown.Value, shown.Stamp));
        return Convergence.ProblemOfKey([.. found], [.. Puts.Where(put => put.Key == key)]) is { } problem ? $"\"{key}\": {problem}" : null;
    }

    /// <summary>Records that an operation was skipped by shrinking, which reruns a failed trial with fewer operations and faults.</summary>
    /// <remarks>The operation counts toward the minimum of <c>Check</c>. Otherwise, skipping operations would itself fail the
    /// trial.</remarks>
    public void RecordSkippedOperation() => _skippedOperations++;

    /// <summary>Checks that all sessions have kept their guarantees.</summary>
    /// <param name="least">The trial also fails unless at least this many gets could have shown a violation, because their session had
    /// already seen a put of the key. This keeps a submission from passing by hardly ever returning a result.</param>
    public void Check(int least)
    {
        var gets = CheckAndCountGets();
        if (gets >= least)
            return;
        string seen = $"only {gets} gets returned a result that can be checked, but this scenario needs at least {least}";
        // DependsOnEarlierFaults: if shrinking has removed faults, this failure only makes the rerun inconclusive.
        throw new FailureException(FailureKind.Liveness, Rules.CatchUp.Describe(seen)) { DependsOnEarlierFaults = true };
    }

    /// <summary>Checks that all sessions have kept their guarantees, and returns the number of gets that could have shown a
    /// violation.</summary>
    public int CheckAndCountGets() => Check([.. WithPendingPuts]) + _skippedOperations;

    /// <summary>Checks the values and stamps of each key separately, because only the sessions of part C promise an order between
    /// keys.</summary>
    public void CheckEachKey()
    {
        var byKey = WithPendingPuts.ToLookup(operation => operation.Key);
        // The union adds no key to byKey, but sets the order, and so decides which anomaly is reported: keys with a finished put come
        // first.
        foreach (var key in Keys.Union(byKey.Select(operations => operations.Key)))
            Check([.. byKey[key]]);
    }

    // The core of all the checks above. Fails the trial at the first anomaly, or else counts the gets that could have shown one.
    private int Check(IReadOnlyList<Operation> operations)
    {
        var result = SessionChecker.Check(operations);
        return result.Anomaly is { } anomaly ? throw Fail(anomaly) : result.Tested;
    }

    private FailureException Fail(SessionAnomaly anomaly)
    {
        var (rule, summary) = Explain(anomaly);
        if (_world.Tester.IsLogging)
            MarkInTrace(anomaly, summary, isSetback: rule == Rules.SameValues);
        string seen = (anomaly with { Summary = summary }).InOneSentence(Time, session => _sessionNames[session]);
        // Rule.Fail would report SameValues as a timeout, which grading may tolerate. An anomaly is always a wrong answer.
        _world.Fail(FailureKind.Safety, rule.Describe(seen));
        return new FailureException(FailureKind.Safety, rule.Describe(seen));

        static string Time(long ticks) => TraceText.Time(TimeSpan.FromTicks(ticks));
    }

    // Marks the operations that prove the anomaly. But if a server went back in a known event, the report must show that event, and not
    // blame the Find that has only returned the server's data.
    private void MarkInTrace(SessionAnomaly anomaly, string summary, bool isSetback)
    {
        if (isSetback && anomaly.Operations is [var newer, var find]
            && Setbacks.TryCite(_tracedOperations[find].Call, after: TimeSpan.FromTicks(newer.Call)))
            return;
        foreach (var operation in anomaly.Operations)
        {
            if (_tracedOperations.TryGetValue(operation, out var traced))
                Note(traced.Call, "conflict", summary, traced.ReturnEvent);
        }
    }

    // Chooses the broken rule, and the words for the anomaly. The checker speaks of sessions, which the student writes only in part C. So
    // an anomaly of the scenario's direct calls is described as a fault of the server, under a rule of part B.
    private (Rule Rule, string Summary) Explain(SessionAnomaly anomaly) => anomaly.Guarantee switch
    {
        SessionGuarantee.HonestStamps => (Rules.Stamps, anomaly.Summary),
        SessionGuarantee.ReadYourWrites or SessionGuarantee.MonotonicReads => anomaly.Operations.All(IsDirect)
            ? (Rules.SameValues, "a server has lost a put, and its Find returns an older one or nothing")
            : (Rules.OlderValues, anomaly.Summary),
        // The rest are monotonic writes, and writes follow reads: a server shows a put, but is missing an earlier put that the writer had
        // seen. Without clients, each key is checked separately, so the earlier put is of the same key, and has the higher stamp.
        _ => _hasClientSessions
            ? (Rules.SomethingIsMissing, anomaly.Summary)
            : (Rules.Stamps, "a put has a lower stamp than an earlier put of its key that its server had seen"),
    };

    private static bool IsDirect(Operation operation) => operation.Client < 0;

    private void Add(StoreCall call, Operation operation)
    {
        _operations.Add(operation);
        _pendingPuts.RemoveAll(pending => pending.Call == call);
        // The rest only writes the trace, which most runs don't keep.
        if (!_world.Tester.IsLogging)
            return;
        var resultText = operation.IsUncertain
            ? "no answer" : $"{(operation.Value is { } value ? $"\"{value}\"" : "nothing")}, stamp {operation.Version}";
        _tracedOperations.Add(operation, (call, Note(call, "return", resultText)));
    }

    // Adds an event about a call to the trace, and returns the event's number. cause is the number of the event that led to this one.
    private int Note(StoreCall call, string kind, string text, int cause = 0) =>
        _world.NoteOperation(call.Client.Node, kind, text, call.Key, call.Event, cause);
}
