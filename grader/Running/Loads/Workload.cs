using System.Globalization;
using Labs.Checking;

namespace Labs.Grader.Running;

/// <summary>The clients' operations during a load, without pauses and on shared keys.</summary>
/// <remarks>Each key is used often for a while and then rarely. This keeps its history short enough to check, however long the run is, and
/// still detects lost values of old keys. All members run on the clients' thread.</remarks>
internal sealed class Workload(ServiceModel model, LoadOrder load, Func<bool> isEnding)
{
    private const int KeysAtOnce = 5;
    private const int OperationsPerKey = 200;

    private readonly OperationKind _read = model.Kinds.First(kind => kind.IsRead());
    private readonly OperationKind[] _writes = [.. model.Kinds.Where(kind => !kind.IsRead())];
    private int _begun;
    private long _written;
    private int _readAgain;

    private int NewestKey => _begun / OperationsPerKey;

    /// <summary>Sends operations from a client until the load ends. Then the clients read each key one last time.</summary>
    public async Task RunAsync(Client client)
    {
        // The last known state of each key.
        var known = new Dictionary<string, Operation>();
        while (!isEnding())
        {
            var next = Next(client.Node.Random, known);
            if (!next.Kind.IsRead()) _written++;
            var result = await client.DoAsync(next);
            if (StateAfter(result) is { } state) known[result.Key] = state;
            else known.Remove(result.Key);
        }

        while (_readAgain <= NewestKey)
            await client.DoAsync(Ask(_read, _readAgain++));
    }

    private static Operation Ask(OperationKind kind, string key) => new(0, kind, key, 0, null);

    private Operation Ask(OperationKind kind, int key) => Ask(kind, string.Create(CultureInfo.InvariantCulture, $"{load.Prefix}{key}"));

    private Operation Next(Random random, Dictionary<string, Operation> known)
    {
        int number = ++_begun;
        int key = random.Next(10) == 0 ? random.Next(NewestKey + 1) : Math.Max(0, NewestKey - random.Next(KeysAtOnce));
        // A write that has to be replaced by a read is made up for, so that the percentage holds.
        bool isRead = load.Gets is { } gets ? _written * 100 >= (100L - gets) * number : random.Next(2) == 0;
        var kind = isRead ? _read : _writes[random.Next(_writes.Length)];
        var operation = Ask(kind, key) with { Value = kind.IsRead() ? null : $"{number}" };
        if (kind != OperationKind.Cas && (kind != OperationKind.Put || model != SequentialModel.VersionedKv)) return operation;
        // A conditional write must name the value or version that it replaces.
        return known.TryGetValue(operation.Key, out var state)
            ? operation with { Version = state.Version, Expected = state.Value }
            : Ask(_read, key);
    }

    /// <summary>Returns a key's value and version after an operation; null if the client can't know them.</summary>
    private static Operation? StateAfter(Operation operation) => operation switch
    {
        _ when operation.Kind.IsRead() => operation,
        { Result: OperationResult.Ok, Kind: not OperationKind.Append } => operation with { Version = operation.Version + 1 },
        _ => null,
    };
}
