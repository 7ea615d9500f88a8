using Labs.Framework;

namespace Labs.Testing;

/// <summary>Generates the random calls of a load test on real processes, in such a way that their history stays cheap to check.</summary>
/// <remarks>
/// <para>The service can be anything, so this class works from the lab's <i>declaration</i>, which lists the operations and their
/// parameters. A <i>key</i> is an argument that names the part of the state that a call touches. For a key/value store, the calls may be
/// <c>put("k3", "0")</c>, <c>get("k1")</c>, <c>put("k3", "2")</c>, and so on. Each client repeats these steps in
/// <see cref="RunAsync"/>:</para>
/// <code>
/// 1. Pick an operation. Prefer those that remove data to those that add some, so that collections stay small.
/// 2. Pick its arguments. Keys come from a small set, which is replaced regularly.
/// 3. Drop the call if it changes a key that too many other calls are changing.
/// 4. Remember the input for the reads at the end, and make the call.
/// </code>
/// <para>The history is checked for linearizability afterwards, at a cost that can grow exponentially. Steps 1 to 3 keep that cost down.
/// The constants are heuristics: more overlap on a key provokes more races, but makes the check slower.</para>
/// <para>All clients share one instance. They must run on the same thread, because nothing is locked.</para>
/// </remarks>
internal sealed class ServiceLoad
{
    // The keys in use are replaced as a whole set. If they were replaced one by one, operations with two keys would link old keys to new
    // ones, and the history could not be checked in independent pieces.
    private const int KeySetSize = 5;
    private const int CallsPerKeySet = 1000;

    // The limit on concurrent calls that change the same key. The check may have to try every order of those calls.
    private const int ChangesPerKeyMax = 3;

    // The share of changes that go to operations such as dequeue. It is above half, so that the state stays small.
    private const int ConsumingPercent = 65;

    // Limits for _rememberedCalls.
    private const int FirstCallsRemembered = KeySetSize * KeySetSize;
    private const int RememberedMax = 1000;

    private readonly ServiceDeclaration _service;

    // Values that the service has returned, such as versions, which later calls can take as input. ServiceDeployment adds each result.
    private readonly KnownResults _knownResults;
    private readonly string _keyPrefix;
    private readonly int _readsPercent;
    private readonly HashSet<string> _blockingOperations;

    // The operations that can't block, in four groups:
    //   (Read, true)     get(key)           has a result, and changes nothing
    //   (Update, true)   dequeue(key)       has a result, and takes only keys; assumed to consume data
    //   (Update, false)  swap(key, value)   has a result, and takes other input too
    //   (Write, false)   put(key, value)    has no result
    private readonly ILookup<(OperationRole Role, bool IsObserver), ServiceOperation> _operations;

    // One entry for each change in progress, so a key can occur several times. Operations without a key share the empty string.
    private readonly List<string> _keysBeingChanged = [];

    // Every combination of keys that a call has used. Unlike _rememberedCalls, this set has no limit.
    private readonly HashSet<string> _keyCombinations = [];

    // The calls from which the reads at the end take their inputs. There are too many to keep them all, so this has only the earliest
    // calls, and then the first call with each new combination of keys.
    private readonly List<PastCall> _rememberedCalls = [];

    private int _callsBegun;
    private int _runningClients;

    /// <param name="known">The store for the service's results, which the caller keeps up to date.</param>
    /// <param name="prefix">The start of every string key, such as the "k" of "k3".</param>
    public ServiceLoad(ServiceDeclaration service, KnownResults known, string prefix, int? readsPercent)
    {
        (_service, _knownResults, _keyPrefix, _readsPercent) = (service, known, prefix, readsPercent ?? 50);
        // Leave out operations that can block, such as taking from an empty queue, because the load could not end while a call waits.
        // ModelWalk finds them by trying the operations on the declaration's sequential model of the service.
        _blockingOperations = ModelWalk.Run(service).Blocking;
        _operations = service.Operations.Where(one => !_blockingOperations.Contains(one.Name)).ToLookup(one => (one.Role, one.IsObserver));
    }

