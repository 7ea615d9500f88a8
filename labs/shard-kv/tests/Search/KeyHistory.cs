using Labs.KvRaftLab;
using Claim = Labs.ShardKvLab.Tests.KeyOperation.Claim;

namespace Labs.ShardKvLab.Tests;

/// <summary>Runs and records the gets, puts and transactions of a randomized test, and checks that some sequential order of them explains
/// all results, and respects real time (strict serializability).</summary>
/// <remarks>
/// <para>A key's version is 0 while the key is missing, and rises by 1 with each write. A write succeeds only if it names the current
/// version. So each result makes a <i>claim</i> about the state, and <see cref="KeyOrder"/> looks for an order in which all claims hold.
/// Each operation describes its keys with <see cref="Put"/> records, even a get. For example:</para>
/// <code>
/// operation and result                recorded Put   claim
/// put "a" with version 0: Ok          (k, "a", 0)    Executed: k had version 0, and now has "a", version 1
/// put "b" with version 0: mismatch    (k, "b", 0)    Refused: k did not have version 0
/// put "c" with version 1: Maybe       (k, "c", 1)    Either: executed if k had version 1
/// get: "a", version 1                 (k, "a", 1)    Found: k had "a", version 1
/// </code>
/// <para>So a recorded version is always the one that the operation expects to find. Only in <see cref="KeyOrder.Keys"/>, which is a state,
/// does a <see cref="Put"/> hold the version after a write. A transaction has one record per key, where a null value only checks the
/// version.</para>
/// <para>The check also runs if the trial ends early. So an operation must be recorded before it is sent, with a claim that holds even if
/// it never returns: <c>Either</c> for a write, and null, which means "ignore it", for a get.</para>
/// <para>There are two modes, because the cluster's own history of gets and puts can't represent transactions. Without transactions, each
/// operation also goes through that history, which checks it too, and writes its trace events. With transactions, operations bypass that
/// history, and this class writes the trace events. <see cref="KeyOrder"/> runs in both modes.</para>
/// </remarks>
internal sealed class KeyHistory
{
    private readonly ShardCluster _cluster;
    private readonly World _world;
    private readonly bool _hasTransactions;
    private readonly List<KeyOperation> _operations = [];

    // The highest version of each key that any client has seen or written. A PlannedPut gives its version relative to this one.
    private readonly Dictionary<string, long> _knownVersions = [];

    // Set when Check runs KeyOrder, and cleared when an operation returns, so that the same results are not checked twice.
    private bool _isChecked;

    public KeyHistory(ShardCluster cluster, bool hasTransactions)
    {
        (_cluster, _world, _hasTransactions) = (cluster, cluster.World, hasTransactions);
        _world.AtAnyEnd(Check);
    }

    /// <summary>All operations, in the order of their calls.</summary>
    public IReadOnlyList<KeyOperation> Operations => _operations;

    /// <summary>The keys of all operations.</summary>
    public IEnumerable<string> Keys => _operations.SelectMany(operation => operation.Puts).Select(put => put.Key).Distinct();

    public async Task GetAsync(Client client, string key)
    {
        // Until the reply replaces it, this record only says which key the get uses. LookAsync bypasses the cluster's history.
        var get = Begin(client, [new(key, null, 0)], $"gets {Quote(key)}", claim: null);
        var reply = await (_hasTransactions ? client.LookAsync(key) : client.GetAsync(key));
        // A valid reply has a value ("" for a missing key), and is either Ok with a positive version, or NoKey with version 0.
        if (reply is not ({ Value: not null } and ({ Status: GetStatus.Ok, Version: > 0 } or { Status: GetStatus.NoKey, Version: 0 })))
            throw Rules.RightAnswer.Fail(_world, $"{get.Text} and is told {reply?.ToString() ?? "null"}, which no key can have");
        get.Puts = [new(key, reply.Value, reply.Version)];
        End(get, Claim.Found, DescribeStored(get.Puts[0]));
        LearnVersion(key, reply.Version);
    }

