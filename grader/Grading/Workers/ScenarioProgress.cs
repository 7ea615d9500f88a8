using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Counts the results of one scenario, and decides whether the scenario ends before all its trials have run.</summary>
/// <remarks>
/// <para>A scenario <i>ends early</i> after three <i>costly</i> trials, which are those that ran into a limit of time or memory or had an
/// endless loop. For example, if trials 1, 4 and 5 hang, then trials 6 and up don't count, even if they have already run. Optionally, a
/// scenario also ends after enough failures of any kind (<see cref="FailureRule"/>).</para>
/// <para>A change must preserve this: only the trials with lower numbers decide whether a trial counts. Trials finish in any order, and
/// the points must not depend on that order. The lock of <see cref="TrialQueue"/> guards this object.</para>
/// </remarks>
internal sealed class ScenarioProgress
{
    /// <summary>The number of costly trials after which a scenario ends early.</summary>
    /// <remarks>It must not exceed <see cref="TestResult.FailuresMax"/>, because a stored result lists only that many failures, and
    /// <see cref="HasEndedAsCostly"/> counts them.</remarks>
    public const int CostlyMax = 3;

    private static readonly FailureKind[] CostlyKinds = [.. AbortedTrials.Kinds, FailureKind.BusyLoop];

    private readonly List<int> _costlyNumbers = [];

    /// <summary>How many results have each verdict, including the results that don't count.</summary>
    /// <remarks>So it depends on the order in which trials finish. It is only for choosing which trial runs next, not for points.</remarks>
    public TrialTally Tally { get; private set; } = TrialTally.Empty;

    /// <summary>The rule that ends the scenario after enough failures; null for none.</summary>
    /// <remarks>It doesn't see the results that were added before this property was set.</remarks>
    public FailureCutoff? FailureRule { get; set; }

    /// <summary>Whether a trial is costly: its process was killed or died, or the simulator had to stop an endless loop.</summary>
    public static bool IsCostly(TrialResult result) => result.Run.Failure is { } failure && CostlyKinds.Contains(failure.Kind);

    /// <summary>Whether a scenario's stored result lists enough costly trials to have ended the scenario early.</summary>
    public static bool HasEndedAsCostly(TestResult test) =>
        test.Failures.Count(failure => CostlyKinds.Select(FailureReport.KindName).Contains(failure.Kind)) >= CostlyMax;

    /// <summary>Records a trial's final result.</summary>
    /// <param name="number">The trial's number within this scenario.</param>
    public void Add(int number, TrialResult result)
    {
        if (IsCostly(result)) _costlyNumbers.Add(number);
        Tally = Tally.Add(result);
        FailureRule?.Add(number, result);
    }

    /// <summary>Whether the scenario has ended before a trial. Once this is true, no further result can make it false.</summary>
    public bool HasEndedBefore(int number)
    {
        // LastTrial is the number of the last trial that counts. It is int.MaxValue until there are enough failures.
        bool followsEnoughFailures = FailureRule is not null && number > FailureRule.LastTrial;
        int costlyBefore = _costlyNumbers.Count(costly => costly < number);
        return followsEnoughFailures || costlyBefore >= CostlyMax;
    }
}
