using Labs.KvRaftLab;
using Claim = Labs.ShardKvLab.Tests.KeyOperation.Claim;

namespace Labs.ShardKvLab.Tests;

/// <summary>Does the gets, puts and transactions of a search, and checks that one order explains their results.</summary>
internal sealed class KeyHistory
{
    private readonly ShardCluster _cluster;
    private readonly World _world;
    private readonly bool _hasTransactions;
    private readonly List<KeyOperation> _operations = [];
    private readonly Dictionary<string, long> _versions = [];
    private bool _isChecked;

    /// <summary>Creates an empty history.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="hasTransactions">Whether there can be transactions. If not, the cluster's history also checks each result at
    /// once.</param>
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
        End(get, Claim.Found, Describe(get.Puts[0]));
        Learn(key, reply.Version);
    }

    public async Task<PutResult> PutAsync(Client client, PlannedPut planned)
    {
        var asked = Resolve(planned) with { Value = planned.Value ?? "" };
        var (key, value, version) = asked;
        var put = Begin(client, [asked], $"puts {Write(asked)}", Claim.Either);
        var result = await (_hasTransactions
            ? client.PutUnrecordedAsync(key, value!, version)
            : client.PutAsync(key, value!, version));
        // The reply to a copy of a request can report the version that the request itself has made.
        bool isUnsure = result == PutResult.Maybe || (result == PutResult.VersionMismatch && client.WasDuplicated);
        End(put, result == PutResult.Ok ? Claim.Executed : isUnsure ? Claim.Either : Claim.Refused, $"{result}");
        return result;
    }

    /// <summary>Does a transaction. If nothing was in its way, it may fail only because of a wrong version.</summary>
    /// <param name="client">The client.</param>
    /// <param name="planned">The puts.</param>
    /// <param name="wasHindered">Returns whether a fault may have kept the client from a group, so that the clerk may give up.</param>
    public async Task<bool> PutAllAsync(Client client, IEnumerable<PlannedPut> planned, Func<bool> wasHindered)
    {
        List<Put> puts = [.. planned.Select(Resolve)];
        string text = $"puts at one instant {string.Join(", ", puts.Select(Write))}";
        var transaction = Begin(client, puts, text, Claim.Either, isTransaction: true);
        bool isDone = await client.PutAllAsync(puts);
        // Any earlier transaction may have left a lock, because a late copy of its request can lock a key again.
        bool isAlone = !wasHindered() && !_operations.Exists(other => other != transaction
            && (other.IsTransaction || other.Returned > transaction.Called) && puts.Exists(put => other.Uses(put.Key)));
        End(transaction, isDone ? Claim.Executed : isAlone ? Claim.Refused : null, isDone ? "true" : "false");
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
        if (KeyOrder.Of(_operations) is not { Blocked: { } blocked } order)
            return;
        var keys = blocked.Puts.Select(put => $"{Quote(put.Key)} has {Describe(order.Keys.GetValueOrDefault(put.Key))}");
        bool isGivenUp = blocked is { IsTransaction: true, Claims: Claim.Refused };
        string reason = $"no order of the operations explains that {blocked}: in the longest order that works, {string.Join(", ", keys)}"
            + $"{(isGivenUp ? ", and no other client conflicted with it" : "")}";
        var rule = isGivenUp ? Rules.AllOrNothing : _hasTransactions ? Rules.Serializable : Rules.OneCopy;
        if (_hasTransactions)
            MarkConflict(order, blocked, reason);
        var violation = rule.Describe(reason) with { Topic = ViolationTopic.Order };
        _world.Fail(FailureKind.Safety, violation, string.Join('\n', order.Longest.Select((operation, i) => $"{i + 1}. {operation}")));
        throw rule.Broken(reason);
    }

    // Marks the blocked operation with a key whose version doesn't fit, and before it the transaction whose write it has missed.
    private void MarkConflict(KeyOrder order, KeyOperation blocked, string reason)
    {
        var odd = blocked.Puts.FirstOrDefault(put => put.Version != (order.Keys.GetValueOrDefault(put.Key)?.Version ?? 0), blocked.Puts[0]);
        if (order.Keys.GetValueOrDefault(odd.Key) is { } held && held.Version > odd.Version)
        {
            var write = held with { Version = held.Version - 1 };
            if (order.Longest.LastOrDefault(other => other.IsTransaction && other.Puts.Contains(write)) is { } writer)
                Mark(writer, new OperationDetail { Value = write.Value });
        }

        Mark(blocked, written: null);

        void Mark(KeyOperation operation, OperationDetail? written) =>
            _world.NoteOperation(new TraceEvent(_world.Now, operation.Client.Node.Address, "conflict", reason)
            {
                Type = odd.Key,
                Call = operation.Events.Began,
                Cause = operation.Events.Ended,
                Operation = written,
            });
    }

    private static string Quote(string text) => StepWord.Text.Write(text);

    private static string Write(Put put) =>
        $"{(put.Value is null ? "nothing" : Quote(put.Value))} in {Quote(put.Key)} with version {put.Version}";

    private static string Describe(Put? held) =>
        held is null or { Value: "", Version: 0 } ? "no value" : $"{Quote(held.Value!)}, version {held.Version}";

    private Put Resolve(PlannedPut put) => new(put.Key, put.Value, Math.Max(0, _versions.GetValueOrDefault(put.Key) + put.Offset));

    private void Learn(string key, long version) => _versions[key] = Math.Max(version, _versions.GetValueOrDefault(key));

    private KeyOperation Begin(Client client, List<Put> puts, string text, Claim? claims, bool isTransaction = false)
    {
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
        (operation.Returned, operation.Claims, operation.Text) = (_world.NextMoment(), claims, $"{operation.Text}, and is told {result}");
        foreach (var put in operation.Puts.Where(put => claims == Claim.Executed && put.Value is not null))
            Learn(put.Key, put.Version + 1);
        int began = operation.Events.Began;
        if (_hasTransactions && _world.Tester.IsLogging)
            operation.Events = (began, _world.NoteOperation(operation.Client.Node, "return", operation.Text, operation.Puts[0].Key, began));
    }
}
