namespace Labs.Checking.Transactions;

/// <summary>Sums up what one transaction appended to and read from one key's list, and checks that its reads agree with its own earlier
/// steps.</summary>
/// <remarks>A transaction takes effect atomically. So each of its reads must show the same values from other transactions, followed by its
/// own appends so far. For example, after it reads [1, 2] and appends 7, it can only read [1, 2, 7]. This is why it is enough to keep the
/// last read.</remarks>
/// <param name="transaction">The transaction's index in the history.</param>
internal sealed class KeyAccess(int transaction)
{
    private readonly List<long> _appended = [];
    private int _appendsBeforeLastRead;

    public int Transaction => transaction;

    /// <summary>The values that the transaction appended, in order.</summary>
    public IReadOnlyList<long> Appended => _appended;

    /// <summary>The result of the transaction's last read; null if no read with a result was added.</summary>
    public IReadOnlyList<long>? LastRead { get; private set; }

    /// <summary>The number of values at the start of <see cref="LastRead"/> that come from other transactions.</summary>
    /// <remarks>It throws if <see cref="LastRead"/> is null.</remarks>
    public int ForeignValueCount => LastRead!.Count - _appendsBeforeLastRead;

    /// <summary>Adds the transaction's next step on this key.</summary>
    /// <returns>False if the step is a read that contradicts the transaction's earlier steps.</returns>
    public bool Add(ListStep step)
    {
        // An append has only Appended. A read has only List, which is null if the result is unknown.
        if (step.Appended is { } value) _appended.Add(value);
        if (step.List is not { } list) return true;
        int foreign = list.Count - _appended.Count;
        bool isConsistent = foreign >= 0 && _appended.SequenceEqual(list.Skip(foreign))
            && (LastRead is null || (foreign == ForeignValueCount && LastRead.Take(foreign).SequenceEqual(list.Take(foreign))));
        (LastRead, _appendsBeforeLastRead) = (list, _appended.Count);
        return isConsistent;
    }
}
