using Labs.Checking.Models;

namespace Labs.Testing;

/// <summary>Tells a randomized test when to stop calling a service, so that the history of calls stays cheap enough to check for
/// linearizability.</summary>
/// <remarks>
/// <para>The checker gives up without a verdict if either of two costs gets too high. <i>Orders</i> counts the steps of its search through
/// the possible orders of concurrent calls. <i>Letters</i> counts the characters that it hashes, because it compares states as text.
/// Letters are a forecast for the end of the trial, which may empty the service: popping 100 items from a queue hashes the rest of the
/// queue 100 times, for each order in which the items may have been pushed.</para>
/// <para>Measuring these costs (<see cref="SearchCost"/>) is too slow to do before every call. So each call multiplies an estimate by a
/// rough factor, and only a measurement can declare a short history full. For example:</para>
/// <list type="number">
/// <item>Three concurrent pushes multiply the estimated orders by 1, 2 and 3, which gives 6.</item>
/// <item>Each pop after them doubles the estimate. After nine pops it is 3,072, which exceeds <see cref="OrdersMax"/>.</item>
/// <item><see cref="HasRoomForOperation"/> therefore measures. The real cost is far lower, and replaces the estimate. The trial goes
/// on.</item>
/// </list>
/// <para>A stress test also repeats its last steps up to thousands of times, and asks before each <i>repetition</i>. The limits are:</para>
/// <code>
/// room for                         decided by         limits
/// an operation in a short history  OperationBudget    OrdersMax, LettersMax
/// an operation in a long history   RepetitionBudget   SingleOperationLettersMax
/// a repetition in any history      RepetitionBudget   MeasuredOrdersMax, LettersMax
/// </code>
/// <para>The limits and factors are heuristics, which trade longer histories against the risk of no verdict. Changing one alters what
/// stored seeds generate, so set <see cref="Release.SameDeclaredPlansSince"/> to the coming release. The last row also decides where the
/// repetitions of a saved test stop.</para>
/// </remarks>
/// <param name="calls">The trial's live list of calls, which keeps growing.</param>
internal sealed class HistoryBudget(CustomSearchModel model, IReadOnlyList<ServiceCall> calls)
{
    /// <summary>The number of orders above which no further operation is generated.</summary>
    /// <remarks>The unit is that of the checker's <c>StatesMax</c>. The final checks still add calls, so keep this far below the checker's
    /// limit of a million.</remarks>
    public const long OrdersMax = 3000;

    // Above this many letters, repetitions stop, and so do the operations of a short history. The checker can handle 50 million.
    private const long LettersMax = 5_000_000;

    // A history is short up to this many calls. Keep it well above GeneratorTuning.OperationsMax, so that only repetitions make it long.
    private const int ShortHistoryMax = 200;

    private readonly OperationBudget _operationBudget = new(model, calls);
    private readonly RepetitionBudget _repetitionBudget = new(model, calls);

    /// <summary>Raises the cost estimates for a call that is about to begin.</summary>
    /// <param name="openChanges">The number of earlier writes and updates that have not returned.</param>
    public void ChargeCall(OperationRole role, int openChanges)
    {
        // The new call can be ordered before, between or after the open changes, and each position is another order to try. An update,
        // which both changes the state and has a result, is assumed to have two possible outcomes.
        int positions = 1 + openChanges;
        int ordersFactor = role == OperationRole.Update ? 2 * positions : positions;
        // Each position of a change may leave a different state to hash. A read leaves the state as it is, wherever it is placed.
        int lettersFactor = role == OperationRole.Read ? 1 : positions;
        _operationBudget.Grow(ordersFactor, lettersFactor);
        _repetitionBudget.Grow(lettersFactor);
    }

    /// <summary>Returns whether the history has room for another generated operation. This may trigger a measurement.</summary>
    public bool HasRoomForOperation() =>
        calls.Count <= ShortHistoryMax ? _operationBudget.CheckForOperation() : _repetitionBudget.AllowsOperation;

    /// <summary>Returns whether a large trial may repeat its last steps once more.</summary>
    /// <remarks>The replay of a saved plan calls this too, but does not call <see cref="HasRoomForOperation"/>. To make the replay stop at
    /// the same repetition, the result must not depend on anything that <see cref="HasRoomForOperation"/> has measured.</remarks>
    public bool HasRoomForRepetition()
    {
        long letters = _repetitionBudget.BeginRepetition();
        // Share the measurement, because further operations may be generated while the history is still short.
        _operationBudget.GoOnFrom(letters);
        return letters <= LettersMax;
    }

    // Saturates at int.MaxValue, so that the product of two estimates still fits into a long.
    private static long Multiply(long estimate, int factor) => Math.Min(estimate * factor, int.MaxValue);

    // Measures the costs as soon as an estimate exceeds its limit. If the measurement confirms that, the history is full for good.
    private sealed class OperationBudget(CustomSearchModel model, IReadOnlyList<ServiceCall> calls)
    {
        // Each estimate is the last measurement times the factors of the calls since then. So _letters stays 0, and limits nothing, until
        // the orders or a repetition have caused a measurement. Until then, only the cap on generated operations bounds the letters.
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

    // Measures before the first repetition, and before a later one only if the history has grown by a certain percentage. Only repetitions
    // make a history long, so there is a measurement by the time that AllowsOperation is asked.
    private sealed class RepetitionBudget(CustomSearchModel model, IReadOnlyList<ServiceCall> calls)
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
