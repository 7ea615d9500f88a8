using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Says when the history of a declared service must stop growing, so that its check can still decide.</summary>
/// <remarks>Concurrent changes whose order no result has shown yet, as in a queue, multiply the orders that the check must try. Each order
/// costs more the larger the state is.</remarks>
/// <param name="orders">The model's orders.</param>
/// <param name="calls">The history.</param>
internal sealed class HistoryRoom(CustomSearchModel orders, IReadOnlyList<ServiceCall> calls)
{
    /// <summary>The number of states after which no operation is drawn. What follows stays far below the check's limit.</summary>
    public const long OrdersMax = 3000;

    // Only repetitions make a history longer than this. Its orders are then too costly to count before each operation.
    private const int LongHistory = 200;
    private const long OrdersOfLongHistoryMax = 10_000;
    private const int PercentBetweenCounts = 25;

    // Repetitions stop at the first number of letters to read, and all operations at the second. The check can read 50 million.
    private const long LettersOfRepetitionsMax = 5_000_000;
    private const long LettersMax = 20_000_000;

    private long _ordersBound = 1;
    private long _lettersBound;
    private long _overlaps = 1;
    private long _letters;
    private int _nextCount;
    private bool _isFull;

    /// <summary>Notes that a call begins.</summary>
    /// <param name="role">The role of its operation.</param>
    /// <param name="openChanges">The number of changes that have not returned.</param>
    public void Note(OperationRole role, int openChanges)
    {
        // A new operation can come before or after each open one, and may have several outcomes.
        _ordersBound = Math.Min(_ordersBound * (1 + openChanges) * (role == OperationRole.Update ? 2 : 1), int.MaxValue);
        int places = role == OperationRole.Read ? 1 : 1 + openChanges;
        _overlaps = Math.Min(_overlaps * places, int.MaxValue);
        _lettersBound = Math.Min(_lettersBound * places, int.MaxValue);
    }

    /// <summary>Whether another operation may be drawn.</summary>
    public bool ForOperation()
    {
        if (calls.Count > LongHistory)
            return _letters * _overlaps <= LettersMax;
        if (!_isFull && (_ordersBound > OrdersMax || _lettersBound > LettersOfRepetitionsMax))
            Recount();
        return !_isFull;
    }

    /// <summary>Whether a large trial may repeat its last steps once more.</summary>
    /// <remarks>A saved plan asks this, too, so the answer must not depend on what <see cref="ForOperation"/> has found.</remarks>
    public bool ForRepetition()
    {
        if (calls.Count >= _nextCount && _letters <= LettersOfRepetitionsMax)
        {
            _letters = Math.Min(Count(OrdersOfLongHistoryMax)?.LettersAhead ?? int.MaxValue, int.MaxValue);
            _nextCount = calls.Count + 1 + (calls.Count * PercentBetweenCounts / 100);
        }

        // The count includes the overlaps so far.
        _overlaps = 1;
        _lettersBound = _letters;
        return _letters <= LettersOfRepetitionsMax;
    }

    // Even a short history can have so large a state that the check can afford only a few of its orders.
    private void Recount()
    {
        var count = Count(OrdersMax);
        _isFull = count is not { LettersAhead: <= LettersOfRepetitionsMax };
        (_ordersBound, _lettersBound) = count.GetValueOrDefault();
    }

    private (long Configurations, long LettersAhead)? Count(long most) =>
        SearchCost.Estimate(orders, [.. calls.Select(call => call.Entry)], most);
}
