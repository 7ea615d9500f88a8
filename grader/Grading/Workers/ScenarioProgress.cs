using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>The finished trials of one scenario in a <see cref="TrialQueue"/>, which decide whether its later trials still count.</summary>
/// <remarks>
/// <para>A scenario <i>ends early</i> if its remaining trials are not worth their time. That happens after a few <i>costly</i> trials,
/// which are those that ran into a limit of time or memory or had an endless loop. Optionally, it also happens after enough failures
/// (<see cref="End"/>). The trials past that point don't count, even if they have already run.</para>
/// <para>Trials finish in any order. So that the points don't depend on that order, only the trials that the scenario lists <i>before</i> a
/// trial may decide whether it counts. The queue's lock guards this object.</para>
/// </remarks>
internal sealed class ScenarioProgress
{
    private readonly List<int> _costlyIndexes = [];

    /// <summary>The counts of the finished trials by verdict, including those past the end.</summary>
    public TrialTally Tally { get; private set; } = TrialTally.Empty;

    /// <summary>The rule that ends the scenario after enough failures; null for none. It sees only the results added later.</summary>
    public ScenarioEnd? End { get; set; }

    /// <summary>Records a trial's final result.</summary>
    /// <param name="index">The trial's index in the queue, among the trials of all scenarios.</param>
    /// <param name="number">The trial's number within this scenario.</param>
    /// <param name="result">The result.</param>
    public void Add(int index, int number, TrialResult result)
    {
        if (TrialQueue.IsCostly(result)) _costlyIndexes.Add(index);
        Tally = Tally.Add(result);
        End?.Add(number, result);
    }

    /// <summary>Whether the scenario has ended before a trial. Once this is true, no further result can make it false.</summary>
    /// <param name="index">The trial's index in the queue, among the trials of all scenarios.</param>
    /// <param name="number">The trial's number within this scenario.</param>
    public bool HasEndedBefore(int index, int number)
    {
        bool hasFailedEnough = End is not null && number > End.LastTrial;
        int costlyBefore = _costlyIndexes.Count(costly => costly < index);
        return hasFailedEnough || costlyBefore >= TrialQueue.CostlyMax;
    }
}
