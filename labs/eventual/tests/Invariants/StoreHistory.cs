using Labs.Checking.Replicas;

namespace Labs.EventualLab.Tests;

/// <summary>All gets and puts of a trial, with the results that the clients got.</summary>
/// <remarks>Each server also has a session for the scenario's direct calls, and a new one after each restart.</remarks>
internal sealed class StoreHistory
{
    private readonly World _world;
    private readonly List<Operation> _operations = [];
    private readonly List<(StoreCall Call, Operation Put)> _pendingPuts = [];
    private readonly Dictionary<long, string> _names = [];
    private readonly Dictionary<Operation, (StoreCall Call, int Ended)> _shown = new(ReferenceEqualityComparer.Instance);
    private int _leftOut;
    private bool _hasSessions;

    public StoreHistory(World world)
    {
        _world = world;
        _world.AtAnyEnd(() =>
        {
            if (_hasSessions)
                Check(least: 0);
            else
                CheckKeys();
        });
    }

    /// <summary>All keys that were put.</summary>
    public IReadOnlyList<string> Keys => [.. Puts.Select(put => put.Key).Distinct()];

    private IEnumerable<Operation> Puts => _operations.Where(operation => !operation.IsRead);

    // Another client may see a put before it returns.
    private IEnumerable<Operation> WithPendingPuts => _operations.Concat(_pendingPuts.Select(pending => pending.Put));

    /// <summary>Returns the number of a server's session.</summary>
    /// <remarks>The number is negative, unlike those of clients. It has 32 bits each for the server and for its incarnation, which counts
    /// from 1, so no two sessions have the same number.</remarks>
    public static long SessionOf(Server server) => -(((long)server.Node.Incarnation << 32) + server.Id);

    /// <summary>Records that a client is about to call an operation.</summary>
    /// <param name="client">The client.</param>
    /// <param name="session">The session's number.</param>
    /// <param name="key">The key.</param>
    /// <param name="what">A description for the picture of the run.</param>
    public StoreCall Begin(NodeHandle client, long session, string key, string what)
    {
        _names[session] = $"{client}";
        _hasSessions |= client is SessionClient;
        var noted = _world.Tester.IsLogging ? _world.NoteOperation(client.Node, "invoke", what, key) : 0;
        return new StoreCall(client, session, key, _world.NextMoment(), noted);
    }

    /// <summary>Records that a client is about to put a value. <see cref="AddPut"/> or <see cref="Refuse"/> ends the put.</summary>
    public StoreCall BeginPut(NodeHandle client, long session, string key, string? value, string what)
    {
        var call = Begin(client, session, key, what);
        _pendingPuts.Add((call, new(session, OperationKind.Put, key, call.At.Ticks, null) { Value = value }));
        return call;
    }

    /// <summary>Records that a put certainly doesn't happen.</summary>
    public void Refuse(StoreCall call) => _pendingPuts.RemoveAll(pending => pending.Call == call);

    /// <summary>Records a get that was answered.</summary>
    public void AddGet(StoreCall call, string? value, long stamp) =>
        Add(call, new(call.Session, OperationKind.Get, call.Key, call.At.Ticks, _world.NextMoment().Ticks)
        {
            Value = value,
            Version = stamp,
        });

    /// <summary>Records a put.</summary>
    /// <param name="call">The call.</param>
    /// <param name="value">The value.</param>
    /// <param name="stamp">The put's stamp; <see langword="null"/> if it is unknown whether the put happened.</param>
    public void AddPut(StoreCall call, string? value, long? stamp) =>
        Add(call, new(call.Session, OperationKind.Put, call.Key, call.At.Ticks, stamp is null ? null : _world.NextMoment().Ticks)
        {
            Value = value,
            Version = stamp ?? 0,
        });

    /// <summary>Describes a problem with a key on servers that had time to agree; <see langword="null"/> if there is none.</summary>
    public string? ProblemOf(string key, IReadOnlyList<Server> servers)
    {
        var found = servers.Select(server => server.Find(key) ?? new StampedValue(null, 0)).Select(shown => (shown.Value, shown.Stamp));
        return Convergence.ProblemOfKey([.. found], [.. Puts.Where(put => put.Key == key)]) is { } problem ? $"\"{key}\": {problem}" : null;
    }

    /// <summary>Counts an operation that a shrunk run leaves out like a get that could have shown a violation.</summary>
    public void LeaveOut() => _leftOut++;

    /// <summary>Checks that all sessions have kept their guarantees.</summary>
    /// <param name="least">The minimum number of gets that could have shown a violation.</param>
    public void Check(int least)
    {
        var gets = CheckAndCountGets();
        if (gets >= least)
            return;
        string seen = $"only {gets} gets returned a result that can be checked, but this scenario needs at least {least}";
        throw new FailureException(FailureKind.Liveness, Rules.CatchUp.Describe(seen)) { DependsOnEarlierFaults = true };
    }

    /// <summary>Checks that all sessions have kept their guarantees, and returns the number of gets that could have shown a
    /// violation.</summary>
    public int CheckAndCountGets() => Check([.. WithPendingPuts]) + _leftOut;

    /// <summary>Checks the values and stamps of each key separately, because only part C demands an order between keys.</summary>
    public void CheckKeys()
    {
        var byKey = WithPendingPuts.ToLookup(operation => operation.Key);
        foreach (var key in Keys.Union(byKey.Select(operations => operations.Key)))
            Check([.. byKey[key]]);
    }

    private int Check(IReadOnlyList<Operation> operations)
    {
        var result = SessionChecker.Check(operations);
        if (result.Anomaly is { } anomaly)
        {
            foreach (var operation in anomaly.Operations)
            {
                if (_shown.TryGetValue(operation, out var shown))
                    Note(shown.Call, "conflict", anomaly.Summary, shown.Ended);
            }

            throw RuleOf(anomaly.Guarantee).Fail(_world, anomaly.InOneSentence(Time, NameOf));
        }

        return result.Tested;

        static string Time(long ticks) => TraceText.Time(TimeSpan.FromTicks(ticks));

        string NameOf(long session) => _names[session];
    }

    private void Add(StoreCall call, Operation operation)
    {
        _operations.Add(operation);
        _pendingPuts.RemoveAll(pending => pending.Call == call);
        if (!_world.Tester.IsLogging)
            return;
        var told = operation.IsUncertain
            ? "no answer" : $"{(operation.Value is { } value ? $"\"{value}\"" : "nothing")}, stamp {operation.Version}";
        _shown.Add(operation, (call, Note(call, "return", told)));
    }

    private int Note(StoreCall call, string kind, string text, int cause = 0) =>
        _world.NoteOperation(call.Client.Node, kind, text, call.Key, call.Event, cause);

    private static Rule RuleOf(SessionGuarantee guarantee) => guarantee switch
    {
        SessionGuarantee.ReadYourWrites or SessionGuarantee.MonotonicReads => Rules.OlderValues,
        SessionGuarantee.HonestStamps => Rules.Stamps,
        _ => Rules.SomethingIsMissing,
    };
}
