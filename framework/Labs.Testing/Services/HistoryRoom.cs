using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Says when the history of a declared service must stop growing, so that its check can still decide.</summary>
/// <remarks>
/// <para>Concurrent changes whose order no result has shown yet, as in a queue, multiply the <i>orders</i> that the check must try. Each
/// order costs more the larger the state is; that cost is measured in <i>letters</i>: the characters of states that the check would read if
/// the history went on to empty each last state. For example, three concurrent pushes can leave a queue in six orders.</para>
/// <para>Counting either is costly. So each call only multiplies the last count by a rough factor. A short history is counted again when
/// that product passes a limit. A long history, which only a large trial's repetitions make, is counted only between these.</para>
/// </remarks>
internal sealed class HistoryRoom(CustomSearchModel model, IReadOnlyList<ServiceCall> calls)
{
    /// <summary>The number of orders after which no operation is drawn. What follows stays far below the check's limit.</summary>
    public const long OrdersMax = 3000;

    // Only repetitions make a history longer than this. Its orders are then too costly to count before each operation.
    private const int ShortHistoryMax = 200;

    // Repetitions stop at this number of letters, and so do the operations of a short history. The check can read 50 million.
    private const long LettersMax = 5_000_000;

    private readonly ShortEstimate _shortHistory = new(model, calls);
    private readonly LongEstimate _longHistory = new(model, calls);

    /// <summary>Notes that a call begins.</summary>
    /// <param name="openChanges">The number of changes that have not returned.</param>
    public void Note(OperationRole role, int openChanges)
    {
        // A new operation can come before or after each open change, and an update is assumed to have two outcomes. A read adds no state.
        int places = 1 + openChanges;
        int outcomes = role == OperationRole.Update ? 2 : 1;
        int lettersFactor = role == OperationRole.Read ? 1 : places;
        _shortHistory.Orders = Multiply(_shortHistory.Orders, places * outcomes);
        _shortHistory.Letters = Multiply(_shortHistory.Letters, lettersFactor);
        _longHistory.Growth = Multiply(_longHistory.Growth, lettersFactor);
    }

    /// <summary>Whether another operation may be drawn. It may count the orders anew.</summary>
    public bool ForOperation()
    {
        if (calls.Count > ShortHistoryMax)
            return _longHistory.AllowsOperation;
        _shortHistory.RecountIfOverLimit();
        return !_shortHistory.IsFull;
    }

    /// <summary>Whether a large trial may repeat its last steps once more. Both estimates go on from the letters that it finds.</summary>
    /// <remarks>A saved plan asks this, too, so the answer must not depend on what <see cref="ForOperation"/> has found.</remarks>
    public bool ForRepetition()
    {
        _longHistory.RecountIfDue();
        _longHistory.Growth = 1;
        _shortHistory.Letters = _longHistory.CountedLetters;
        return _longHistory.CountedLetters <= LettersMax;
    }

    private static long Multiply(long estimate, int factor) => Math.Min(estimate * factor, int.MaxValue);

    // Counts as soon as its estimate passes a limit. If the count does so too, the history stays full.
    private sealed class ShortEstimate(CustomSearchModel model, IReadOnlyList<ServiceCall> calls)
    {
        // Both are the last count, times the factors of the calls since then. Before the first count, the letters stay 0.
        public long Orders { get; set; } = 1;

        public long Letters { get; set; }

        public bool IsFull { get; private set; }

        // Even a short history can have so large a state that the check can afford only a few of its orders.
        public void RecountIfOverLimit()
        {
            if (IsFull || (Orders <= OrdersMax && Letters <= LettersMax))
                return;
            var count = SearchCost.Estimate(model, [.. calls.Select(call => call.Entry)], OrdersMax);
            // The count is null if counting has reached a limit, such as OrdersMax.
            IsFull = count is not { LettersAhead: <= LettersMax };
            (Orders, Letters) = count.GetValueOrDefault();
        }
    }

    // Counts only during repetitions, whenever the history has grown by a share.
    private sealed class LongEstimate(CustomSearchModel model, IReadOnlyList<ServiceCall> calls)
    {
        private const long CountedOrdersMax = 10_000;
        private const int PercentBetweenCounts = 25;

        // This is above LettersMax, so single operations can still follow repetitions that have stopped there.
        private const long LettersOfOperationsMax = 20_000_000;

        private int _callsAtNextCount;

        /// <summary>The letters at the last count; <see cref="int.MaxValue"/> if there were too many orders to count.</summary>
        public long CountedLetters { get; private set; }

        /// <summary>The factor by which the calls since the last repetition began may have multiplied the letters.</summary>
        public long Growth { get; set; } = 1;

        public bool AllowsOperation => CountedLetters * Growth <= LettersOfOperationsMax;

        public void RecountIfDue()
        {
            if (calls.Count < _callsAtNextCount || CountedLetters > LettersMax)
                return;
            var count = SearchCost.Estimate(model, [.. calls.Select(call => call.Entry)], CountedOrdersMax);
            CountedLetters = Math.Min(count?.LettersAhead ?? int.MaxValue, int.MaxValue);
            _callsAtNextCount = calls.Count + 1 + (calls.Count * PercentBetweenCounts / 100);
        }
    }
}
