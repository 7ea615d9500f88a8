using Labs.Grader.Grading;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Accumulates the results of one scenario's trials on one mutant (a solution with a deliberate bug).</summary>
/// <remarks><see cref="MutantTrials"/> consults the totals before each trial, to decide whether that trial is still needed. The class is
/// not thread-safe.</remarks>
internal sealed class ScenarioTrials(Scenario scenario, int planned, CompiledMutant mutant)
{
    private const int LargerSampleFactor = 4;

    private int _costlyTrials;

    public Scenario Scenario => scenario;

    /// <summary>The maximum number of trials, unless <see cref="PlanLargerSample"/> raises it.</summary>
    public int Planned { get; private set; } = planned;

    public List<(int Trial, TrialResult Result)> Results { get; } = [];

    /// <summary>The counts of the outcomes so far, without the trials that only show that an optional part is not implemented.</summary>
    public TrialTally Tally { get; private set; } = TrialTally.Empty;

    /// <summary>The best verdict that the scenario can still get, which is its verdict if all remaining trials pass.</summary>
    public Verdict VerdictSoFar { get; private set; } = Verdict.Passed;

    /// <summary>The total wall-clock time of the trials.</summary>
    public TimeSpan Time { get; private set; }

    /// <summary>Whether the remaining trials are skipped because other scenarios detect the mutant better.</summary>
    public bool IsDropped { get; set; }

    /// <summary>Whether the remaining trials are skipped because too many trials were costly, for example by running into a limit on time
    /// or memory, or into an endless loop.</summary>
    public bool IsGivenUp => _costlyTrials >= ScenarioProgress.CostlyMax;

    public bool HasLostPoints => VerdictSoFar != Verdict.Passed;

    public bool HasPassedTrial => Results.Exists(trial => trial.Result.Verdict == Verdict.Passed);

    public int Failures => Results.Count(trial => trial.Result.Verdict == Verdict.Failed);

    /// <summary>How many trials must fail to reach the minimum rate in the mutant's <c>share:</c> line; 0 if the mutant has no such line
    /// for this scenario.</summary>
    /// <remarks>The rate applies to all planned trials. But once the scenario is given up, it applies only to the trials that have
    /// run.</remarks>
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
        if (FailureReport.IsLeftOut(scenario, result)) return;
        if (ScenarioProgress.IsCostly(result)) _costlyTrials++;
        Tally = Tally.Add(result);
        long trialsLeft = Planned - Tally.Count;
        VerdictSoFar = VerdictRule.OfGrade(scenario).Judge(Tally, trialsLeft);
    }
}
