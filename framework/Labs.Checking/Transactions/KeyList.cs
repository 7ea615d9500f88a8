namespace Labs.Checking.Transactions;

/// <summary>The steps of all transactions on one key, and the order of its values that follows from the reads.</summary>
internal sealed class KeyList(string name)
{
    private readonly List<KeyAccess> _accesses = [];
    private readonly Dictionary<long, KeyAccess> _writers = [];
    private readonly Dictionary<long, int> _positions = [];

    public string Name => name;

    /// <summary>The steps of each transaction on the key.</summary>
    public IReadOnlyList<KeyAccess> Accesses => _accesses;

    /// <summary>The longest list that was read.</summary>
    /// <remarks>Every other list must be a beginning of it, because values are only added at the end.</remarks>
    public IReadOnlyList<long> Longest { get; private set; } = [];

    /// <summary>The transaction that read <see cref="Longest"/>.</summary>
    public int Reader { get; private set; }

    /// <summary>Returns the steps of the transaction that is being added.</summary>
    public KeyAccess Access(int transaction)
    {
        if (_accesses.Count == 0 || _accesses[^1].Transaction != transaction) _accesses.Add(new KeyAccess(transaction));
        return _accesses[^1];
    }

    /// <summary>Records the transaction that appended a value.</summary>
    /// <returns>False if another step appended it already.</returns>
    public bool AddWriter(long value, KeyAccess writer) => _writers.TryAdd(value, writer);

    /// <summary>Returns the transaction that appended a value; null if there is none.</summary>
    public KeyAccess? Writer(long value) => _writers.GetValueOrDefault(value);

    /// <summary>Returns a value's place in <see cref="Longest"/>; <see cref="int.MaxValue"/> if no read has shown it.</summary>
    public int Position(long value) => _positions.GetValueOrDefault(value, int.MaxValue);

    /// <summary>Finds the longest list.</summary>
    /// <returns>A value that it has twice; null if there is none.</returns>
    public long? Order()
    {
        foreach (var access in Accesses)
        {
            if (access.List?.Count > Longest.Count) (Longest, Reader) = (access.List, access.Transaction);
        }

        for (int i = 0; i < Longest.Count; i++)
        {
            if (!_positions.TryAdd(Longest[i], i)) return Longest[i];
        }

        return null;
    }
}
