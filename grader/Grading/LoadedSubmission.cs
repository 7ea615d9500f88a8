using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Grading;

/// <summary>A submission that was read and compiled for one lab.</summary>
/// <param name="Name">The name of its folder.</param>
/// <param name="Files">The number of its files.</param>
internal sealed record LoadedSubmission(string Name, int Files, string SourceHash, WorkerJob Job, SuggestedCommands Replay)
{
    /// <summary>The folder to which its files' paths are relative; null if the files are in an archive.</summary>
    public string? Root { get; init; }

    /// <summary>Rewrites the paths of its files in a text, so that they can be opened from the terminal.</summary>
    public Func<string, string> FromHere { get; init; } = SourcePaths.InRepository;

    /// <summary>The lines of its files, for reports.</summary>
    public SourceLines Sources { get; init; } = new([]);

    /// <summary>The warnings of the compiler and the analyzers, which change no result.</summary>
    public IReadOnlyList<SourceProblem> Warnings { get; init; } = [];

    /// <summary>Explanations of how the submission was read, if it was ambiguous.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The other hashes that a release before 1.2.0 may have stored for the same files.</summary>
    public IReadOnlyList<string> FormerHashes { get; init; } = [];

    /// <summary>The sandbox of the compiler.</summary>
    /// <remarks>If the grader compiled trusted sources in its own process, all features are set, so that only the workers' sandbox
    /// counts.</remarks>
    public SandboxFeatures CompilerSandbox { get; init; } = ~SandboxFeatures.None;

    /// <summary>Reads and compiles a submission, and refuses it if it breaks a rule.</summary>
    /// <param name="isSimulated">Whether to compile it for the simulation or for real processes.</param>
    /// <exception cref="InputException">The submission is missing, does not compile, or breaks a rule.</exception>
    public static LoadedSubmission Load(BuiltSuite suite, SubmissionChoice choice, CancellationToken cancel, bool isSimulated = true)
    {
        using var compiler = CompilerClient.For(choice);
        return ForTerminal(suite, choice, () => Load(compiler, suite, choice, cancel, isSimulated));
    }

    /// <summary>Reads and compiles a submission with a shared compiler, and refuses it if it breaks a rule.</summary>
    /// <remarks>The paths in a refusal are those of a student's repository, as a result needs them.</remarks>
    /// <inheritdoc cref="Load(BuiltSuite, SubmissionChoice, CancellationToken, bool)"/>
    public static LoadedSubmission Load(
        CompilerClient compiler, BuiltSuite suite, SubmissionChoice choice, CancellationToken cancel, bool isSimulated = true)
    {
        try
        {
            var (submission, violations) = Check(compiler, suite, choice, cancel, isSimulated);
            return violations.Count == 0 ? submission : throw BrokenRules.Refusal(violations);
        }
        catch (InputException error)
        {
            throw new InputException(SourcePaths.InRepository(error.Message));
        }
    }

    /// <summary>Reads and compiles a submission, and lists the rules that it breaks.</summary>
    /// <remarks>If there are any, it must not run.</remarks>
    /// <inheritdoc cref="Load(BuiltSuite, SubmissionChoice, CancellationToken, bool)"/>
    /// <exception cref="InputException">The submission is missing or does not compile.</exception>
    public static (LoadedSubmission Submission, IReadOnlyList<SourceProblem> Violations) Check(
        BuiltSuite suite, SubmissionChoice choice, CancellationToken cancel)
    {
        using var compiler = CompilerClient.For(choice);
        return ForTerminal(suite, choice, () => Check(compiler, suite, choice, cancel));
    }

    /// <summary>Loads a submission. If it is refused, the paths in the message begin at the working directory.</summary>
    public static T ForTerminal<T>(BuiltSuite suite, SubmissionChoice choice, Func<T> load)
    {
        try
        {
            return load();
        }
        catch (InputException error)
        {
            throw new InputException(SourcePaths.Of(choice, suite.Suite.Lab).InTerminal(error.Message));
        }
    }

    /// <summary>Compiles an instructor's sources, with the reference solutions of lower labs.</summary>
    /// <param name="below">The compiled reference solutions of the labs that it builds on.</param>
    /// <param name="checksBans">Whether the rules for students apply.</param>
    /// <param name="models">The lower labs that the suite's models replace.</param>
    /// <exception cref="InputException">It does not compile, or it breaks a rule.</exception>
    public static LoadedSubmission Compile(
        BuiltSuite suite,
        string name,
        IReadOnlyList<SourceFile> files,
        IReadOnlyList<CompiledSubmission> below,
        bool checksBans = false,
        IReadOnlyList<string>? models = null)
    {
        var compiled = RoslynCompiler.CompileLab(suite.Suite.Lab, files, suite.Files.Contracts);
        var findings = checksBans ? Verifier.Check(compiled, CancellationToken.None) : new Findings([], []);
        if (findings.Violations.Count > 0) throw BrokenRules.Refusal(findings.Violations);
        var references = below.Select(one => one.Image with { IsReference = true });
        var job = new WorkerJob(suite.Files, [compiled.Image, .. references]) { Models = models ?? [] };
        var replay = new SuggestedCommands(suite.Suite.Lab.Name, name, []) { Plans = suite.Plans };
        if (models is [_, ..]) replay = replay.WithModels(suite.Suite.Lab, models);
        return new LoadedSubmission(name, files.Count, Grader.SourceHash.Of(files), job, replay) { Warnings = findings.Warnings };
    }

    /// <summary>Compiles the reference solutions of the labs that a lab builds on, except those that models replace.</summary>
    public static IReadOnlyList<CompiledSubmission> CompileBelow(
        BuiltSuite suite, LabCatalog catalog, IReadOnlyList<string>? models = null) =>
    [
        .. catalog.LabsBelow(suite.Suite.Lab, except: models).Select(lab => RoslynCompiler.CompileLab(
            lab, SubmissionLocator.ReadSolution(catalog, lab).Files, suite.Files.Contracts)),
    ];

    private static (LoadedSubmission Submission, IReadOnlyList<SourceProblem> Violations) Check(
        CompilerClient compiler, BuiltSuite suite, SubmissionChoice choice, CancellationToken cancel, bool isSimulated = true)
    {
        string lab = suite.Suite.Lab.Name;
        var builder = new CompileJobBuilder(choice, lab, suite.Files.Contracts) { IsSimulated = isSimulated };
        var models = choice.ModelsOf(suite.Suite.Lab);
        var (job, root) = builder.Build();
        var checkedOne = compiler.Check(job, cancel);
        var submission = new LoadedSubmission(
            choice.Name,
            checkedOne.Files,
            checkedOne.SourceHash,
            new WorkerJob(suite.Files, checkedOne.Images) { Models = models },
            SuggestedCommands.Of(suite.Suite.Lab, choice) with { Plans = suite.Plans })
        {
            Root = root,
            FromHere = new SourcePaths(choice, root).InTerminal,
            Sources = new SourceLines([.. checkedOne.Sources.SelectMany(files => files)]),
            Warnings = checkedOne.Warnings,
            FormerHashes = checkedOne.FormerHashes,
            Notes = [.. checkedOne.Notes.Select(SourcePaths.InRepository)],
            CompilerSandbox = checkedOne.Sandbox,
        };
        return (submission, checkedOne.Violations);
    }
}
