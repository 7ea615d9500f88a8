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

    private const int RememberedMax = 1000;

    private readonly Declaration _service;
    private readonly KnownResults _known;
    private readonly string _prefix;
    private readonly int _readsPercent;
    private readonly ILookup<(OperationRole Role, bool IsObserver), ServiceOperation> _operations;
    private readonly List<string> _changing = [];
    private readonly HashSet<string> _keys = [];
    private readonly List<PastCall> _remembered = [];
    private int _begun;
    private int _clients;

    public ServiceLoad(Declaration service, KnownResults known, string prefix, int? readsPercent)
    {
        (_service, _known, _prefix, _readsPercent) = (service, known, prefix, readsPercent ?? 50);
        // A call that waits for another state might never return, and the load could not end.
        var blocking = ModelWalk.Run(service).Blocking;
        _operations = service.Operations.Where(one => !blocking.Contains(one.Name)).ToLookup(one => (one.Role, one.IsObserver));
    }

    /// <summary>Lets a client call operations until the load is over.</summary>
    public async Task RunAsync(INode node, Func<ServiceOperation, object?[], Task<string?>> call, Func<bool> isOver)
    {
        var dice = new Dice(node.Random);
        var words = new WordDice(dice, _service.Timeout, keys => keys is null ? $"{_begun}" : NextKey(dice));
        for (_clients++; !isOver();)
        {
            if (Next(dice) is not { } operation || words.Draw(operation.PlanWords) is not { } drawn || !await TryAsync(operation, drawn))
                await node.Delay(1.Milliseconds());
        }

        if (--_clients == 0)
        {
            var usable = _operations.SelectMany(some => some).ToHashSet();
            await new FinalReads(
                _service, _remembered, dice, (one, input) => usable.Contains(one) ? call(one, input) : Task.FromResult<string?>(null))
                .RunAsync();
        }

        async Task<bool> TryAsync(ServiceOperation operation, object?[] drawn)
        {
            object?[] input = _known.Resolve(node.Id, operation, drawn);
            var (key, isChange) = (operation.KeyOf(input) ?? "", operation.Role != OperationRole.Read);
            if (isChange && _changing.Count(other => other == key) >= ChangesAtOnceMax)
                return false;
            bool hasNewKeys = _keys.Add(string.Join('\n', new Arguments(input).KeysFor([.. operation.Words])));
            if ((hasNewKeys || _begun < KeysAtOnce * KeysAtOnce) && _remembered.Count < RememberedMax)
                _remembered.Add(new PastCall(operation, input));
            _begun++;
            if (isChange)
                _changing.Add(key);
            await call(operation, input);
            if (isChange)
                _changing.Remove(key);
            return true;
        }
    }

    private string NextKey(Dice dice) =>
        $"{_prefix}{(_service.HasOnlyTextKeys ? _begun / OperationsPerKeys * KeysAtOnce : 0) + dice.Between(0, KeysAtOnce - 1)}";

    private ServiceOperation? Next(Dice dice)
    {
        ServiceOperation[] reads = [.. _operations[(OperationRole.Read, true)]], taking = [.. _operations[(OperationRole.Update, true)]];
        ServiceOperation[] others = [.. _operations[(OperationRole.Write, false)], .. _operations[(OperationRole.Update, false)]];
        var some = reads.Length > 0 && dice.Chance(_readsPercent) ? reads
            : taking.Length > 0 && (others.Length == 0 || dice.Chance(TakingPercent)) ? taking
            : others;
        return some.Length == 0 ? null : dice.Pick(some);
    }
}
