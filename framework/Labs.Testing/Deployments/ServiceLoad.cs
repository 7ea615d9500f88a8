using Labs.Framework;

namespace Labs.Testing;

/// <summary>The operations of a load test of a declared service, chosen so that their history can be checked.</summary>
/// <remarks>All members run on the clients' thread.</remarks>
internal sealed class ServiceLoad
{
    // All keys are replaced together, so that operations with two keys don't connect the old ones with the new.
    private const int KeysAtOnce = 5;
    private const int OperationsPerKeys = 1000;

    // The check may have to try each order of concurrent changes.
    private const int ChangesAtOnceMax = 3;

    // Operations such as dequeue come more often than the other changes, so that the state stays small.
    private const int TakingPercent = 65;

    private const int FirstCallsRemembered = KeysAtOnce * KeysAtOnce;
    private const int RememberedMax = 1000;

    private readonly ServiceDeclaration _service;
    private readonly KnownResults _known;
    private readonly string _prefix;
    private readonly int _readsPercent;
    private readonly ILookup<(OperationRole Role, bool IsObserver), ServiceOperation> _operations;

    // The key of each change that is under way.
    private readonly List<string> _keysBeingChanged = [];

    // The final reads repeat inputs of these calls: the first few, and the first with each combination of keys.
    private readonly HashSet<string> _keyCombinations = [];
    private readonly List<PastCall> _rememberedCalls = [];
    private int _callsBegun;
    private int _runningClients;

    public ServiceLoad(ServiceDeclaration service, KnownResults known, string prefix, int? readsPercent)
    {
        (_service, _known, _prefix, _readsPercent) = (service, known, prefix, readsPercent ?? 50);
        // A call that waits for another state might never return, and the load could not end.
        var blocking = ModelWalk.Run(service).Blocking;
        _operations = service.Operations.Where(one => !blocking.Contains(one.Name)).ToLookup(one => (one.Role, one.IsObserver));
    }

    public async Task RunAsync(INode node, Func<ServiceOperation, object?[], Task<string?>> call, Func<bool> isOver)
    {
        var dice = new Dice(node.Random);
        var words = new WordDice(dice, _service.Timeout, keys => keys is null ? $"{_callsBegun}" : NextKey(dice));
        _runningClients++;
        while (!isOver())
        {
            var operation = DrawOperation(dice);
            object?[]? drawn = operation is null ? null : words.Draw(operation.PlanWords);
            bool hasCalled = drawn is not null && await TryCallAsync(operation!, drawn);
            if (!hasCalled)
                await node.Delay(1.Milliseconds());
        }

        _runningClients--;
        if (_runningClients == 0)
        {
            var usable = _operations.SelectMany(some => some).ToHashSet();
            await new FinalReads(_service, _rememberedCalls, dice, CallIfUsableAsync).RunAsync();

            Task<string?> CallIfUsableAsync(ServiceOperation operation, object?[] input) =>
                usable.Contains(operation) ? call(operation, input) : Task.FromResult<string?>(null);
        }

        async Task<bool> TryCallAsync(ServiceOperation operation, object?[] drawn)
        {
            object?[] input = _known.Resolve(node.Id, operation, drawn);
            var (key, isChange) = (operation.KeyOf(input) ?? "", operation.Role != OperationRole.Read);
            if (isChange && _keysBeingChanged.Count(other => other == key) >= ChangesAtOnceMax)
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

    // The first 1,000 calls use the keys 0 to 4, the next 1,000 use 5 to 9, and so on, if new keys leave the old state alone.
    private string NextKey(Dice dice)
    {
        int firstKey = _service.HasOnlyTextKeys ? _callsBegun / OperationsPerKeys * KeysAtOnce : 0;
        return $"{_prefix}{firstKey + dice.Between(0, KeysAtOnce - 1)}";
    }

    // An observer is an operation that tells something about the state: a read, or an update that takes only keys, such as dequeue.
    private ServiceOperation? DrawOperation(Dice dice)
    {
        ServiceOperation[] reads = [.. _operations[(OperationRole.Read, IsObserver: true)]];
        if (reads.Length > 0 && dice.Chance(_readsPercent))
            return dice.Pick(reads);
        ServiceOperation[] taking = [.. _operations[(OperationRole.Update, IsObserver: true)]];
        ServiceOperation[] others =
            [.. _operations[(OperationRole.Write, IsObserver: false)], .. _operations[(OperationRole.Update, IsObserver: false)]];
        if (taking.Length > 0 && (others.Length == 0 || dice.Chance(TakingPercent)))
            return dice.Pick(taking);
        return others.Length == 0 ? null : dice.Pick(others);
    }
}
