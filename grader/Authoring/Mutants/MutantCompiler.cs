using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Compiles the solutions that test a lab's suite, such as mutants (the reference solution with a deliberate bug), so that trials
/// can run on them.</summary>
/// <remarks>These solutions are the instructors' own code. So unlike submissions, they need no sandboxed compiler, and are compiled in
/// parallel in this process. A lab may build on earlier labs, as a key-value service builds on Raft. The constructor compiles the reference
/// solutions of those labs once, and all mutants run on top of them.</remarks>
/// <param name="checksBans">Whether to refuse code that is forbidden to students, such as threads or the real clock.</param>
/// <param name="models">The earlier labs for which the suite's own stand-in (its <i>model</i> of that lab) replaces the reference solution;
/// null for none.</param>
internal sealed class MutantCompiler(BuiltSuite suite, LabCatalog catalog, bool checksBans, IReadOnlyList<string>? models = null)
{
    private readonly IReadOnlyList<CompiledSubmission> _earlierLabs = LoadedSubmission.CompileBelow(suite, catalog, models);

    /// <summary>Compiles mutants that must all compile.</summary>
    /// <param name="kind">The noun for a mutant in an error message, such as "mutant" or "solution".</param>
    /// <exception cref="InputException">A mutant does not compile, uses forbidden code, or has a header that doesn't fit the
    /// suite.</exception>
    public CompiledMutant[] CompileAll(IReadOnlyList<Mutant> mutants, string kind, CancellationToken cancel) =>
        [.. TryCompile(mutants, cancel)
            .Select(outcome => outcome.Compiled ?? throw new InputException($"{kind} {outcome.Name}: {outcome.Error}"))];

    /// <summary>Compiles mutants, and silently leaves out those that don't compile, as is normal for generated mutants.</summary>
    public CompiledMutant[] CompileValid(IReadOnlyList<Mutant> mutants, CancellationToken cancel) =>
        [.. TryCompile(mutants, cancel).Select(outcome => outcome.Compiled).OfType<CompiledMutant>()];

    /// <summary>Compiles a mutant and loads it, so that scenarios can run on it in this process instead of in a worker process.</summary>
    /// <exception cref="InputException">The mutant does not compile, or uses forbidden code.</exception>
    public Subject Load(Mutant mutant) => Subject.Load(Compile(mutant).Job.Images).WithModels(models ?? []);

    /// <summary>Compiles the unchanged reference solution, into the form in which a worker process loads code.</summary>
    /// <exception cref="InputException">The reference does not compile.</exception>
    public WorkerJob CompileReference(MutantBank bank) =>
        Compile(new Mutant("the reference", Title: "", Rule: "", Expect: [], bank.Reference)).Job;

    private LoadedSubmission Compile(Mutant mutant) =>
        LoadedSubmission.Compile(suite, mutant.Name, mutant.Files, _earlierLabs, checksBans, models);

    private (string Name, CompiledMutant? Compiled, string Error)[] TryCompile(
        IReadOnlyList<Mutant> mutants, CancellationToken cancel) =>
        [.. mutants.AsParallel().AsOrdered().WithCancellation(cancel).Select(TryCompile)];

    // Compiled is null if the mutant is refused, and Error then says why.
    private (string Name, CompiledMutant? Compiled, string Error) TryCompile(Mutant mutant)
    {
        try
        {
            // DemandsIn and FindNamedScenario check the mutant's header against the suite. Like Compile, they refuse a mutant by throwing.
            var demands = mutant.Stub?.DemandsIn(suite.Suite);
            var shownIn = FindNamedScenario(mutant);
            return (mutant.Name, new CompiledMutant(mutant, Compile(mutant), shownIn) { Demands = demands }, "");
        }
        catch (InputException error)
        {
            return (mutant.Name, null, error.Message);
        }
    }

    // Finds the scenario that the mutant's header names, in one of two lines:
    // - "share: 4% of NAME" demands a minimum failure rate, and takes precedence. An unknown name is an error, because the rate would go
    //   unchecked.
    // - "shows: NAME" only says which scenario is known to catch the bug. An unknown name gives null.
    private Scenario? FindNamedScenario(Mutant mutant)
    {
        if (mutant.Share is not { Scenario: var name })
            return mutant.ShownIn is null ? null : suite.Suite.Find(mutant.ShownIn);

        var found = suite.Suite.Find(name);
        // If the course has dropped parts of the lab, the name may be right, and belong to a scenario of a dropped part.
        if (found is not null || suite.Suite.DroppedParts.Count > 0)
            return found;

        string hint = DidYouMean.Hint(name, suite.Suite.Scenarios.Select(scenario => scenario.Name));
        throw new InputException($"'share:' names no scenario; {hint}");
    }
}

/// <summary>A mutant that is ready to run.</summary>
/// <param name="ShownIn">A scenario that shows the bug; null if none is known. If the mutant has a minimum failure rate, this is the
/// scenario to which the rate applies.</param>
internal sealed record CompiledMutant(Mutant Mutant, LoadedSubmission Submission, Scenario? ShownIn)
{
    /// <summary>For a stub (a solution that omits a feature), the scenarios that it must fail and pass; null for other solutions.</summary>
    public StubDemands? Demands { get; init; }
}
