using Labs.Grader.Grading;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Accumulates the results of one scenario's trials on one mutant (a solution with a deliberate bug).</summary>
/// <remarks>
/// <para>A suite catches a mutant if the mutant loses a scenario's points. One failed trial may not be enough for that, because a grade
/// tolerates a few timeouts. The mutant's file can also demand a minimum failure rate in one scenario, as in
/// <c>share: 4% of Search_in_restarts</c>.</para>
/// <para><see cref="MutantTrials"/> consults the totals before each trial, to decide whether that trial is still needed. The class is not
/// thread-safe.</para>
/// </remarks>
internal sealed class ScenarioTrials(Scenario scenario, int planned, CompiledMutant mutant)
{
    private const int LargerSampleFactor = 4;

    private int _costlyTrials;

    public Scenario Scenario => scenario;

    /// <summary>The maximum number of trials, unless <see cref="PlanLargerSample"/> raises it.</summary>
    public int Planned { get; private set; } = planned;

    public List<(int Trial, TrialResult Result)> Results { get; } = [];

    /// <summary>The counts of the outcomes so far, which may cover fewer trials than <see cref="Results"/>.</summary>
    public TrialTally Tally { get; private set; } = TrialTally.Empty;

    /// <summary>The best verdict that the scenario can still get, which is its verdict if all remaining trials pass.</summary>
    public Verdict VerdictSoFar { get; private set; } = Verdict.Passed;

    /// <summary>The total wall-clock time of the trials.</summary>
    public TimeSpan Time { get; private set; }

    /// <summary>Whether the remaining trials are skipped because other scenarios detect the mutant better.</summary>
    public bool IsDropped { get; set; }

    /// <summary>Whether the remaining trials are skipped because too many trials were <i>costly</i>: their process was killed or died, or
    /// they ran into an endless loop.</summary>
    public bool IsGivenUp => _costlyTrials >= ScenarioProgress.CostlyMax;

    public bool HasLostPoints => VerdictSoFar != Verdict.Passed;

    public bool HasPassedTrial => Results.Exists(trial => trial.Result.Verdict == Verdict.Passed);

    public int Failures => Results.Count(trial => trial.Result.Verdict == Verdict.Failed);

    /// <summary>How many trials must fail to reach the mutant's minimum failure rate; 0 if the mutant has no rate for this
    /// scenario.</summary>
    /// <remarks><c>Share</c> is the rate, and <c>ShownIn</c> is its scenario. The rate applies to all planned trials. But once the scenario
    /// is given up, it applies only to the trials that have run.</remarks>
    public int FailuresMin => mutant.Mutant.Share is { } rate && scenario == mutant.ShownIn
        ? rate.FailuresMin(IsGivenUp ? Results.Count : Planned)
        : 0;

    public bool FailsTooRarely => Tally.Failed < FailuresMin;

    /// <summary>Whether the mutant has missed its minimum failure rate, and gets more trials to reach it.</summary>
    /// <remarks>When only a few failures are expected, a mutant often falls short by chance. The extra trials only measure the rate, so the
    /// mutant must already have lost the scenario's points without them.</remarks>
    public bool NeedsLargerSample => Tally.Failed > 0 && HasLostPoints && FailsTooRarely;

    public void PlanLargerSample() => Planned *= LargerSampleFactor;

    public void Add(int number, TrialResult result, TimeSpan time)
    {
        Time += time;
        Results.Add((number, result));
        // Don't count a trial that only shows that the solution doesn't implement an optional scenario.
        if (FailureReport.IsLeftOut(scenario, result)) return;
        if (ScenarioProgress.IsCostly(result)) _costlyTrials++;
        Tally = Tally.Add(result);
        long trialsLeft = Planned - Tally.Count;
        VerdictSoFar = VerdictRule.OfGrade(scenario).Judge(Tally, trialsLeft);
    }
}
