using Labs.KvRaftLab;
using Claim = Labs.ShardKvLab.Tests.KeyOperation.Claim;

namespace Labs.ShardKvLab.Tests;

/// <summary>Runs and records the gets, puts and transactions of a randomized test, and checks that they are strictly serializable: some
/// sequential order of them explains all results.</summary>
/// <remarks>
/// <para>A key's version is 0 while the key is missing, and rises by 1 with each write. A write succeeds only if it names the current
/// version of each of its keys. So each result is a <see cref="Claim"/>, and <see cref="KeyOrder"/> looks for an order in which all claims
/// hold. A get claims <c>Found</c>. A write claims <c>Executed</c>, <c>Refused</c> (a version was wrong), or <c>Either</c> if its outcome
/// is unknown. An operation whose claim is null is ignored.</para>
/// <para>The check also runs if the trial ends early. So an operation is recorded before it is sent, with a claim that is safe if it never
/// returns. A <see cref="Put"/> (key, value, version) holds a write's request, but also a get's result and a key's stored state. In a
/// request, a null value only checks the version.</para>
/// <para>The cluster has a history of its own, which checks each result at once but can't represent transactions. Without transactions,
/// both histories are used, and the cluster's history writes the trace events. With transactions, this class bypasses the cluster's history
/// (<c>LookAsync</c> is the get that does so), and writes the trace events itself.</para>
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
        var get = Begin(client, [new(key, null, 0)], $"gets {Quote(key)}", null);
        var reply = await (_hasTransactions ? client.LookAsync(key) : client.GetAsync(key));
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
        bool isDone = await client.PutAllAsync(puts);
        // Another operation conflicts with the transaction if they share a key, and one of these holds:
        // - It overlaps with the transaction in time. (ReturnedAt is TimeSpan.MaxValue while an operation is pending.)
        // - It is a transaction too, however old, because a late copy of its request can lock a key again.
        bool hadNoExcuse = !wasHindered() && !_operations.Exists(other => other != transaction
            && (other.IsTransaction || other.ReturnedAt > transaction.CalledAt) && puts.Exists(put => other.UsesKey(put.Key)));
        End(transaction, isDone ? Claim.Executed : hadNoExcuse ? Claim.Refused : null, isDone ? "true" : "false");
        return isDone;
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
        var keys = blocked.Puts.Select(put => $"{Quote(put.Key)} has {DescribeStored(order.Keys.GetValueOrDefault(put.Key))}");
        bool gaveUpWithoutExcuse = blocked is { IsTransaction: true, Claims: Claim.Refused };
        string reason = $"no order of the operations explains that {blocked}: in the longest order that works, {string.Join(", ", keys)}"
            + $"{(gaveUpWithoutExcuse ? ", and no other client conflicted with it" : "")}";
        // OneCopy is the rule of linearizability, and AllOrNothing says when a transaction may return false.
        var rule = gaveUpWithoutExcuse ? Rules.AllOrNothing : _hasTransactions ? Rules.Serializable : Rules.OneCopy;
        if (_hasTransactions)
            MarkConflict(order, blocked, reason);
        // This is what rule.Fail does, but with a topic for the report. World.Fail records the failure, and the throw ends the scenario.
        var violation = rule.Describe(reason) with { Topic = ViolationTopic.Order };
        _world.Fail(FailureKind.Safety, violation,
            string.Join('\n', order.LongestPrefix.Select((operation, i) => $"{i + 1}. {operation}")));
        throw rule.Broken(reason);
    }

    // Adds trace events that point the report at the blocked operation, and at a key whose version doesn't match. If the stored version is
    // higher than the operation assumes, the operation has missed a write, and the transaction that made this write is marked first.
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

        // In such an event, Type holds the key, Call and Cause the events of the call and the return, and Operation the value written.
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

    // Formats the request of a write.
    private static string Write(Put put) =>
        $"{(put.Value is null ? "nothing" : Quote(put.Value))} in {Quote(put.Key)} with version {put.Version}";

    private static string DescribeStored(Put? stored) =>
        stored is null or { Value: "", Version: 0 } ? "no value" : $"{Quote(stored.Value!)}, version {stored.Version}";

    // Turns the relative version of a planned put into an absolute one.
    private Put ResolveVersion(PlannedPut put) =>
        new(put.Key, put.Value, Math.Max(0, _knownVersions.GetValueOrDefault(put.Key) + put.Offset));

    private void LearnVersion(string key, long version) => _knownVersions[key] = Math.Max(version, _knownVersions.GetValueOrDefault(key));

    private KeyOperation Begin(Client client, List<Put> puts, string text, Claim? claims, bool isTransaction = false)
    {
        // The search sets this flag when it duplicates one of the client's requests. A client runs one operation at a time.
        client.WasDuplicated = false;
        var operation = new KeyOperation(client, puts, _world.NextMoment())
        {
            Text = $"{client} {text}",
            Claims = claims,
            IsTransaction = isTransaction,
        };
        _operations.Add(operation);
        if (_hasTransactions && _world.Tester.IsLogging)
            operation.Events = (_world.NoteOperation(client.Node, "invoke", operation.Text, puts[0].Key), 0);
        return operation;
    }

    private void End(KeyOperation operation, Claim? claims, string result)
    {
        _isChecked = false;
        (operation.ReturnedAt, operation.Claims, operation.Text) = (_world.NextMoment(), claims, $"{operation.Text}, and is told {result}");
        foreach (var put in operation.Puts.Where(put => claims == Claim.Executed && put.Value is not null))
            LearnVersion(put.Key, put.Version + 1);
        int began = operation.Events.Began;
        if (_hasTransactions && _world.Tester.IsLogging)
            operation.Events = (began, _world.NoteOperation(operation.Client.Node, "return", operation.Text, operation.Puts[0].Key, began));
    }
}
