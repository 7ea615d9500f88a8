using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The result of running a suite on a mutant, or on another solution of the bank.</summary>
/// <remarks>A mutant must fail somewhere: see <see cref="IsDead"/> and the members up to <see cref="FailsInExpectedKind"/>. The properties
/// after these are for the other solutions: a variant must pass every scenario, a vacuous solution must lose every one, and a stub must
/// meet its <see cref="Demands"/>.</remarks>
/// <param name="Tests">The results of the scenarios, as in a grade.</param>
/// <param name="Times">The wall-clock time of each scenario, on one processor.</param>
internal sealed record MutantResult(Mutant Mutant, IReadOnlyList<TestResult> Tests, IReadOnlyList<TimeSpan> Times)
{
    /// <summary>The scenarios in which the reference fails the same trial, with the reference's result. They detect nothing.</summary>
    public IReadOnlyDictionary<string, TrialResult> ReferenceFailures { get; init; } = new Dictionary<string, TrialResult>();

    /// <summary>The trials of each scenario, by its name.</summary>
    public IReadOnlyDictionary<string, TrialTally> Tallies { get; init; } = new Dictionary<string, TrialTally>();

    /// <summary>The trials in which the suite has thrown an exception. They cost the points, but tell a student no rule.</summary>
    public IReadOnlyList<(string Scenario, TrialResult Trial)> SuiteExceptions { get; init; } = [];

    /// <summary>What the suite must do with a stub; null for other solutions.</summary>
    public StubDemands? Demands { get; init; }

    /// <summary>The number of trials that must fail to reach the mutant's minimum failure rate, by the scenario's name.</summary>
    public IReadOnlyDictionary<string, int> FailuresMin { get; init; } = new Dictionary<string, int>();

    /// <summary>Whether the suite detected the bug, so that the mutant failed a scenario. A missing optional part doesn't count.</summary>
    public bool IsDead => Killers.Count > 0;

    /// <summary>The scenario in which a mutant fails less often than its line <c>share:</c> demands; null if there is none.</summary>
    public TestResult? TooRare => Tests.FirstOrDefault(test => test.Failed < FailuresMin.GetValueOrDefault(test.Name));

    /// <summary>The scenarios that detected the bug, the one with the highest rate of failures first.</summary>
    public IReadOnlyList<TestResult> Killers =>
    [
        .. Tests.Where(test => test.Verdict == TestVerdict.Failed && !test.IsLeftOut && !ReferenceFailures.ContainsKey(test.Name))
            .OrderByDescending(test => (double)test.Failed / test.Trials),
    ];

    /// <summary>The time that the best scenario needs to detect the mutant with a probability of 99 %, at the measured rate and speed; null
    /// if no scenario detected it.</summary>
    public TimeSpan? TimeToDeath
    {
        get
        {
            if (Killers is not [var best, ..]) return null;
            var timeOfTrial = Times[Tests.ToList().IndexOf(best)] / best.Trials;
            double rate = Math.Min((double)best.Failed / best.Trials, 0.99);
            // All of n trials pass with the probability (1 - rate)^n, which must fall to 0.01.
            return timeOfTrial * Math.Ceiling(Math.Log(0.01) / Math.Log(1 - rate));
        }
    }

    /// <summary>The kinds of its failures, the most frequent first.</summary>
    public IReadOnlyList<string> Kinds =>
    [
        .. Tests.Where(test => !test.IsLeftOut).SelectMany(test => test.Failures)
            .CountBy(failure => failure.Kind)
            .OrderByDescending(kind => kind.Value)
            .Select(kind => kind.Key),
    ];

    /// <summary>Whether it failed with one of the kinds after <c>expect:</c> in its file, or the file names none.</summary>
    public bool FailsInExpectedKind => Mutant.Expect.Count == 0 || Kinds.Any(Mutant.Expect.Contains);

    /// <summary>The scenarios that give points to a vacuous solution, or to a stub that must lose them.</summary>
    public IReadOnlyList<TestResult> Unearned => [.. Tests.Where(test => MustLose(test) && test.Verdict == TestVerdict.Passed)];

    /// <summary>The scenarios in which right code didn't pass a trial. It may lack optional parts.</summary>
    public IReadOnlyList<TestResult> Unfair => [.. Tests.Where(test => MustPass(test) && test.Passed < test.Trials && !test.IsLeftOut)];

    /// <summary>The scenarios that judge a variant, a vacuous solution or a stub wrongly.</summary>
    public IReadOnlyList<TestResult> Misjudged => [.. Unearned, .. Unfair];

    /// <summary>Whether a stub works apart from the feature that it omits; null for other solutions.</summary>
    public StubProof? Proof => Demands is null ? null : StubProof.Of(Demands, Tests);

    /// <summary>Whether a variant, a vacuous solution or a stub has the results that it should have.</summary>
    public bool IsJudgedRight => Misjudged.Count == 0 && Proof?.Defect is null;

    /// <summary>Whether a scenario is among a mutant's <see cref="Killers"/>.</summary>
    public bool IsKilledBy(Scenario scenario) => Killers.Any(test => test.Name == scenario.Name);

    private bool MustLose(TestResult test) => Mutant.IsVacuous || Demands?.MustLose.Contains(test.Name) == true;

    private bool MustPass(TestResult test)
    {
        if (Mutant.IsVacuous) return false;
        bool isVariant = Demands is null;
        return isVariant || Demands!.MustPass.Contains(test.Name);
    }
}
