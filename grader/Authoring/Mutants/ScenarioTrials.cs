using Labs.Grader.Grading;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The trials of one mutant in one scenario, so far.</summary>
internal sealed class ScenarioTrials(Scenario scenario, int planned, CompiledMutant mutant)
{
    private const int LargerSampleFactor = 4;

    private int _costly;

    public Scenario Scenario => scenario;

    /// <summary>The most trials that will run, unless <see cref="PlanLargerSample"/> raises it.</summary>
    public int Planned { get; private set; } = planned;

    public List<(int Trial, TrialResult Result)> Results { get; } = [];

    /// <summary>Counts the results, without those that only show that an optional part is missing.</summary>
    public TrialTally Tally { get; private set; } = TrialTally.Empty;

    /// <summary>The best verdict that a grade can still give, with the tally and the remaining trials.</summary>
    public Verdict VerdictSoFar { get; private set; } = Verdict.Passed;

    public TimeSpan Time { get; private set; }

    /// <summary>Whether it stops because other scenarios detect the mutant better.</summary>
    public bool IsDropped { get; set; }

    /// <summary>Whether it stops because too many of its trials were killed at a limit, or had an endless loop.</summary>
    public bool IsGivenUp => _costly >= ScenarioProgress.CostlyMax;

    public bool HasLostPoints => VerdictSoFar != Verdict.Passed;

    public bool HasPassedTrial => Results.Exists(trial => trial.Result.Verdict == Verdict.Passed);

    public int Failures => Results.Count(trial => trial.Result.Verdict == Verdict.Failed);

    /// <summary>The number of failures that the minimum rate after <c>share:</c> in the mutant's file demands here; 0 without
    /// one.</summary>
    public int FailuresMin => mutant.Mutant.Share is { } rate && scenario == mutant.ShownIn
        ? rate.FailuresMin(IsGivenUp ? Results.Count : Planned)
        : 0;

    public bool FailsTooRarely => Tally.Failed < FailuresMin;

    /// <summary>A few failures often miss their rate by chance, so a larger sample decides. The mutant must have died without it.</summary>
    public bool NeedsLargerSample => Tally.Failed > 0 && HasLostPoints && FailsTooRarely;

    public void PlanLargerSample() => Planned *= LargerSampleFactor;

    public void Add(int number, TrialResult result, TimeSpan time)
    {
        Time += time;
        Results.Add((number, result));
        if (FailureReport.IsLeftOut(scenario, result)) return;
        if (ScenarioProgress.IsCostly(result)) _costly++;
        Tally = Tally.Add(result);
        long trialsLeft = Planned - Tally.Count;
        VerdictSoFar = VerdictRule.OfGrade(scenario).Judge(Tally, trialsLeft);
    }
}
