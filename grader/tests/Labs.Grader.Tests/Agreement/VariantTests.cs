using Labs.Grader.Authoring;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that each suite accepts other correct solutions, and gives no points to vacuous ones.</summary>
/// <remarks>This is <c>labs mutants LAB --variants --trials 1</c> without workers, because this process has run the suites already.
/// <c>.ci/long</c> runs that command with the trials of a grade.</remarks>
[Category("Thorough")]
public sealed class VariantTests
{
    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    [TestCaseSource(typeof(BuiltLab), nameof(BuiltLab.All))]
    public void Variants_and_vacuous_solutions_break_no_rule_and_get_the_right_points(BuiltLab lab)
    {
        var plan = new MutantPlan(lab.Suite.Scenarios, Seeds.OfLab(lab.Name), Trials: 1, StopsAtDeath: false, Best: null);
        var compiler = new MutantCompiler(Catalog.Open(lab.Name), Catalog, hasRules: true);

        var solutions = compiler.All(MutantBank.Open(Catalog, lab.Lab).Variants(), "solution", CancellationToken.None);

        Assert.That(solutions.SelectMany(one => one.Submission.Warnings.Select(warning => $"{one.Mutant.Name}: {warning}")), Is.Empty);
        var unexpected =
            from one in solutions
            from test in Run(plan, one).Unexpected
            select $"{one.Mutant.Name}: {test.Name}: {test.Verdict} {string.Concat(test.Failures.Select(failure => failure.Reason))}";
        Assert.That(string.Join('\n', unexpected), Is.Empty);
    }

    private static MutantResult Run(MutantPlan plan, CompiledMutant solution)
    {
        var executor = new TrialExecutor(solution.Submission.Job);
        return new MutantTrials(plan, solution, shares: 1).Run(share: 0, (_, order) => ResultOf(executor.Answer(order)), () => { })!;

        static TrialResult ResultOf(TrialReport report) => report.Result ?? throw new AssertionException($"{report}");
    }
}
