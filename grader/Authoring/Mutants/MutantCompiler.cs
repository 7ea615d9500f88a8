using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Compiles the mutants of a lab in parallel, in this process.</summary>
/// <remarks>Mutants are the instructors' own code, so they need no sandboxed compiler.</remarks>
/// <param name="checksBans">Whether to refuse the code that is forbidden to students.</param>
/// <param name="models">The lower labs that the suite's models replace.</param>
internal sealed class MutantCompiler(BuiltSuite suite, LabCatalog catalog, bool checksBans, IReadOnlyList<string>? models = null)
{
    private readonly IReadOnlyList<CompiledSubmission> _below = LoadedSubmission.CompileBelow(suite, catalog, models);

    /// <summary>Compiles mutants that must all compile.</summary>
    /// <param name="kind">The word for one of them in a message.</param>
    /// <exception cref="InputException">One does not compile, or breaks a rule.</exception>
    public CompiledMutant[] All(IReadOnlyList<Mutant> mutants, string kind, CancellationToken cancel) =>
        [.. Try(mutants, cancel).Select(one => one.Compiled ?? throw new InputException($"{kind} {one.Name}: {one.Error}"))];

    /// <summary>Compiles mutants, and leaves out those that don't compile.</summary>
    public CompiledMutant[] Some(IReadOnlyList<Mutant> mutants, CancellationToken cancel) =>
        [.. Try(mutants, cancel).Select(one => one.Compiled).OfType<CompiledMutant>()];

    /// <summary>Compiles a mutant, and loads it into this process.</summary>
    /// <exception cref="InputException">It does not compile, or breaks a rule.</exception>
    public Subject Load(Mutant mutant) => Subject.Load(Compile(mutant).Job.Images).WithModels(models ?? []);

    /// <summary>Compiles the unchanged reference solution in the same way.</summary>
    /// <exception cref="InputException">It does not compile.</exception>
    public WorkerJob Reference(MutantBank bank) => Compile(new Mutant("the reference", "", "", [], bank.Reference)).Job;

    private LoadedSubmission Compile(Mutant mutant) =>
        LoadedSubmission.Compile(suite, mutant.Name, mutant.Files, _below, checksBans, models);

    private (string Name, CompiledMutant? Compiled, string Error)[] Try(IReadOnlyList<Mutant> mutants, CancellationToken cancel) =>
        [.. mutants.AsParallel().AsOrdered().WithCancellation(cancel).Select(Try)];

    private (string Name, CompiledMutant? Compiled, string Error) Try(Mutant mutant)
    {
        try
        {
            var demands = mutant.Stub?.DemandsIn(suite.Suite);
            var shownIn = ShownIn(mutant);
            return (mutant.Name, new CompiledMutant(mutant, Compile(mutant), shownIn) { Demands = demands }, "");
        }
        catch (InputException error)
        {
            return (mutant.Name, null, error.Message);
        }
    }

    private Scenario? ShownIn(Mutant mutant)
    {
        if (mutant.Share is not { Scenario: var name })
            return mutant.ShownIn is null ? null : suite.Suite.Find(mutant.ShownIn);

        var found = suite.Suite.Find(name);
        // A course may have dropped the scenario with its part.
        if (found is not null || suite.Suite.DroppedParts.Count > 0)
            return found;

        string hint = Nearest.Hint(name, suite.Suite.Scenarios.Select(scenario => scenario.Name));
        throw new InputException($"'share:' names no scenario; {hint}");
    }
}

/// <summary>A mutant that is ready to run.</summary>
/// <param name="ShownIn">A scenario that shows the bug; null if none is known. If the mutant has a minimum failure rate, this is the
/// scenario to which the rate applies.</param>
internal sealed record CompiledMutant(Mutant Mutant, LoadedSubmission Submission, Scenario? ShownIn)
{
    /// <summary>What the suite must do with a stub; null for other solutions.</summary>
    public StubDemands? Demands { get; init; }
}
