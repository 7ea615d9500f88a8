using System.Numerics;

namespace Labs.ShardKvLab.Tests;

/// <summary>Checks that concurrent gets, puts and transactions could have happened one at a time, each between its call and its return
/// (strict serializability).</summary>
/// <remarks>
/// <para>Suppose that a put of x runs from time 1 to 5, and a get of x from 2 to 3 returns the put's value. The search first finds the
/// operation with the earliest return, here the get, and calls it <i>due</i>. Whatever was called after that return must follow the due
/// operation, so only the put and the get can come first. Placing the get first fails, as x lacks the value. Placing the put first works,
/// and the search repeats with the remaining operations, backtracking when nothing fits.</para>
/// <para>This is Wing and Gong's check for linearizability, with memoization, but over all keys at once. The cost can be exponential, but
/// is small for the few clients of a randomized scenario. Unlike <see cref="TransactionLog"/>, it doesn't need unique values.</para>
/// <para>An <i>unanswered</i> operation has never returned. Its return time is the largest possible, and it may take effect late or
/// never.</para>
/// <para>Pruning away a valid order would fail correct solutions.</para>
/// </remarks>
internal sealed class KeyOrder
{
    // Bounds the time and memory of a check. Beyond it, the trial ends without a verdict.
    private const int StatesMax = 100_000;

    private readonly IReadOnlyList<KeyOperation> _operations;

    // The search states seen so far, as two bit sets over _operations: those that are placed, and those among them that have written. The
    // order of the writes need not be stored: a write succeeds only on the version that it names, so the same writes always give the same
    // values.
    private readonly HashSet<(BigInteger Placed, BigInteger Written)> _visited = [];

    private readonly List<KeyOperation> _order = [];
    private readonly bool[] _isPlaced;

    private KeyOrder(IReadOnlyList<KeyOperation> operations) => (_operations, _isPlaced) = (operations, new bool[operations.Count]);

    /// <summary>The incomplete order that got furthest: the one whose due operation returned latest, and among those the longest.</summary>
    public IReadOnlyList<KeyOperation> LongestPrefix { get; private set; } = [];

    /// <summary>The operation that is due after <see cref="LongestPrefix"/>, but can't be placed; <see langword="null"/> if the check has
    /// passed.</summary>
    public KeyOperation? BlockedOperation { get; private set; }

    /// <summary>The values and versions of the keys after <see cref="LongestPrefix"/>.</summary>
    public IReadOnlyDictionary<string, Put> Keys { get; private set; } = new Dictionary<string, Put>();

    /// <summary>Searches for an order of the operations, which must be sorted by the times of their calls.</summary>
    /// <remarks>An operation whose result says nothing about the keys (<c>Claims</c> is null), such as an unanswered get, is left
    /// out.</remarks>
    /// <exception cref="InconclusiveException">There are too many orders to try.</exception>
    public static KeyOrder Of(IEnumerable<KeyOperation> operations)
    {
        var order = new KeyOrder([.. operations.Where(operation => operation.Claims is not null)]);
        if (order.Extend(0, 0, order.Keys))
            order.BlockedOperation = null;
        return order;
    }

    // Returns whether _order can be completed. "keys" is the state after _order, and the two bit sets are those of _visited.
    private bool Extend(BigInteger placed, BigInteger written, IReadOnlyDictionary<string, Put> keys)
    {
        if (!_visited.Add((placed, written)))
            return false;
        if (_visited.Count > StatesMax)
        {
            string reason = $"the check for one order of all operations is undecided: it has tried {StatesMax:N0} states";
            throw new InconclusiveException(reason) { IsAtLimit = true };
        }

        var (candidates, due) = Candidates();
        // The order is complete if only unanswered operations are left, such as those of crashed clients. They may never have taken effect,
        // so they need no place.
        if (due is not { IsAnswered: true })
            return true;
        if (BlockedOperation is null || (due.ReturnedAt, _order.Count).CompareTo((BlockedOperation.ReturnedAt, LongestPrefix.Count)) > 0)
            (BlockedOperation, LongestPrefix, Keys) = (due, [.. _order], keys);
        // TakeWhile only restates the bound of Candidates. It drops nothing as long as each return is later than its call.
        foreach (int i in WorthTrying([.. candidates.TakeWhile(i => _operations[i].CalledAt < due.ReturnedAt)]))
        {
            var (operation, bit) = (_operations[i], BigInteger.One << i);
            // Apply returns null if the operation's result is impossible in this state, and the same object if it writes nothing. An
            // unanswered operation that writes nothing is skipped too, since it can't explain any other result.
            if (operation.Apply(keys) is not { } next || (next == keys && !operation.IsAnswered))
                continue;
            _order.Add(operation);
            _isPlaced[i] = true;
            if (Extend(placed | bit, next == keys ? written : written | bit, next))
                return true;
            _isPlaced[i] = false;
            _order.RemoveAt(_order.Count - 1);
        }

        return false;
    }

    // Prunes and sorts the candidates, because otherwise every subset of the unanswered operations would be tried. An unanswered candidate
    // is kept only if it shares a key with an answered one, directly or through a chain of other candidates. Even then it is tried last.
    // This loses no order: a dropped candidate can't affect the kept ones, and it has no return that would keep it from being placed later.
    private IEnumerable<int> WorthTrying(List<int> candidates)
    {
        HashSet<int> chosen = [.. candidates.Where(i => _operations[i].IsAnswered)];
        for (int previousCount = 0; previousCount < chosen.Count && chosen.Count < candidates.Count;)
        {
            previousCount = chosen.Count;
            // Puts lists the keys of any operation, even of a get.
            HashSet<string> keys = [.. chosen.SelectMany(i => _operations[i].Puts, (_, put) => put.Key)];
            chosen.UnionWith(candidates.Where(i => _operations[i].Puts.Any(put => keys.Contains(put.Key))));
        }

        return candidates.Where(chosen.Contains).OrderBy(i => !_operations[i].IsAnswered);
    }

    // Finds the due operation, and the indexes of the operations that may be placed next, including the due one. Due is null if all
    // operations are placed.
    private (List<int> Candidates, KeyOperation? Due) Candidates()
    {
        (List<int> candidates, KeyOperation? due) = ([], null);
        for (int i = 0; i < _operations.Count && (due is null || _operations[i].CalledAt < due.ReturnedAt); i++)
        {
            if (_isPlaced[i])
                continue;
            candidates.Add(i);
            due = due is null || _operations[i].ReturnedAt < due.ReturnedAt ? _operations[i] : due;
        }

        return (candidates, due);
    }
}
