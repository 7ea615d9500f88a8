using Labs.Framework;

namespace Labs.Testing;

/// <summary>Generates the random calls of a load test on real processes, for a service that is known only from its declaration.</summary>
/// <remarks>
/// <para>The history of the calls is checked for linearizability afterwards, and the cost of that check can grow exponentially. So the load
/// keeps the check cheap: it moves on to fresh keys regularly, limits the concurrent changes of each key, and keeps collections
/// small.</para>
/// <para>A <i>key</i> is an argument that names the part of the state that a call touches. An operation's <i>role</i> is Read (a result, no
/// change), Write (a change, no result) or Update (both). A <i>change</i> is a call of a Write or an Update.</para>
/// <para>All clients share one instance, and each calls <see cref="RunAsync"/>. They must run on the same thread, because nothing is
/// locked.</para>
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

    // Values that the service has returned, such as versions, which later calls can take as input.
    private readonly KnownResults _knownResults;
    private readonly string _prefix;
    private readonly int _readsPercent;
    private readonly HashSet<string> _blockingOperations;

    // The operations that can't block. IsObserver is true for every Read, and for an Update that takes nothing but keys, such as dequeue.
    private readonly ILookup<(OperationRole Role, bool IsObserver), ServiceOperation> _operations;

    // One entry for each change in progress, so a key can occur several times. Operations without a key share the empty string.
    private readonly List<string> _keysBeingChanged = [];

    // At the end, FinalReads reads back the stored data with inputs taken from earlier calls. There are too many calls to keep, so this
    // remembers only the first FirstCallsRemembered calls, and then the first call with each new combination of keys, up to RememberedMax
    // calls.
    private readonly HashSet<string> _keyCombinations = [];
    private readonly List<PastCall> _rememberedCalls = [];
    private int _callsBegun;
    private int _runningClients;

    public ServiceLoad(ServiceDeclaration service, KnownResults known, string prefix, int? readsPercent)
    {
        (_service, _knownResults, _prefix, _readsPercent) = (service, known, prefix, readsPercent ?? 50);
        // Leave out operations that can block, such as taking from an empty queue, because the load could not end while a call waits.
        // ModelWalk finds them by trying the operations on the service's model.
        _blockingOperations = ModelWalk.Run(service).Blocking;
        _operations = service.Operations.Where(one => !_blockingOperations.Contains(one.Name)).ToLookup(one => (one.Role, one.IsObserver));
    }

    /// <summary>Runs one client until <paramref name="isOver"/> returns true. The last client to finish then reads back the stored data, so
    /// that a lost write shows in the history.</summary>
    /// <param name="call">Calls an operation with the given arguments, and returns the text of its result.</param>
    public async Task RunAsync(INode node, Func<ServiceOperation, object?[], Task<string?>> call, Func<bool> isOver)
    {
        var dice = new Dice(node.Random);
        // The callback supplies the string arguments. A string that is not a key (keyIndex is null) is the call's number, so each call
        // writes a new value.
        var generator = new ArgumentGenerator(dice, _service.Timeout, keyIndex => keyIndex is null ? $"{_callsBegun}" : NextKey(dice));
        _runningClients++;
        while (!isOver())
        {
            var operation = DrawOperation(dice);
            // PlanWords describes the parameters. Draw picks a random value for each, or returns null if some parameter has no value.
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
            // Some arguments were drawn as references, such as "the newest result". Replace them with real values.
            object?[] input = _knownResults.Resolve(node.Id, operation, drawn);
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
        return $"{_prefix}{firstKey + dice.Between(0, KeySetSize - 1)}";
    }

    // Picks a random operation, or returns null if a change is due but none is usable. An Update that takes only keys is assumed to
    // consume data, as dequeue does.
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
