using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Says when the history of a declared service must stop growing, so that its check can still decide.</summary>
/// <remarks>
/// <para>The check has two costs. The first is the number of <i>orders</i> that it must try: three concurrent pushes can leave a queue in
/// six. The second is the number of <i>letters</i>, the characters of states that it would read if the history went on to empty each last
/// state.</para>
/// <para>Counting either is costly, so each call only multiplies the last count by a rough factor. A short history is counted again when
/// that product passes a limit. A long history, which only a large trial's repetitions make, is counted only before a repetition.</para>
/// </remarks>
internal sealed class HistoryRoom(CustomSearchModel model, IReadOnlyList<ServiceCall> calls)
{
    /// <summary>The number of orders after which no operation is drawn. What follows stays far below the check's limit.</summary>
    public const long OrdersMax = 3000;

    // Repetitions stop at this number of letters, and so do the operations of a short history. The check can read 50 million.
    private const long LettersMax = 5_000_000;

    // Only repetitions make a history longer than this.
    private const int ShortHistoryMax = 200;

    private readonly ShortHistory _short = new(model, calls);
    private readonly LongHistory _long = new(model, calls);

    /// <summary>Notes that a call begins.</summary>
    /// <param name="openChanges">The number of changes that have not returned.</param>
    public void NoteCall(OperationRole role, int openChanges)
    {
        // A new operation can come before or after each open change, and an update is assumed to have two outcomes. A read adds no state.
        int places = 1 + openChanges;
        int ordersFactor = role == OperationRole.Update ? 2 * places : places;
        int lettersFactor = role == OperationRole.Read ? 1 : places;
        _short.Grow(ordersFactor, lettersFactor);
        _long.Grow(lettersFactor);
    }

    /// <summary>Returns whether another operation may be drawn.</summary>
    public bool CheckForOperation() => calls.Count <= ShortHistoryMax ? _short.CheckForOperation() : _long.AllowsOperation;

    /// <summary>Returns whether a large trial may repeat its last steps once more.</summary>
    /// <remarks>A saved plan asks this, too, so the answer must not depend on what <see cref="CheckForOperation"/> has found.</remarks>
    public bool CheckForRepetition()
    {
        long letters = _long.BeginRepetition();
        _short.GoOnFrom(letters);
        return letters <= LettersMax;
    }

    private static long Multiply(long estimate, int factor) => Math.Min(estimate * factor, int.MaxValue);

    // Counts as soon as its estimate passes a limit. If the count does so too, the history stays full.
    private sealed class ShortHistory(CustomSearchModel model, IReadOnlyList<ServiceCall> calls)
    {
        // Both are the last count, times the factors of the calls since then. Before the first count, the letters stay 0.
        private long _orders = 1;
        private long _letters;
        private bool _isFull;

        public void Grow(int ordersFactor, int lettersFactor)
        {
            _orders = Multiply(_orders, ordersFactor);
            _letters = Multiply(_letters, lettersFactor);
        }

        public void GoOnFrom(long countedLetters) => _letters = countedLetters;

        public bool CheckForOperation()
        {
            // The state of a short history can still be so large that the check can afford only a few of its orders.
            if (!_isFull && (_orders > OrdersMax || _letters > LettersMax))
                Recount();
            return !_isFull;
        }

        private void Recount()
        {
            var count = SearchCost.Estimate(model, [.. calls.Select(call => call.Entry)], OrdersMax);
            // The count is null if counting has reached a limit, such as OrdersMax.
            _isFull = count is not { LettersAhead: <= LettersMax };
            (_orders, _letters) = count.GetValueOrDefault();
        }
    }

    // A count before each operation would cost too much. So it counts only before a repetition, if the history has grown enough.
    private sealed class LongHistory(CustomSearchModel model, IReadOnlyList<ServiceCall> calls)
    {
        private const long CountedOrdersMax = 10_000;
        private const int PercentBetweenCounts = 25;

        // This is above LettersMax, so single operations can still follow repetitions that have stopped there.
        private const long LettersOfOperationsMax = 20_000_000;

        // The letters at the last count; int.MaxValue if there were too many orders to count.
        private long _countedLetters;
        private long _factorSinceRepetition = 1;
        private int _callsAtNextCount;

        public bool AllowsOperation => _countedLetters * _factorSinceRepetition <= LettersOfOperationsMax;

        public void Grow(int lettersFactor) => _factorSinceRepetition = Multiply(_factorSinceRepetition, lettersFactor);

        // Returns the letters at the last count.
        public long BeginRepetition()
        {
            if (calls.Count >= _callsAtNextCount && _countedLetters <= LettersMax)
                Recount();
            _factorSinceRepetition = 1;
            return _countedLetters;
        }

        private void Recount()
        {
            var count = SearchCost.Estimate(model, [.. calls.Select(call => call.Entry)], CountedOrdersMax);
            _countedLetters = Math.Min(count?.LettersAhead ?? int.MaxValue, int.MaxValue);
            _callsAtNextCount = calls.Count + 1 + (calls.Count * PercentBetweenCounts / 100);
        }
    }
}
