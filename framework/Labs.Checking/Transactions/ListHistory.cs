namespace Labs.Checking.Transactions;

/// <summary>The first stage of <see cref="ListAppendChecker"/>: infers the order of each key's values, and finds reads that are wrong
/// however the transactions are ordered.</summary>
/// <remarks>
/// <para>Transactions append unique values to lists, and read whole lists. A list only grows at its end, so the longest list that was read
/// from a key gives the order of its values. For example, if one read shows [1, 2, 3], another may show [1, 2], but not [1, 3].</para>
/// <para>A transaction is <i>committed</i> if it returned with success, and <i>aborted</i> if it returned without an effect. If it never
/// returned, it may or may not have taken effect. Transactions are identified by their indexes in <see cref="Transactions"/>.</para>
/// <para>Only the first anomaly is reported, so the order of the checks decides which one the user sees. Later checks also assume that the
/// earlier ones have passed. In a message, T1 and T2 stand for the first and second transaction that is passed with it.</para>
/// </remarks>
internal sealed class ListHistory
{
    private readonly Dictionary<string, KeyAppendOrder> _keys = [];
    private readonly bool[] _tookEffect;

    // The first read that contradicts the earlier steps of its own transaction.
    private TransactionAnomaly? _inconsistentRead;

    /// <summary>Groups the steps of a history by key, orders the values of each key, and checks the reads.</summary>
    /// <exception cref="HistoryException">Two steps append the same value to a key, or a transaction returned before its call.</exception>
    public ListHistory(IReadOnlyList<Transaction> transactions)
    {
        Transactions = transactions;
        _tookEffect = [.. transactions.Select(transaction => transaction.IsCommitted)];
        for (int i = 0; i < transactions.Count; i++) Add(i);
        WrongRead = _inconsistentRead ?? OrderAndCheckKeys();
    }

    /// <summary>The first read that is wrong in every order of the transactions; null if there is none.</summary>
    /// <remarks>The analysis stops at such a read, so <see cref="Keys"/> and <see cref="TookEffect"/> are complete only if this is
    /// null.</remarks>
    public TransactionAnomaly? WrongRead { get; }

    /// <summary>The transactions, as they were given.</summary>
    public IReadOnlyList<Transaction> Transactions { get; }

    /// <summary>The keys, in the order of their first use.</summary>
    public IEnumerable<KeyAppendOrder> Keys => _keys.Values;

    /// <summary>Whether a transaction certainly took effect: either it committed, or a committed transaction read a value that it
    /// appended.</summary>
    public bool TookEffect(int transaction) => _tookEffect[transaction];

    private TransactionAnomaly? OrderAndCheckKeys()
    {
        foreach (var key in Keys)
        {
            var wrong = OrderValues(key) ?? FindWrongAccess(key);
            if (wrong is not null) return wrong;
        }

        return null;
    }

    private void Add(int i)
    {
        var transaction = Transactions[i];
        if (transaction.Return < transaction.Call)
            throw new HistoryException($"it returned at {transaction.Return}, before its call at {transaction.Call}", operation: i);
        foreach (var step in transaction.Steps)
        {
            if (!_keys.TryGetValue(step.Key, out var key)) _keys.Add(step.Key, key = new KeyAppendOrder(step.Key));
            // An access sums up one transaction's steps on one key: the values that it appended, and the result of its last read.
            var access = key.GetOrAddAccess(i);
            if (step.Appended is { } value && !key.AddWriter(value, access))
            {
                string twice = $"it appends {value} to {OperationText.Quote(step.Key)}, as another step does";
                throw new HistoryException(twice, operation: i, other: key.WriterOf(value)?.Transaction);
            }

            // Only the reads of committed transactions are checked. Appends are always recorded, since others may have read their values.
            if (step.List is not null && !transaction.IsCommitted) continue;
            bool fitsEarlierSteps = access.Add(step);
            if (!fitsEarlierSteps)
                _inconsistentRead ??= Wrong($"T1 reads {OperationText.Quote(step.Key)} as if its own earlier steps had not happened", i);
        }
    }

