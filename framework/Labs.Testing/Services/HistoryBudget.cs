using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Tells a generated scenario when to stop adding operations, so that the history stays cheap enough for the linearizability
/// checker to reach a verdict.</summary>
/// <remarks>
/// <para>The check has two costs. <i>Orders</i> counts the ways of ordering concurrent operations that the checker must try: three
/// concurrent pushes can leave a queue in six states. <i>Letters</i> counts the characters that the checker must hash to compare states. It
/// is a forecast, which assumes that the trial ends by emptying the service, such as by popping every item of a queue.</para>
/// <para>Measuring these costs takes a search over the history (<see cref="SearchCost"/>), which is too slow to run before every call. So
/// each call just multiplies the last measurement by a rough factor. There are two policies for measuring again:</para>
/// <list type="bullet">
/// <item><see cref="ShortHistory"/>, the usual case, measures when an estimate exceeds its limit.</item>
/// <item><see cref="LongHistory"/> measures only before a <i>repetition</i>. A stress test (a <i>large trial</i>) repeats its last steps up
/// to thousands of times, and asks before each repetition whether there is room.</item>
/// </list>
/// </remarks>
/// <param name="calls">The trial's live list of calls, which keeps growing.</param>
internal sealed class HistoryBudget(CustomSearchModel model, IReadOnlyList<ServiceCall> calls)
{
    /// <summary>The number of orders above which no further operation is generated.</summary>
    /// <remarks>The final checks still add calls after that, so keep it far below the checker's limit of a million states.</remarks>
    public const long OrdersMax = 3000;

    // Above this many letters, repetitions stop, and so do the operations of a short history. The checker can handle 50 million.
    private const long LettersMax = 5_000_000;

    // Keep this well above GeneratorTuning.OperationsMax, so that only repetitions make a history long.
    private const int ShortHistoryMax = 200;

    private readonly ShortHistory _short = new(model, calls);
    private readonly LongHistory _long = new(model, calls);

    /// <summary>Raises the cost estimates for a call that is about to begin.</summary>
    /// <param name="openChanges">The number of earlier writes and updates that have not returned.</param>
    public void ChargeCall(OperationRole role, int openChanges)
    {
        // The new operation can be ordered before, between or after the open changes. An update, which both changes the state and has a
        // result, is assumed to have two possible outcomes. A read creates no new state, so it adds no letters.
        int positions = 1 + openChanges;
        int ordersFactor = role == OperationRole.Update ? 2 * positions : positions;
        int lettersFactor = role == OperationRole.Read ? 1 : positions;
        _short.Grow(ordersFactor, lettersFactor);
        _long.Grow(lettersFactor);
    }

    /// <summary>Returns whether the history has room for another generated operation. This may trigger a measurement.</summary>
    public bool HasRoomForOperation() => calls.Count <= ShortHistoryMax ? _short.CheckForOperation() : _long.AllowsOperation;

    /// <summary>Returns whether a large trial may repeat its last steps once more.</summary>
    /// <remarks>The replay of a saved plan calls this too, but does not call <see cref="HasRoomForOperation"/>. To make the replay stop at
    /// the same repetition, the result must not depend on anything that <see cref="HasRoomForOperation"/> has measured.</remarks>
    public bool HasRoomForRepetition()
    {
        long letters = _long.BeginRepetition();
        // Share the measurement, because further operations may be generated while the history is still short.
        _short.GoOnFrom(letters);
        return letters <= LettersMax;
    }

    // Saturates at int.MaxValue, so that the product of two estimates still fits into a long.
    private static long Multiply(long estimate, int factor) => Math.Min(estimate * factor, int.MaxValue);

    // Measures the costs as soon as an estimate exceeds its limit. If the measurement confirms that, the history is full for good.
    private sealed class ShortHistory(CustomSearchModel model, IReadOnlyList<ServiceCall> calls)
    {
        // Each estimate is the last measurement times the factors of the calls since then. So _letters stays 0 until the first measurement.
        private long _orders = 1;
        private long _letters;
        private bool _isFull;

        public void Grow(int ordersFactor, int lettersFactor)
        {
            _orders = Multiply(_orders, ordersFactor);
            _letters = Multiply(_letters, lettersFactor);
        }

        public void GoOnFrom(long measuredLetters) => _letters = measuredLetters;

        public bool CheckForOperation()
        {
            // Letters matter even in a short history: its states can be so large that the checker can afford only a few orders.
            if (!_isFull && (_orders > OrdersMax || _letters > LettersMax))
                Measure();
            return !_isFull;
        }

        private void Measure()
        {
            var cost = SearchCost.Estimate(model, [.. calls.Select(call => call.Entry)], OrdersMax);
            // The result is null if the measurement itself hit a limit, such as OrdersMax. That also means that the history is full.
            _isFull = cost is not { LettersAhead: <= LettersMax };
            (_orders, _letters) = cost.GetValueOrDefault();
        }
    }

    // Measures only before a repetition, and only if the history has grown by a certain percentage since the last measurement.
    private sealed class LongHistory(CustomSearchModel model, IReadOnlyList<ServiceCall> calls)
    {
        // A measurement gives up after this many orders, which ends the repetitions.
        private const long MeasuredOrdersMax = 10_000;

        private const int GrowthPercentBetweenMeasurements = 25;

        // Higher than LettersMax, so that there is still room for single operations after the repetitions have stopped at that limit.
        private const long SingleOperationLettersMax = 20_000_000;

        // The letters at the last measurement, or int.MaxValue if the measurement hit a limit.
        private long _measuredLetters;

        // The product of the factors of the calls since the latest repetition began.
        private long _factorSinceRepetition = 1;
        private int _callsAtNextMeasurement;

        public bool AllowsOperation => _measuredLetters * _factorSinceRepetition <= SingleOperationLettersMax;

        public void Grow(int lettersFactor) => _factorSinceRepetition = Multiply(_factorSinceRepetition, lettersFactor);

        // Measures if that is due, and returns the latest measurement of the letters. Once a measurement exceeds LettersMax, it is final.
        public long BeginRepetition()
        {
            if (calls.Count >= _callsAtNextMeasurement && _measuredLetters <= LettersMax)
                Measure();
            _factorSinceRepetition = 1;
            return _measuredLetters;
        }

        private void Measure()
        {
            var cost = SearchCost.Estimate(model, [.. calls.Select(call => call.Entry)], MeasuredOrdersMax);
            _measuredLetters = Math.Min(cost?.LettersAhead ?? int.MaxValue, int.MaxValue);
            _callsAtNextMeasurement = calls.Count + 1 + (calls.Count * GrowthPercentBetweenMeasurements / 100);
        }
    }
}
