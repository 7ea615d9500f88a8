namespace Labs.Checking.Transactions;

/// <summary>The steps of one transaction on one key.</summary>
/// <param name="transaction">The transaction's place in the history.</param>
internal sealed class KeyAccess(int transaction)
{
    private readonly List<long> _appended = [];
    private int _ownInList;

    public int Transaction => transaction;

    /// <summary>The values that it appended, in their order.</summary>
    public IReadOnlyList<long> Appended => _appended;

    /// <summary>The list that it read last; null if it read none.</summary>
    public IReadOnlyList<long>? List { get; private set; }

    /// <summary>The number of values in <see cref="List"/> that come from other transactions.</summary>
    public int Foreign => List!.Count - _ownInList;

    /// <summary>Adds the next step.</summary>
    /// <returns>Whether a read fits the steps before it: the same list as before, with the transaction's own values at its end.</returns>
    public bool Add(ListStep step)
    {
        if (step.Appended is { } value) _appended.Add(value);
        if (step.List is not { } list) return true;
        int foreign = list.Count - _appended.Count;
        bool isRight = foreign >= 0 && _appended.SequenceEqual(list.Skip(foreign))
            && (List is null || (foreign == Foreign && List.Take(foreign).SequenceEqual(list.Take(foreign))));
        (List, _ownInList) = (list, _appended.Count);
        return isRight;
    }
}
