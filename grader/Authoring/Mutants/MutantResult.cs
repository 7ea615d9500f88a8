using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The result of running a lab's suite on a mutant: the reference solution with a deliberate bug, which the suite must
/// detect.</summary>
/// <remarks>A scenario that the mutant fails <i>kills</i> it, and a mutant with at least one such scenario is <i>dead</i>. The record also
/// holds the results of the other solutions that test a suite, such as correct variants. <see cref="VariantVerdict"/> judges
/// those.</remarks>
/// <param name="Tests">The result of each scenario, as in a grade: its verdict, the counts of its trials, and its first few
/// failures.</param>
/// <param name="Times">The total wall-clock time of each scenario's trials, in the same order as <paramref name="Tests"/>.</param>
internal sealed record MutantResult(Mutant Mutant, IReadOnlyList<TestResult> Tests, IReadOnlyList<TimeSpan> Times)
{
    /// <summary>The trials that the reference solution fails as well, by scenario name.</summary>
    /// <remarks>For each scenario that the mutant fails, the first failed trial is repeated on the reference. A failure there shows a bug
    /// in the reference or in the suite, and says nothing about the mutant.</remarks>
    public IReadOnlyDictionary<string, TrialResult> ReferenceFailures { get; init; } = new Dictionary<string, TrialResult>();

    /// <summary>The counts of each scenario's trial outcomes, by scenario name.</summary>
    /// <remarks>These also tell whether a failure proves a bug, or is of a kind that a grading forgives in a few trials.</remarks>
    public IReadOnlyDictionary<string, TrialTally> Tallies { get; init; } = new Dictionary<string, TrialTally>();

    /// <summary>The trials in which the suite's own code threw an exception.</summary>
    /// <remarks>Such a trial costs the scenario's points, but wouldn't tell a student which rule was broken. So it doesn't kill the
    /// mutant.</remarks>
    public IReadOnlyList<(string Scenario, TrialResult Trial)> SuiteExceptions { get; init; } = [];

    /// <summary>For a stub (a solution that omits a feature), the scenarios that it must fail and pass; null for other solutions.</summary>
    public StubDemands? Demands { get; init; }

    /// <summary>How many trials must fail to reach the minimum rate in the mutant's <c>share:</c> line, by scenario name; 0 for a scenario
    /// without a minimum.</summary>
    public IReadOnlyDictionary<string, int> FailuresMin { get; init; } = new Dictionary<string, int>();

    /// <summary>The scenarios that detected the bug, sorted by failure rate, highest first.</summary>
    /// <remarks>Two kinds of failed scenario don't count: an optional one whose code the solution doesn't implement
    /// (<see cref="TestResult.IsUnwrittenOptional"/>), and one that is in <see cref="ReferenceFailures"/>.</remarks>
    public IReadOnlyList<TestResult> Killers =>
    [
        .. Tests.Where(test => test.Verdict == TestVerdict.Failed && !test.IsUnwrittenOptional && !ReferenceFailures.ContainsKey(test.Name))
            .OrderByDescending(test => (double)test.Failed / test.Trials),
    ];

    public bool IsDead => Killers.Count > 0;

    /// <summary>The scenario that has fewer failures than <see cref="FailuresMin"/> demands; null if there is none.</summary>
    public TestResult? TooRare => Tests.FirstOrDefault(test => test.Failed < FailuresMin.GetValueOrDefault(test.Name));

    /// <summary>The kinds of the mutant's failures, such as <c>safety</c>, the most frequent first.</summary>
    /// <remarks>Only the first few trials that didn't pass are counted for each scenario. A trial without a verdict has the kind
    /// <c>inconclusive</c>.</remarks>
    public IReadOnlyList<string> Kinds =>
    [
        .. Tests.Where(test => !test.IsUnwrittenOptional).SelectMany(test => test.Failures)
            .CountBy(failure => failure.Kind)
            .OrderByDescending(kind => kind.Value)
            .Select(kind => kind.Key),
    ];

    public bool IsKilledBy(Scenario scenario) => Killers.Any(test => test.Name == scenario.Name);
}
