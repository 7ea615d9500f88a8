namespace Labs.Checking.Transactions;

/// <summary>Collects what all transactions did to one key's list, and infers from their reads the order in which its values were
/// appended.</summary>
/// <remarks>A list only grows at its end, so the longest list that was read gives the order of all values that anyone saw. Add all
/// transactions first, and then call <see cref="InferOrder"/> once. Only after that are <see cref="LongestRead"/>, <see cref="Reader"/> and
/// <see cref="PositionOf"/> valid.</remarks>
internal sealed class KeyAppendOrder(string name)
{
    private readonly List<KeyAccess> _accesses = [];
    private readonly Dictionary<long, KeyAccess> _writers = [];
    private readonly Dictionary<long, int> _positions = [];

    public string Name => name;

    /// <summary>One entry for each transaction that used the key, in the order of the history. The entry holds the transaction's appends
    /// and its last read.</summary>
    public IReadOnlyList<KeyAccess> Accesses => _accesses;

    /// <summary>The longest list that was read. In a correct history, every other list that was read is a prefix of it.</summary>
    public IReadOnlyList<long> LongestRead { get; private set; } = [];

    /// <summary>The index of the transaction that read <see cref="LongestRead"/>; meaningless if that list is empty.</summary>
    public int Reader { get; private set; }

    /// <summary>Returns a transaction's entry, and creates it if necessary. Only the last entry is looked at, so all steps of one
    /// transaction must be added before those of the next.</summary>
    public KeyAccess GetOrAddAccess(int transaction)
    {
        if (_accesses.Count == 0 || _accesses[^1].Transaction != transaction) _accesses.Add(new KeyAccess(transaction));
        return _accesses[^1];
    }

    /// <summary>Records the transaction that appended a value.</summary>
    /// <returns>False if another step appended it already.</returns>
    public bool AddWriter(long value, KeyAccess writer) => _writers.TryAdd(value, writer);

    /// <summary>Returns the entry of the transaction that appended a value; null if no transaction did.</summary>
    public KeyAccess? WriterOf(long value) => _writers.GetValueOrDefault(value);

    /// <summary>Returns a value's index in <see cref="LongestRead"/>. A value that is not in that list gets <see cref="int.MaxValue"/>, so
    /// that it compares as later than all values that are.</summary>
    public int PositionOf(long value) => _positions.GetValueOrDefault(value, int.MaxValue);

    /// <summary>Finds the longest list that was read, and records the position of each of its values.</summary>
    /// <returns>The first value that occurs twice in the list, which is an anomaly; null if there is none.</returns>
    public long? InferOrder()
    {
        // Only last reads matter, because a transaction's earlier reads are prefixes of its last one.
        foreach (var access in Accesses)
        {
            if (access.LastRead?.Count > LongestRead.Count) (LongestRead, Reader) = (access.LastRead, access.Transaction);
        }

        for (int i = 0; i < LongestRead.Count; i++)
        {
            if (!_positions.TryAdd(LongestRead[i], i)) return LongestRead[i];
        }

        return null;
    }
}
