using System.Numerics;

namespace Labs.ShardKvLab.Tests;

/// <summary>Looks for one order of gets, puts and transactions that explains all results, and agrees with the times of the calls.</summary>
/// <remarks>It tries all orders, which is cheap for the few clients of a search. Unlike the check of lists, it needs no
/// unique values.</remarks>
internal sealed class KeyOrder
{
    private const int StatesMax = 100_000;

    private readonly IReadOnlyList<KeyOperation> _operations;

    // A key's last write is the one with the highest version, so the operations that have written determine the state.
    private readonly HashSet<(BigInteger Done, BigInteger Written)> _tried = [];
    private readonly List<KeyOperation> _order = [];
    private readonly bool[] _isDone;

    private KeyOrder(IReadOnlyList<KeyOperation> operations) => (_operations, _isDone) = (operations, new bool[operations.Count]);

    /// <summary>The order that explains the results for the longest time.</summary>
    public IReadOnlyList<KeyOperation> Longest { get; private set; } = [];

    /// <summary>The operation that has to come next in that order, but can't; <see langword="null"/> if an order explains all.</summary>
    public KeyOperation? Blocked { get; private set; }

    /// <summary>The values and versions of the keys after <see cref="Longest"/>.</summary>
    public IReadOnlyDictionary<string, Put> Keys { get; private set; } = new Dictionary<string, Put>();

    /// <summary>Orders operations, which are listed by the times of their calls.</summary>
    /// <exception cref="InconclusiveException">There are too many orders to try.</exception>
    public static KeyOrder Of(IEnumerable<KeyOperation> operations)
    {
        var order = new KeyOrder([.. operations.Where(operation => operation.Claims is not null)]);
        if (order.Extend(0, 0, order.Keys))
            order.Blocked = null;
        return order;
    }

    private bool Extend(BigInteger done, BigInteger written, IReadOnlyDictionary<string, Put> keys)
    {
        if (!_tried.Add((done, written)))
            return false;
        if (_tried.Count > StatesMax)
        {
            string reason = $"the check for one order of all operations is undecided: it has tried {StatesMax:N0} states";
            throw new InconclusiveException(reason) { IsAtLimit = true };
        }

        var (candidates, due) = Candidates();
        // The operations of crashed clients need no place.
        if (due is not { IsAnswered: true })
            return true;
        if (Blocked is null || (due.Returned, _order.Count).CompareTo((Blocked.Returned, Longest.Count)) > 0)
            (Blocked, Longest, Keys) = (due, [.. _order], keys);
        foreach (int i in WorthTrying([.. candidates.TakeWhile(i => _operations[i].Called < due.Returned)]))
        {
            var (operation, bit) = (_operations[i], BigInteger.One << i);
            if (operation.Apply(keys) is not { } next || (next == keys && !operation.IsAnswered))
                continue;
            _order.Add(operation);
            _isDone[i] = true;
            if (Extend(done | bit, next == keys ? written : written | bit, next))
                return true;
            _isDone[i] = false;
            _order.RemoveAt(_order.Count - 1);
        }

        return false;
    }

    // An operation without an answer can wait until one with an answer depends on its keys, perhaps through others that have none.
    // Even then it is tried last. Otherwise each subset of many such operations would be tried.
    private IEnumerable<int> WorthTrying(List<int> candidates)
    {
        HashSet<int> chosen = [.. candidates.Where(i => _operations[i].IsAnswered)];
        for (int before = 0; before < chosen.Count && chosen.Count < candidates.Count;)
        {
            before = chosen.Count;
            HashSet<string> keys = [.. chosen.SelectMany(i => _operations[i].Puts, (_, put) => put.Key)];
            chosen.UnionWith(candidates.Where(i => _operations[i].Puts.Any(put => keys.Contains(put.Key))));
        }

        return candidates.Where(chosen.Contains).OrderBy(i => !_operations[i].IsAnswered);
    }

    // Finds the operation without a place that returns first, and those that may come before it.
    private (List<int> Candidates, KeyOperation? Due) Candidates()
    {
        (List<int> candidates, KeyOperation? due) = ([], null);
        for (int i = 0; i < _operations.Count && (due is null || _operations[i].Called < due.Returned); i++)
        {
            if (_isDone[i])
                continue;
            candidates.Add(i);
            due = due is null || _operations[i].Returned < due.Returned ? _operations[i] : due;
        }

        return (candidates, due);
    }
}
