using System.Globalization;
using Labs.Checking;

namespace Labs.Grader.Running;

/// <summary>Generates the operations of a load test of <c>labs run</c>, which clients send without pauses to a shared set of
/// keys.</summary>
/// <remarks>
/// <para>The history of each key is checked afterwards, and must stay short enough for that however long the test runs. So keys are
/// numbered, and most operations go to a sliding window of the newest keys. A few go to any key, so that the test also detects when an old
/// value is lost.</para>
/// <para>The lab's <paramref name="model"/> lists the kinds of operations, such as get, put and append. Two kinds are <i>conditional
/// writes</i>: a compare-and-swap (<c>Cas</c>) names the value that it replaces, and a put in <c>VersionedKv</c> names the version. A
/// successful put increments that version.</para>
/// <para>All clients share one instance. They run on a single thread, so there is no locking.</para>
/// </remarks>
/// <param name="isEnding">Returns true once the test's time is up.</param>
internal sealed class Workload(ServiceModel model, LoadOrder load, Func<bool> isEnding)
{
    // The window holds KeysAtOnce keys, and moves on by one key after every OperationsPerKey operations. Fewer operations per key mean more
    // final reads, and LoadRun's time limit for those reads assumes this value.
    private const int KeysAtOnce = 5;
    private const int OperationsPerKey = 200;

    private readonly OperationKind _read = model.Kinds.First(kind => kind.IsRead());
    private readonly OperationKind[] _writes = [.. model.Kinds.Where(kind => !kind.IsRead())];
    private int _operationsBegun;
    private long _writesBegun;
    private int _nextKeyToReadBack;

    private int NewestKey => _operationsBegun / OperationsPerKey;

    /// <summary>Sends operations from one client until the test ends. Then the clients share the work of reading each key one last
    /// time.</summary>
    public async Task RunAsync(Client client)
    {
        // The value and version of each key as this client last saw them. Other clients may have changed them since. An Operation serves as
        // the holder, and only its Value and Version count.
        var knownStates = new Dictionary<string, Operation>();
        while (!isEnding())
        {
            var next = Next(client.Node.Random, knownStates);
            if (!next.Kind.IsRead()) _writesBegun++;
            // DoAsync calls the student's client, and adds the operation to the history.
            var result = await client.DoAsync(next);
            if (StateAfter(result) is { } state) knownStates[result.Key] = state;
            else knownStates.Remove(result.Key);
        }

        while (_nextKeyToReadBack <= NewestKey)
            await client.DoAsync(Ask(_read, _nextKeyToReadBack++));
    }

    // Builds an operation without sending it. The client's number and the times are placeholders, which Client.DoAsync fills in.
    private static Operation Ask(OperationKind kind, string key) => new(Client: 0, kind, key, Call: 0, Return: null);

    private Operation Ask(OperationKind kind, int key) => Ask(kind, string.Create(CultureInfo.InvariantCulture, $"{load.Prefix}{key}"));

    private Operation Next(Random random, Dictionary<string, Operation> knownStates)
    {
        int number = ++_operationsBegun;
        // One operation in ten goes to any key so far, and the others go to the window.
        int key = random.Next(10) == 0 ? random.Next(NewestKey + 1) : Math.Max(0, NewestKey - random.Next(KeysAtOnce));
        // If the user asked for a percentage of gets, write whenever the writes are behind their share. Unlike a coin toss, this makes up
        // for the conditional writes that are replaced by reads below.
        bool isRead = load.Gets is { } getsPercent ? _writesBegun * 100 >= (100L - getsPercent) * number : random.Next(2) == 0;
        var kind = isRead ? _read : _writes[random.Next(_writes.Length)];
        // Each write has a unique value, so that a read shows which writes it saw.
        var operation = Ask(kind, key) with { Value = kind.IsRead() ? null : $"{number}" };
        if (kind != OperationKind.Cas && (kind != OperationKind.Put || model != SequentialModel.VersionedKv)) return operation;
        // What remains is a conditional write. If the client doesn't know the value or version to replace, it reads the key instead.
        return knownStates.TryGetValue(operation.Key, out var state)
            ? operation with { Version = state.Version, Expected = state.Value }
            : Ask(_read, key);
    }

    /// <summary>Returns an operation whose <c>Value</c> and <c>Version</c> are the key's state after the given operation; null if the
    /// client can't know that state, as after an append or a write that may have failed.</summary>
    private static Operation? StateAfter(Operation operation) => operation switch
    {
        _ when operation.Kind.IsRead() => operation,
        { Result: OperationResult.Ok, Kind: not OperationKind.Append } => operation with { Version = operation.Version + 1 },
        _ => null,
    };
}
