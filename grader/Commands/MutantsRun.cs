using System.Diagnostics;
using Labs.Grader.Authoring;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Commands;

/// <summary>Does the work of <c>labs mutants</c> for one lab: tests the lab's suite by running it on solutions whose proper outcome is
/// known.</summary>
/// <remarks>
/// <para>A <i>mutant</i> is the reference solution with a deliberate bug, which some scenario must detect (<i>kill</i>). A <i>variant</i>
/// is another correct design, which must pass. <see cref="MutantsCommand"/> selects the solutions and calls one of the <c>Test</c> methods.
/// Each compiles them, runs the trials, prints a report, and returns whether the suite judged every solution as expected.</para>
/// <para>The results form a <see cref="KillMatrix"/>, which says how each solution did in each scenario. A scenario that kills no mutant is
/// called <i>idle</i>.</para>
/// </remarks>
internal sealed class MutantsRun(LabCatalog catalog, BuiltSuite suite, MutantPlan plan, MutantsReport report, CancellationToken cancel)
{
    private readonly Stopwatch _stopwatch = Stopwatch.StartNew();
    private readonly Lab _lab = suite.Suite.Lab;

    /// <summary>The earlier labs for which the suite's own fake (its <i>model</i> of that lab) replaces the reference solution.</summary>
    public required IReadOnlyList<string> Models { get; init; }

    /// <summary>The number of trials that run at the same time.</summary>
    public required int Jobs { get; init; }

    public required WorkerLimits Limits { get; init; }

    /// <summary>The file for the kill matrix; null for none.</summary>
    public required UserPath? MatrixFile { get; init; }

    private string Title => Models.Count == 0 ? _lab.Name : $"{_lab.Name} on the model of {string.Join(" and ", Models)}";

    /// <summary>Tests the mutants that the lab's author wrote, which must all compile.</summary>
    public bool TestMutants(IReadOnlyList<Mutant> mutants, MutantBank bank)
    {
        var compiler = new MutantCompiler(suite, catalog, checksBans: false, Models);
        var matrix = RunTrials(compiler.CompileAll(mutants, kind: "mutant", cancel), compiler.CompileReference(bank), noun: "mutant");
        // Only a full run shows which scenarios detect which mutants. With StopsAtDeath (--until-dead), a mutant stops at its first kill.
        if (!plan.StopsAtDeath)
        {
            report.PrintMatrix(matrix);
            report.PrintIdle(matrix);
        }

        return ConcludeMutants(matrix);
    }

    /// <summary>Tests generated mutants, and leaves out those that don't compile.</summary>
    /// <param name="listsIdleScenarios">Whether to print the scenarios that have killed no mutant. A generated mutant stops at its first
    /// kill, so such a scenario may just have had no chance.</param>
    public bool TestGenerated(IReadOnlyList<Mutant> mutants, MutantBank bank, bool listsIdleScenarios)
    {
        var compiler = new MutantCompiler(suite, catalog, checksBans: false, Models);
        var compiled = compiler.CompileValid(mutants, cancel);
        report.PrintDetail($"{mutants.Count - compiled.Length:N0} of {mutants.Count:N0} generated mutants do not compile.");
        var matrix = RunTrials(compiled, compiler.CompileReference(bank), noun: "mutant");
        if (listsIdleScenarios) report.PrintIdle(matrix);
        return ConcludeMutants(matrix);
    }

    /// <summary>Tests variants, which must pass, and incomplete solutions, which must lose points.</summary>
    /// <remarks>A <i>stub</i> skips the work of one part of the lab, and must lose the points for that work. A solution that does next to
    /// nothing must get no points. Unlike mutants, none of these may use the APIs that are banned in students' code.</remarks>
    /// <param name="allVariants">All such solutions of the lab, to warn about each part that has no stub; null if only some were
    /// selected.</param>
    public bool TestVariants(IReadOnlyList<Mutant> variants, IReadOnlyList<Mutant>? allVariants)
    {
        var compiler = new MutantCompiler(suite, catalog, checksBans: true, Models);
        var matrix = RunTrials(compiler.CompileAll(variants, kind: "solution", cancel), reference: null, noun: "solution");
        if (allVariants is not null) report.PrintPartsWithoutStub(plan.Scenarios, allVariants);
        report.PrintVariants(matrix, Title, _stopwatch.Elapsed);
        Save(matrix);
        return matrix.Results.All(result => VariantVerdict.Of(result).IsRight);
    }

    // When a mutant fails a scenario, the first failed trial is repeated on the reference solution. If that fails too, the fault is in the
    // reference or the suite, and the kill doesn't count. A null "reference" skips this check. "noun" is the output's word for a solution.
    private KillMatrix RunTrials(CompiledMutant[] compiled, WorkerJob? reference, string noun)
    {
        MutantResult[] results = [];
        var runner = new MutantRunner(_lab, plan, Jobs, Limits);
        report.PrintDetail(
            $"{Count(compiled.Length, noun)}, {Count(plan.Scenarios.Count, "scenario")}, "
            + $"{Count(plan.TrialsOfAll, "trial")} for each, base seed {Seeds.Format(plan.BaseSeed)}.");
        report.RunWithProgress(plan.TrialsOfAll * compiled.Length, RunAll);
        return new KillMatrix(plan.Scenarios, results);

        void RunAll() => results = runner.Run(compiled, reference, report.AdvanceProgress, report.ReportFinished, cancel);
    }

    private bool ConcludeMutants(KillMatrix matrix)
    {
        report.PrintSummary(matrix, Title, _stopwatch.Elapsed);
        Save(matrix);
        // IsDead: some scenario has killed the mutant. TooRare: a scenario in which fewer trials failed than the mutant's file demands.
        // ReferenceFailures: the scenarios in which the reference solution has failed as well.
        return matrix.Results.All(result => result.IsDead && result.TooRare is null && result.ReferenceFailures.Count == 0);
    }

    private void Save(KillMatrix matrix)
    {
        if (MatrixFile is not null)
            OutputFile.Write(
                MatrixFile, stream => KillMatrixFile.Write(stream, _lab.Name, plan.BaseSeed, matrix, isComplete: !plan.StopsAtDeath));
    }
}