    public async Task<PutResult> PutAsync(Client client, PlannedPut planned)
    {
        // A plan's text may give a null value, but only a transaction can check a version without writing.
        var request = ResolveVersion(planned) with { Value = planned.Value ?? "" };
        var (key, value, version) = request;
        var put = Begin(client, [request], $"puts {Write(request)}", Claim.Either);
        var result = await (_hasTransactions
            ? client.PutUnrecordedAsync(key, value!, version)
            : client.PutAsync(key, value!, version));
        // Maybe means that the client doesn't know the outcome. VersionMismatch proves nothing either if the test has duplicated a request:
        // one copy may have been executed, and so caused the refusal of the other.
        bool isUnsure = result == PutResult.Maybe || (result == PutResult.VersionMismatch && client.WasDuplicated);
        // What remains for Refused is NoKey, and a VersionMismatch without a duplicate.
        End(put, result == PutResult.Ok ? Claim.Executed : isUnsure ? Claim.Either : Claim.Refused, $"{result}");
        return result;
    }

    /// <summary>Runs a transaction, and returns whether it has committed.</summary>
    /// <remarks>The student's client library may return false after a conflict or a fault, and such a result claims nothing. Without either
    /// excuse, false claims that a version was wrong.</remarks>
    /// <param name="wasHindered">Called after the transaction. It returns whether a fault may have kept the client from reaching a
    /// group.</param>
    public async Task<bool> PutAllAsync(Client client, IEnumerable<PlannedPut> planned, Func<bool> wasHindered)
    {
        List<Put> puts = [.. planned.Select(ResolveVersion)];
        string text = $"puts at one instant {string.Join(", ", puts.Select(Write))}";
        var transaction = Begin(client, puts, text, Claim.Either, isTransaction: true);
        bool hasCommitted = await client.PutAllAsync(puts);
        // Another operation conflicts with the transaction if they share a key, and one of these holds:
        // - It overlaps with the transaction in time. (ReturnedAt is TimeSpan.MaxValue while an operation is pending.)
        // - It is a transaction too, however old, because a late copy of its request can lock a key again.
        bool hadNoExcuse = !wasHindered() && !_operations.Exists(other => other != transaction
            && (other.IsTransaction || other.ReturnedAt > transaction.CalledAt) && puts.Exists(put => other.UsesKey(put.Key)));
        End(transaction, hasCommitted ? Claim.Executed : hadNoExcuse ? Claim.Refused : null, hasCommitted ? "true" : "false");
        return hasCommitted;
    }

    /// <summary>Fails the run if no order of the operations explains their results.</summary>
    public void Check()
    {
        if (!_hasTransactions)
            _cluster.History.Check(SequentialModel.VersionedKv);
        if (_isChecked)
            return;
        _isChecked = true;
        // If no order works, LongestPrefix is the one that got furthest, Keys is the state after it, and BlockedOperation is the operation
        // that must come next but doesn't fit.
        if (KeyOrder.Of(_operations) is not { BlockedOperation: { } blocked } order)
            return;
        var storedTexts = blocked.Puts.Select(put => $"{Quote(put.Key)} has {DescribeStored(order.Keys.GetValueOrDefault(put.Key))}");
        bool gaveUpWithoutExcuse = blocked is { IsTransaction: true, Claims: Claim.Refused };
        string reason =
            $"no order of the operations explains that {blocked}: in the longest order that works, {string.Join(", ", storedTexts)}"
            + $"{(gaveUpWithoutExcuse ? ", and no other client conflicted with it" : "")}";
        // OneCopy is the rule of linearizability, and AllOrNothing says when a transaction may return false.
        var rule = gaveUpWithoutExcuse ? Rules.AllOrNothing : _hasTransactions ? Rules.Serializable : Rules.OneCopy;
        if (_hasTransactions)
            MarkConflict(order, blocked, reason);
        // rule.Fail can't attach a topic, which tells the report that this failure is about the order. So do its work by hand: Describe
        // builds the message, World.Fail records the failure but returns, and the throw ends the scenario.
        var violation = rule.Describe(reason) with { Topic = ViolationTopic.Order };
        _world.Fail(FailureKind.Safety, violation,
            string.Join('\n', order.LongestPrefix.Select((operation, i) => $"{i + 1}. {operation}")));
        throw rule.Broken(reason);
    }