    /// <summary>Runs one client until <paramref name="isOver"/> returns true.</summary>
    /// <remarks>The last client to finish then reads back the stored data, so that a lost write shows in the history.</remarks>
    /// <param name="call">Calls an operation, records it in the history, and returns the text of its result. If it throws, this client ends
    /// but still counts as running, so the data is never read back.</param>
    public async Task RunAsync(INode node, Func<ServiceOperation, object?[], Task<string?>> call, Func<bool> isOver)
    {
        var dice = new Dice(node.Random);
        // The timeout sets the scale of arguments that are times. The callback supplies the strings. For a key, it ignores the generator's
        // choice (keyIndex), and picks from the current set. Any other string is the call's number, so each call writes a new value.
        var generator = new ArgumentGenerator(dice, _service.Timeout, keyIndex => keyIndex is null ? $"{_callsBegun}" : NextKey(dice));
        _runningClients++;
        while (!isOver())
        {
            var operation = DrawOperation(dice);
            // PlanWords and Words both list the operation's parameters. In PlanWords, one that needs an earlier result, such as a version,
            // is drawn as a placeholder, such as "the newest result". Draw returns null if some parameter has no possible value.
            object?[]? drawn = operation is null ? null : generator.Draw(operation.PlanWords);
            bool hasCalled = drawn is not null && await TryCallAsync(operation!, drawn);
            // Without this delay, the loop would spin and starve the other clients on the thread.
            if (!hasCalled)
                await node.Delay(1.Milliseconds());
        }

        _runningClients--;
        if (_runningClients == 0)
            await new FinalReads(_service, _rememberedCalls, dice, call) { Skipped = _blockingOperations }.RunAsync();

        // Returns false, without calling, if too many changes of the same key are in progress.
        async Task<bool> TryCallAsync(ServiceOperation operation, object?[] drawn)
        {
            // Replace the placeholders with real results.
            object?[] input = _knownResults.Resolve(node.Id, operation, drawn);
            // KeyOf returns only the first key. So a transfer from a to b counts towards the limit of a, but not of b.
            var (key, isChange) = (operation.KeyOf(input) ?? "", operation.Role != OperationRole.Read);
            if (isChange && _keysBeingChanged.Count(other => other == key) >= ChangesPerKeyMax)
                return false;
            bool hasNewKeys = _keyCombinations.Add(string.Join('\n', new Arguments(input).KeysFor([.. operation.Words])));
            if ((hasNewKeys || _callsBegun < FirstCallsRemembered) && _rememberedCalls.Count < RememberedMax)
                _rememberedCalls.Add(new PastCall(operation, input));
            _callsBegun++;
            if (isChange)
                _keysBeingChanged.Add(key);
            await call(operation, input);
            if (isChange)
                _keysBeingChanged.Remove(key);
            return true;
        }
    }

    // The first 1,000 calls use the keys 0 to 4, the next 1,000 use 5 to 9, and so on. That helps only if every operation has a key and all
    // keys are strings (HasOnlyTextKeys), so that fresh keys are independent of the old state. Any other service keeps the first set.
    private string NextKey(Dice dice)
    {
        int firstKey = _service.HasOnlyTextKeys ? _callsBegun / CallsPerKeySet * KeySetSize : 0;
        return $"{_keyPrefix}{firstKey + dice.Between(0, KeySetSize - 1)}";
    }

    // Picks a random operation. Returns null if no read was picked, and the service has no usable operation that changes its state.
    private ServiceOperation? DrawOperation(Dice dice)
    {
        ServiceOperation[] reads = [.. _operations[(OperationRole.Read, IsObserver: true)]];
        if (reads.Length > 0 && dice.Chance(_readsPercent))
            return dice.Pick(reads);
        ServiceOperation[] consuming = [.. _operations[(OperationRole.Update, IsObserver: true)]];
        ServiceOperation[] others =
            [.. _operations[(OperationRole.Write, IsObserver: false)], .. _operations[(OperationRole.Update, IsObserver: false)]];
        if (consuming.Length > 0 && (others.Length == 0 || dice.Chance(ConsumingPercent)))
            return dice.Pick(consuming);
        return others.Length == 0 ? null : dice.Pick(others);
    }
}
