using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The result of running a suite on a mutant, or on another solution of the bank.</summary>
/// <remarks>A mutant must fail at least one scenario, which then <i>kills</i> it.
/// <see cref="VariantVerdict"/> judges the other solutions.</remarks>
/// <param name="Tests">The results of the scenarios, as in a grade.</param>
/// <param name="Times">The wall-clock time of each scenario, on one processor.</param>
internal sealed record MutantResult(Mutant Mutant, IReadOnlyList<TestResult> Tests, IReadOnlyList<TimeSpan> Times)
{
    /// <summary>The scenarios in which the reference fails the same trial, with the reference's result.</summary>
    public IReadOnlyDictionary<string, TrialResult> ReferenceFailures { get; init; } = new Dictionary<string, TrialResult>();

    /// <summary>The trials of each scenario, by its name.</summary>
    public IReadOnlyDictionary<string, TrialTally> Tallies { get; init; } = new Dictionary<string, TrialTally>();

    /// <summary>The trials in which the suite has thrown an exception. They cost the points, but tell a student no rule.</summary>
    public IReadOnlyList<(string Scenario, TrialResult Trial)> SuiteExceptions { get; init; } = [];

    /// <summary>What the suite must do with a stub; null for other solutions.</summary>
    public StubDemands? Demands { get; init; }

    /// <summary>The number of trials that must fail to reach the mutant's minimum failure rate, by the scenario's name.</summary>
    public IReadOnlyDictionary<string, int> FailuresMin { get; init; } = new Dictionary<string, int>();

    /// <summary>The scenarios that detected the bug, the one with the highest rate of failures first.</summary>
    /// <remarks>A scenario doesn't count if it fails because an optional part is missing, or if the reference fails it, too.</remarks>
    public IReadOnlyList<TestResult> Killers =>
    [
        .. Tests.Where(test => test.Verdict == TestVerdict.Failed && !test.IsLeftOut && !ReferenceFailures.ContainsKey(test.Name))
            .OrderByDescending(test => (double)test.Failed / test.Trials),
    ];

    public bool IsDead => Killers.Count > 0;

    /// <summary>The scenario in which a mutant fails less often than its line <c>share:</c> demands; null if there is none.</summary>
    public TestResult? TooRare => Tests.FirstOrDefault(test => test.Failed < FailuresMin.GetValueOrDefault(test.Name));

    /// <summary>The kinds of its failures, the most frequent first.</summary>
    public IReadOnlyList<string> Kinds =>
    [
        .. Tests.Where(test => !test.IsLeftOut).SelectMany(test => test.Failures)
            .CountBy(failure => failure.Kind)
            .OrderByDescending(kind => kind.Value)
            .Select(kind => kind.Key),
    ];

    public bool IsKilledBy(Scenario scenario) => Killers.Any(test => test.Name == scenario.Name);
}