    // Tells the failure report which operation and which key to explain, by adding "conflict" events to the trace. If the key's version is
    // higher than the blocked operation expects, that operation has missed a write, so the transaction that made the write is marked too.
    // Keep the blocked operation's mark last: the report takes the last mark for the wrong result.
    private void MarkConflict(KeyOrder order, KeyOperation blocked, string reason)
    {
        var mismatch = blocked.Puts.FirstOrDefault(
            put => put.Version != (order.Keys.GetValueOrDefault(put.Key)?.Version ?? 0), blocked.Puts[0]);
        if (order.Keys.GetValueOrDefault(mismatch.Key) is { } stored && stored.Version > mismatch.Version)
        {
            // A put names the version that it replaces, which is one less than the version that it leaves.
            var write = stored with { Version = stored.Version - 1 };
            if (order.LongestPrefix.LastOrDefault(other => other.IsTransaction && other.Puts.Contains(write)) is { } writer)
                Mark(writer, new OperationDetail { Value = write.Value });
        }

        Mark(blocked, written: null);

        // TraceEvent's members are named for messages. For an operation, reports expect the key in Type, the event of the call in Call, the
        // event of the return in Cause, and the value written in Operation.
        void Mark(KeyOperation operation, OperationDetail? written) =>
            _world.NoteOperation(new TraceEvent(_world.Now, operation.Client.Node.Address, "conflict", reason)
            {
                Type = mismatch.Key,
                Call = operation.Events.Began,
                Cause = operation.Events.Ended,
                Operation = written,
            });
    }

    private static string Quote(string text) => StepWord.Text.Write(text);

    // Formats the request of a put for messages. It changes no key.
    private static string Write(Put put) =>
        $"{(put.Value is null ? "nothing" : Quote(put.Value))} in {Quote(put.Key)} with version {put.Version}";

    private static string DescribeStored(Put? stored) =>
        stored is null or { Value: "", Version: 0 } ? "no value" : $"{Quote(stored.Value!)}, version {stored.Version}";

    // Turns the relative version of a planned put into an absolute one.
    private Put ResolveVersion(PlannedPut put) =>
        new(put.Key, put.Value, Math.Max(0, _knownVersions.GetValueOrDefault(put.Key) + put.Offset));

    private void LearnVersion(string key, long version) => _knownVersions[key] = Math.Max(version, _knownVersions.GetValueOrDefault(key));

    private KeyOperation Begin(Client client, List<Put> puts, string text, Claim? claim, bool isTransaction = false)
    {
        // The search sets this flag when it duplicates one of the client's requests. A client runs one operation at a time.
        client.WasDuplicated = false;
        // NextMoment is the virtual time with ties broken, so that a call right after a return doesn't count as concurrent with it.
        var operation = new KeyOperation(client, puts, _world.NextMoment())
        {
            Text = $"{client} {text}",
            Claims = claim,
            IsTransaction = isTransaction,
        };
        _operations.Add(operation);
        if (_hasTransactions && _world.Tester.IsLogging)
            operation.Events = (_world.NoteOperation(client.Node, "invoke", operation.Text, puts[0].Key), 0); // 0: no return yet.
        return operation;
    }

    private void End(KeyOperation operation, Claim? claim, string result)
    {
        _isChecked = false;
        (operation.ReturnedAt, operation.Claims, operation.Text) = (_world.NextMoment(), claim, $"{operation.Text}, and is told {result}");
        foreach (var put in operation.Puts.Where(put => claim == Claim.Executed && put.Value is not null))
            LearnVersion(put.Key, put.Version + 1);
        int began = operation.Events.Began;
        if (_hasTransactions && _world.Tester.IsLogging)
            operation.Events = (began, _world.NoteOperation(operation.Client.Node, "return", operation.Text, operation.Puts[0].Key, began));
    }
}
