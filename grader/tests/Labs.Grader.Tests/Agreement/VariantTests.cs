using Labs.Grader.Authoring;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that each suite accepts other correct solutions, and gives no points to vacuous ones and to stubs.</summary>
/// <remarks>This is <c>labs mutants LAB --variants --trials 1</c> without workers, because this process has run the suites already.
/// Variants and stubs take turns at the staged scenarios. <c>.ci/long</c> runs that command in full, with the trials of a grade.</remarks>
[Category("Thorough")]
public sealed class VariantTests
{
    private const int Turns = 3;

    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void Variants_and_vacuous_solutions_break_no_rule_and_get_the_right_points(BuiltLab lab)
    {
        var compiler = new MutantCompiler(Catalog.Open(lab.Name), Catalog, hasRules: true);
        Mutant[] variants = [.. MutantBank.Open(Catalog, lab.Lab).Variants()];

        var solutions = compiler.All(variants, "solution", CancellationToken.None);

        Assert.That(solutions.SelectMany(one => one.Submission.Warnings.Select(warning => $"{one.Mutant.Name}: {warning}")), Is.Empty);
        var unexpected =
            from one in solutions
            from test in Run(PlanOf(lab, one, turn: Array.IndexOf(variants, one.Mutant) % Turns), one).Unexpected
            select $"{one.Mutant.Name}: {test.Name}: {test.Verdict} {string.Concat(test.Failures.Select(failure => failure.Reason))}";
        Assert.That(string.Join('\n', unexpected), Is.Empty);
    }

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void Each_part_has_a_stub(BuiltLab lab)
    {
        var stubbed = MutantBank.Open(Catalog, lab.Lab).Variants().Select(solution => solution.Stub?.Part).OfType<string>();

        Assert.That(stubbed.Distinct(), Is.EquivalentTo(lab.Lab.Parts.Select(part => part.Name)));
    }

    [Test]
    public void A_worker_with_two_tasks_may_lose_both_twice_after_one_crash()
    {
        var lab = BuiltLab.All.Single(lab => lab.Name == "map-reduce");
        var variant = MutantBank.Open(Catalog, lab.Lab).CorrectVariants().Single(one => one.Name == "two-tasks-at-once");
        var solution = new MutantCompiler(Catalog.Open(lab.Name), Catalog, hasRules: true)
            .All([variant], "solution", CancellationToken.None).Single();
        // The worker comes back so late that the ten seconds of its tasks end while it runs them again.
        var plan = PlanFile.Read("""
            format: labs-plan/1
            lab: map-reduce
            scenario: Search_in_crashes
            servers: 3
            seed: 0x929e4225a4e4e4f7

            1. the job keeps all workers busy for a minute
            2. let the job run for 8.197 s
                3. after the 9th rename of worker/1: crash worker/1 forever
            """);

        var report = new TrialExecutor(solution.Submission.Job).Answer(TrialOrder.For(lab.Suite.Find(plan.Scenario)!, plan.Attempt));

        Assert.That((report.Result!.Run.Failure, report.Result.Run.Inconclusive), Is.EqualTo(((Failure?)null, (string?)null)));
    }

    private static MutantPlan PlanOf(BuiltLab lab, CompiledMutant solution, int turn)
    {
        if (solution.Demands is { } stub)
        {
            // A stub runs a scenario only until it has lost it, which may take a few trials.
            return new MutantPlan(ScenariosOfStub(lab, stub, turn), Seeds.OfLab(lab.Name), Trials: null, StopsAtDeath: false, Best: null);
        }

        var scenarios = lab.Suite.Scenarios.Where(
            (scenario, index) => index % Turns == turn || scenario.IsSearch || solution.Mutant.IsVacuous);
        return new MutantPlan([.. scenarios], Seeds.OfLab(lab.Name), Trials: 1, StopsAtDeath: false, Best: null);
    }

    private static List<Scenario> ScenariosOfStub(BuiltLab lab, StubDemands stub, int turn)
    {
        var lost = lab.Suite.Scenarios.Where(scenario => stub.MustLose.Contains(scenario.Name)).ToList();
        // A search may need hundreds of trials to find what a stub lacks.
        var staged = lost.FindAll(scenario => !scenario.IsSearch);
        return staged.Count == 0 ? lost : [.. staged.Where((_, index) => index % Turns == turn % staged.Count)];
    }

    private static MutantResult Run(MutantPlan plan, CompiledMutant solution)
    {
        var executor = new TrialExecutor(solution.Submission.Job);
        return new MutantTrials(plan, solution, shares: 1).Run(share: 0, (_, order) => ResultOf(executor.Answer(order)), () => { })!;

        static TrialResult ResultOf(TrialReport report) => report.Result ?? throw new AssertionException($"{report}");
    }
}
