using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The result of mutation testing: which scenarios detect (<i>kill</i>) which mutants (solutions with a deliberate bug), and how
/// reliably.</summary>
/// <remarks>
/// <para>A scenario may catch a bug in only a few of its trials, so a single kill doesn't show that a grading with other seeds would catch
/// the bug, too. The estimates here treat trials as independent, and use the binomial distribution.</para>
/// <para>A mutant's result has a <see cref="TestResult"/> for each scenario, with the numbers of trials that ran and failed. Its
/// <see cref="MutantResult.Killers"/> are the results of the scenarios that killed it, sorted by failure rate, highest first. So
/// <c>Killers[0]</c> belongs to the mutant's <i>best</i> scenario.</para>
/// </remarks>
/// <param name="Results">The result of each mutant, in the order in which the mutants were given.</param>
internal sealed record KillMatrix(IReadOnlyList<Scenario> Scenarios, IReadOnlyList<MutantResult> Results)
{
    // The cap on TrialsNeeded, for a mutant that fails so rarely that no practical number of trials kills it reliably.
    private const int TrialsMax = 10_000;

    /// <summary>The mutants that no scenario detected.</summary>
    public IReadOnlyList<MutantResult> Survivors => [.. Results.Where(result => !result.IsDead)];

    /// <summary>The scenarios that detected no mutant.</summary>
    public IReadOnlyList<Scenario> IdleScenarios => [.. Scenarios.Where(scenario => !Results.Any(result => result.IsKilledBy(scenario)))];

    /// <summary>Estimates the probability that a grading with the usual number of trials takes points from a mutant.</summary>
    /// <remarks>The mutant escapes only if it passes every scenario. The estimate is cautious: it uses the lower 95 % confidence bounds of
    /// the measured failure rates, and ignores the scenarios that the reference solution fails, too.</remarks>
    public double ChanceOfDeath(MutantResult result) =>
        1 - result.Tests.ExceptBy(result.ReferenceFailures.Keys, test => test.Name)
            .Aggregate(1.0, (chance, test) => chance * ChanceOfPassing(result, test));

    /// <summary>Estimates how many trials a scenario needs in order to reliably kill the mutants for which it is the best
    /// scenario.</summary>
    /// <remarks>With this number, the scenario kills each of these mutants with a probability of 0.999, based on the lower 95 % confidence
    /// bound of the measured failure rate. The result is at least <see cref="MutantPlan.FirstTrials"/>. An author should treat it as a
    /// minimum for the scenario's trials in <c>lab.json</c>, because further trials find the bugs for which there is no mutant.</remarks>
    public int TrialsNeeded(Scenario scenario) => Results
        .Where(result => result.Killers is [var best, ..] && best.Name == scenario.Name)
        .Select(result => TrialsToKill(scenario, result))
        .Append(MutantPlan.FirstTrials)
        .Max();

    /// <summary>Estimates how long a mutant's best scenario must run until a trial has failed with a probability of 99 %.</summary>
    /// <remarks>The mutant must have been killed. Unlike the other estimates, this one uses the measured failure rate itself.</remarks>
    public static TimeSpan TimeToDeath(MutantResult result)
    {
        var best = result.Killers[0];
        // Times has the total time of each scenario's trials, in the order of Tests.
        var timeOfTrial = result.Times[result.Tests.ToList().IndexOf(best)] / best.Trials;
        // Without the cap, a rate of 1 would lead to log(0) below, and so to zero trials.
        double rate = Math.Min((double)best.Failed / best.Trials, 0.99);
        // All of n trials pass with the probability (1 - rate)^n, which must fall to 0.01.
        return timeOfTrial * Math.Ceiling(Math.Log(0.01) / Math.Log(1 - rate));
    }

    private static int TrialsToKill(Scenario scenario, MutantResult result)
    {
        var test = result.Killers[0];
        double rate = FailureRate.LowerBound(test.Failed, test.Trials);
        int trials = 1;
        // The mutant escapes if no more trials fail than a grading forgives. Add trials until that chance is at most 1 - 0.999.
        while (trials < TrialsMax && FailureRate.ChanceOfAtMost(ToleratedFailures(scenario, result, trials), trials, rate) > 0.001)
            trials++;
        return trials;
    }

    // Returns how many failed trials a grading forgives. Even correct code is sometimes too slow or sends too many messages, so a scenario
    // may forgive a small share of such failures. It forgives none if the mutant's tally of outcomes has any other kind of failure.
    private static int ToleratedFailures(Scenario scenario, MutantResult result, int trials) =>
        (int)VerdictRule.OfGrade(scenario).FailuresMax(result.Tallies[scenario.Name], trials);

    // Returns the chance that the mutant passes the scenario in a grading. A grading runs scenario.Trials trials, whereas the failure rate
    // was measured on test.Trials trials.
    private double ChanceOfPassing(MutantResult result, TestResult test)
    {
        if (test.Failed == 0) return 1;
        var scenario = Scenarios.Single(scenario => scenario.Name == test.Name);
        int tolerated = ToleratedFailures(scenario, result, scenario.Trials);
        return FailureRate.ChanceOfAtMost(tolerated, scenario.Trials, FailureRate.LowerBound(test.Failed, test.Trials));
    }
}
