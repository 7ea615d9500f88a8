using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The scenarios that detected each mutant, with the probability that the next grading detects it, too.</summary>
/// <param name="Results">The result of each mutant, in the bank's order.</param>
internal sealed record KillMatrix(IReadOnlyList<Scenario> Scenarios, IReadOnlyList<MutantResult> Results)
{
    private const int TrialsMax = 10_000;

    /// <summary>The mutants that no scenario detected.</summary>
    public IReadOnlyList<MutantResult> Survivors => [.. Results.Where(result => !result.IsDead)];

    /// <summary>The scenarios that detected no mutant.</summary>
    public IReadOnlyList<Scenario> Idle => [.. Scenarios.Where(scenario => !Results.Any(result => result.IsKilledBy(scenario)))];

    /// <summary>Calculates the probability that a grading with the usual trials detects a mutant.</summary>
    /// <remarks>It is based on the lower 95 % bounds of the measured failure rates.</remarks>
    public double ChanceOfDeath(MutantResult result) =>
        1 - result.Tests.ExceptBy(result.ReferenceFailures.Keys, test => test.Name)
            .Aggregate(1.0, (chance, test) => chance * ChanceOfPoints(result, test));

    /// <summary>Calculates the fewest trials that a scenario needs for the mutants that no other scenario detects better.</summary>
    /// <remarks>With this number, it detects each of them with a probability of 0.999, based on the lower 95 % bound of the measured
    /// failure rate. The result is at least <see cref="MutantPlan.FirstTrials"/>. It is only a minimum for <c>lab.json</c>, because further
    /// trials find the bugs for which there is no mutant.</remarks>
    public int TrialsNeeded(Scenario scenario) => Results
        .Where(result => result.Killers is [var best, ..] && best.Name == scenario.Name)
        .Select(result => TrialsFor(scenario, result))
        .Append(MutantPlan.FirstTrials)
        .Max();

    /// <summary>Calculates the time that the best scenario needs to detect a dead mutant with a probability of 99 %.</summary>
    public static TimeSpan TimeToDeath(MutantResult result)
    {
        var best = result.Killers[0];
        var timeOfTrial = result.Times[result.Tests.ToList().IndexOf(best)] / best.Trials;
        double rate = Math.Min((double)best.Failed / best.Trials, 0.99);
        // All of n trials pass with the probability (1 - rate)^n, which must fall to 0.01.
        return timeOfTrial * Math.Ceiling(Math.Log(0.01) / Math.Log(1 - rate));
    }

    private static int TrialsFor(Scenario scenario, MutantResult result)
    {
        var test = result.Killers[0];
        double rate = FailureRate.LowerBound(test.Failed, test.Trials);
        int trials = 1;
        while (trials < TrialsMax && FailureRate.ChanceOfAtMost(Tolerated(scenario, result, trials), trials, rate) > 0.001) trials++;
        return trials;
    }

    private static int Tolerated(Scenario scenario, MutantResult result, int trials) =>
        (int)VerdictRule.OfGrade(scenario).FailuresMax(result.Tallies[scenario.Name], trials);

    private double ChanceOfPoints(MutantResult result, TestResult test)
    {
        if (test.Failed == 0) return 1;
        var scenario = Scenarios.Single(scenario => scenario.Name == test.Name);
        int tolerated = Tolerated(scenario, result, scenario.Trials);
        return FailureRate.ChanceOfAtMost(tolerated, scenario.Trials, FailureRate.LowerBound(test.Failed, test.Trials));
    }
}
