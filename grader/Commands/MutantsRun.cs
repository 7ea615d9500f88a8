using System.Diagnostics;
using Labs.Grader.Authoring;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Commands;

/// <summary>Compiles and runs the solutions that <see cref="MutantsCommand"/> has selected for one lab, and reports on them.</summary>
/// <remarks>Each mode has one method, which returns whether the suite has judged all solutions as expected.</remarks>
internal sealed class MutantsRun(LabCatalog catalog, BuiltSuite suite, MutantPlan plan, MutantsReport report, CancellationToken cancel)
{
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private readonly Lab _lab = suite.Suite.Lab;

    /// <summary>The lower labs that the suite's models replace.</summary>
    public required IReadOnlyList<string> Models { get; init; }

    /// <summary>The number of trials that run at the same time.</summary>
    public required int Jobs { get; init; }

    public required WorkerLimits Limits { get; init; }

    /// <summary>The file for the kill matrix; null for none.</summary>
    public required UserPath? MatrixFile { get; init; }

    private string Title => Models.Count == 0 ? _lab.Name : $"{_lab.Name} on the model of {string.Join(" and ", Models)}";

    /// <summary>Tests the lab's mutants, which must all compile.</summary>
    public bool TestMutants(IReadOnlyList<Mutant> mutants, MutantBank bank)
    {
        var compiler = new MutantCompiler(suite, catalog, checksBans: false, Models);
        var matrix = RunTrials(compiler.All(mutants, "mutant", cancel), compiler.Reference(bank), "mutant");
        // With --until-dead, a mutant stops at its first loss of points, so it is unknown what the other scenarios would detect.
        if (!plan.StopsAtDeath)
        {
            report.PrintMatrix(matrix);
            report.PrintIdle(matrix);
        }

        return ConcludeMutants(matrix);
    }

    /// <summary>Tests generated mutants, and leaves out those that don't compile.</summary>
    /// <param name="listsIdleScenarios">Whether to print the scenarios that have detected no mutant.</param>
    public bool TestGenerated(IReadOnlyList<Mutant> mutants, MutantBank bank, bool listsIdleScenarios)
    {
        var compiler = new MutantCompiler(suite, catalog, checksBans: false, Models);
        var compiled = compiler.Some(mutants, cancel);
        report.PrintDetail($"{mutants.Count - compiled.Length:N0} of {mutants.Count:N0} generated mutants do not compile.");
        var matrix = RunTrials(compiled, compiler.Reference(bank), "mutant");
        if (listsIdleScenarios) report.PrintIdle(matrix);
        return ConcludeMutants(matrix);
    }

    /// <summary>Tests variants. Unlike mutants, they must obey the compiler's rules for students' code.</summary>
    /// <param name="allVariants">All of the lab's variants, to print the parts that have no stub; null if only some were selected.</param>
    public bool TestVariants(IReadOnlyList<Mutant> variants, IReadOnlyList<Mutant>? allVariants)
    {
        var compiler = new MutantCompiler(suite, catalog, checksBans: true, Models);
        var matrix = RunTrials(compiler.All(variants, "solution", cancel), reference: null, "solution");
        if (allVariants is not null) report.PrintPartsWithoutStub(plan.Scenarios, allVariants);
        report.PrintVariants(matrix, Title, _watch.Elapsed);
        Save(matrix);
        return matrix.Results.All(result => VariantVerdict.Of(result).IsRight);
    }

    private KillMatrix RunTrials(CompiledMutant[] compiled, WorkerJob? reference, string noun)
    {
        MutantResult[] results = [];
        var runner = new MutantRunner(_lab, plan, Jobs, Limits);
        report.PrintDetail(
            $"{Count(compiled.Length, noun)}, {Count(plan.Scenarios.Count, "scenario")}, "
            + $"{Count(plan.TrialsOfAll, "trial")} for each, base seed {Seeds.Format(plan.BaseSeed)}.");
        report.Watch(plan.TrialsOfAll * compiled.Length, RunAll);
        return new KillMatrix(plan.Scenarios, results);

        void RunAll() => results = runner.Run(compiled, reference, report.Tried, report.Finished, cancel);
    }

    private bool ConcludeMutants(KillMatrix matrix)
    {
        report.PrintSummary(matrix, Title, _watch.Elapsed);
        Save(matrix);
        // Each mutant must fail a scenario (be "dead"), and often enough. The reference solution must not fail.
        return matrix.Results.All(result => result.IsDead && result.TooRare is null && result.ReferenceFailures.Count == 0);
    }

    private void Save(KillMatrix matrix)
    {
        if (MatrixFile is not null)
            OutputFile.Write(MatrixFile, stream => KillFile.Write(stream, _lab.Name, plan.BaseSeed, matrix, !plan.StopsAtDeath));
    }
}
