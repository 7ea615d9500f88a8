namespace Labs.Checking.Transactions;

/// <summary>A history of transactions, with the steps of each key.</summary>
internal sealed class ListHistory
{
    private readonly Dictionary<string, KeyList> _keys = [];
    private readonly bool[] _happened;
    private TransactionAnomaly? _wrongStep;

    /// <summary>Sorts the steps of a history by key.</summary>
    /// <exception cref="HistoryException">Two steps append the same value to a key, or a transaction returned before its call.</exception>
    public ListHistory(IReadOnlyList<Transaction> transactions)
    {
        Transactions = transactions;
        _happened = [.. transactions.Select(transaction => transaction.IsCommitted)];
        for (int i = 0; i < transactions.Count; i++) Add(i);
    }

    /// <summary>The transactions, as they were given.</summary>
    public IReadOnlyList<Transaction> Transactions { get; }

    /// <summary>The keys, in the order of their first use.</summary>
    public IEnumerable<KeyList> Keys => _keys.Values;

    /// <summary>Whether a transaction certainly took effect, because it was confirmed, or because another one read its value.</summary>
    public bool Happened(int transaction) => _happened[transaction];

    /// <summary>Finds a read that is wrong in every order of the transactions.</summary>
    /// <returns>Null if there is none.</returns>
    public TransactionAnomaly? WrongRead()
    {
        if (_wrongStep is not null) return _wrongStep;
        foreach (var key in Keys)
        {
            if (WrongList(key) is { } wrong) return wrong;
        }

        return null;
    }

    private void Add(int i)
    {
        var transaction = Transactions[i];
        if (transaction.Return < transaction.Call)
            throw new HistoryException($"it returned at {transaction.Return}, before its call at {transaction.Call}", i);
        foreach (var step in transaction.Steps)
        {
            if (!_keys.TryGetValue(step.Key, out var key)) _keys.Add(step.Key, key = new KeyList(step.Key));
            var access = key.Access(i);
            if (step.Appended is { } value && !key.AddWriter(value, access))
            {
                string twice = $"it appends {value} to {OperationText.Quote(step.Key)}, as another step does";
                throw new HistoryException(twice, i, key.Writer(value)?.Transaction);
            }

            if ((transaction.IsCommitted || step.List is null) && !access.Add(step))
                _wrongStep ??= Wrong($"T1 reads {OperationText.Quote(step.Key)} as if its own earlier steps had not happened", i);
        }
    }

    private TransactionAnomaly? WrongList(KeyList key)
    {
        string name = OperationText.Quote(key.Name);
        if (key.Order() is { } twice) return Wrong($"T1 reads {twice} twice in {name}", key.Reader);
        foreach (long value in key.Longest)
        {
            string read = $"T1 reads {value} in {name}";
            if (key.Writer(value)?.Transaction is not { } writer) return Wrong($"{read}, which no transaction appended", key.Reader);
            if (Transactions[writer].IsAborted) return Wrong($"{read}, which T2 appended, although T2 was aborted", key.Reader, writer);
            _happened[writer] = true;
        }

        foreach (var access in key.Accesses)
        {
            if (WrongAccess(key, access, name) is { } wrong) return wrong;
        }

        return null;
    }

    private TransactionAnomaly? WrongAccess(KeyList key, KeyAccess access, string name)
    {
        int reader = access.Transaction;
        for (int i = 1; i < access.Appended.Count; i++)
        {
            var (first, second) = (access.Appended[i - 1], access.Appended[i]);
            if (key.Position(second) < key.Position(first))
            {
                string wrong = $"T1 reads {second} in {name} before {first}, or without it, but T2 appended {first} first";
                return Wrong(wrong, key.Reader, reader);
            }
        }

        if (access.List is not { } list) return null;
        for (int i = 0; i < list.Count; i++)
        {
            if (list[i] == key.Longest[i]) continue;
            // The summary names both values, because the transactions show only the end of a long list.
            string wrong = $"T1 reads {list[i]} and T2 reads {key.Longest[i]} at place {i + 1} of {name}, although values are only added at the end";
            return Wrong(wrong, reader, key.Reader);
        }

        foreach (long own in access.Appended)
        {
            if (key.Position(own) < access.Foreign) return Wrong($"T1 reads {own} in {name} before it appends it", reader);
        }

        // The last value from another transaction must be the last one that it appended.
        if (access.Foreign == 0 || key.Writer(list[access.Foreign - 1]) is not { } writer) return null;
        var (seen, last) = (list[access.Foreign - 1], writer.Appended[^1]);
        if (seen == last) return null;
        return Wrong($"T1 reads only a part of what T2 appended to {name}: {seen} without {last}", reader, writer.Transaction);
    }

    private TransactionAnomaly Wrong(string summary, params int[] transactions) =>
        new(summary, [.. transactions.Select(i => Transactions[i])], []);
}