    // Takes the order from the longest list, and checks that each of its values occurs once, and was appended by a transaction that did not
    // abort. That writer has then taken effect, even if it never returned.
    private TransactionAnomaly? OrderValues(KeyAppendOrder key)
    {
        string name = OperationText.Quote(key.Name);
        // InferOrder sets key.LongestRead, the positions of its values, and key.Reader, the transaction that read that list. It returns a
        // value only if that value occurs twice.
        if (key.InferOrder() is { } twice) return Wrong($"T1 reads {twice} twice in {name}", key.Reader);
        foreach (long value in key.LongestRead)
        {
            string read = $"T1 reads {value} in {name}";
            if (key.WriterOf(value)?.Transaction is not { } writer) return Wrong($"{read}, which no transaction appended", key.Reader);
            if (Transactions[writer].IsAborted) return Wrong($"{read}, which T2 appended, although T2 was aborted", key.Reader, writer);
            _tookEffect[writer] = true;
        }

        return null;
    }

    private TransactionAnomaly? FindWrongAccess(KeyAppendOrder key)
    {
        string name = OperationText.Quote(key.Name);
        foreach (var access in key.Accesses)
        {
            var wrong = ReorderedAppends(key, access, name)
                ?? IncompatibleOrder(key, access, name)
                ?? FutureRead(key, access, name)
                ?? IntermediateRead(key, access, name);
            if (wrong is not null) return wrong;
        }

        return null;
    }

    // A transaction's values must be in the list in the order in which it appended them. The position of a value that no read shows is
    // int.MaxValue, so this also catches a list that has the second value without the first.
    private TransactionAnomaly? ReorderedAppends(KeyAppendOrder key, KeyAccess access, string name)
    {
        for (int i = 1; i < access.Appended.Count; i++)
        {
            var (first, second) = (access.Appended[i - 1], access.Appended[i]);
            if (key.PositionOf(second) < key.PositionOf(first))
            {
                string wrong = $"T1 reads {second} in {name} before {first}, or without it, but T2 appended {first} first";
                return Wrong(wrong, key.Reader, access.Transaction);
            }
        }

        return null;
    }

    // Every list that was read must be a prefix of the longest list.
    private TransactionAnomaly? IncompatibleOrder(KeyAppendOrder key, KeyAccess access, string name)
    {
        if (access.LastRead is not { } list) return null;
        for (int i = 0; i < list.Count; i++)
        {
            if (list[i] == key.LongestRead[i]) continue;
            // The message names both values, because the report prints only the end of a long list.
            string wrong = $"T1 reads {list[i]} and T2 reads {key.LongestRead[i]} at place {i + 1} of {name}, although values are only added at the end";
            return Wrong(wrong, access.Transaction, key.Reader);
        }

        return null;
    }

    // A read shows the values that were there before its transaction, followed by the transaction's own appends so far. ForeignValueCount
    // is the length of the first part, which can't hold any of the transaction's own values.
    private TransactionAnomaly? FutureRead(KeyAppendOrder key, KeyAccess access, string name)
    {
        if (access.LastRead is null) return null;
        foreach (long value in access.Appended)
        {
            if (key.PositionOf(value) < access.ForeignValueCount)
            {
                return Wrong($"T1 reads {value} in {name} before it appends it", access.Transaction);
            }
        }

        return null;
    }

    // A reader must see all of another transaction's appends to the key, or none. So the last value that it read from others must be the
    // final value that its writer appended to the key.
    private TransactionAnomaly? IntermediateRead(KeyAppendOrder key, KeyAccess access, string name)
    {
        if (access.LastRead is not { } list || access.ForeignValueCount == 0) return null;
        long seen = list[access.ForeignValueCount - 1];
        if (key.WriterOf(seen) is not { } writer) return null;
        long last = writer.Appended[^1];
        if (seen == last) return null;
        return Wrong($"T1 reads only a part of what T2 appended to {name}: {seen} without {last}", access.Transaction, writer.Transaction);
    }

    private TransactionAnomaly Wrong(string summary, params int[] transactions) =>
        new(summary, [.. transactions.Select(i => Transactions[i])], Reasons: []);
}
