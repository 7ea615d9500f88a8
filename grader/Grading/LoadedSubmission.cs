using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Grading;

/// <summary>A submission that has been compiled for one lab, with all that is needed to run its trials and to report on them.</summary>
/// <remarks>
/// <para><c>Load</c> is the usual way to get one. It compiles untrusted sources in a separate process, and refuses code that breaks a rule,
/// such as by using a banned API. <c>Check</c> returns the violations instead. <see cref="Compile"/> works in the grader's own process,
/// without a sandbox, so it is only for trusted sources.</para>
/// <para>A lab may build on earlier labs, which are said to be <i>below</i> it. For each of those, a trial runs the student's own solution,
/// the instructor's <i>reference</i> solution, or a <i>model</i>, which is a test double that comes with the lab's tests.</para>
/// <para>Messages have source paths in one of two forms. Results and report files use the path in a student's repository, such as
/// <c>labs/raft/src/Raft.cs</c>, which is the same on every machine. The terminal gets a path from the working directory.</para>
/// </remarks>
/// <param name="Name">The name of the submission's folder or archive.</param>
/// <param name="Job">The compiled code and the lab's suite, which a worker process loads to run trials.</param>
/// <param name="Commands">Writes the command lines that reports suggest, such as the one that replays a failed trial.</param>
internal sealed record LoadedSubmission(string Name, int FileCount, string SourceHash, WorkerJob Job, SuggestedCommands Commands)
{
    /// <summary>The folder to which its files' paths are relative; null if the files are in an archive.</summary>
    public string? Root { get; init; }

    /// <summary>Rewrites the paths of its files in a text, so that they can be opened from the terminal.</summary>
    public Func<string, string> ToTerminalPaths { get; init; } = SourcePaths.InRepository;

    /// <summary>The lines of its files, so that a report can quote the line that failed.</summary>
    public SourceLines Sources { get; init; } = new([]);

    /// <summary>The warnings of the compiler and the analyzers, which change no result.</summary>
    public IReadOnlyList<SourceProblem> Warnings { get; init; } = [];

    /// <summary>Remarks on how the submission was read, for example that missing files came from the starter code.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>The hashes that a release before 1.2.0, whose hash depended on line ends, may have stored for the same files.</summary>
    public IReadOnlyList<string> FormerHashes { get; init; } = [];

    /// <summary>The protections that the compiler's process had.</summary>
    /// <remarks>A result claims only the protections that both the compiler and the workers had. Trusted sources need none while they are
    /// compiled, so the default has all flags set, and then only the workers' sandbox counts.</remarks>
    public SandboxFeatures CompilerSandbox { get; init; } = ~SandboxFeatures.None;

    /// <summary>Reads and compiles a submission, and refuses it if it breaks a rule. Errors have paths for the terminal.</summary>
    /// <param name="choice">Where the submission is, and what replaces the student's code for earlier labs.</param>
    /// <param name="isSimulated">True for the simulator, which needs instrumented code to stop loops; false for real processes.</param>
    /// <exception cref="InputException">The submission is missing, does not compile, or breaks a rule.</exception>
    public static LoadedSubmission Load(BuiltSuite suite, SubmissionChoice choice, CancellationToken cancel, bool isSimulated = true)
    {
        using var compiler = CompilerClient.For(choice);
        return WithTerminalPaths(suite, choice, () => Load(compiler, suite, choice, cancel, isSimulated));
    }

    /// <summary>Reads and compiles a submission with a shared compiler, and refuses it if it breaks a rule.</summary>
    /// <remarks>Errors have the paths of a student's repository, so that they can be stored in a result.</remarks>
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
    /// <remarks>The caller must not run a submission that has any violations.</remarks>
    /// <inheritdoc cref="Load(BuiltSuite, SubmissionChoice, CancellationToken, bool)"/>
    /// <exception cref="InputException">The submission is missing or does not compile.</exception>
    public static (LoadedSubmission Submission, IReadOnlyList<SourceProblem> Violations) Check(
        BuiltSuite suite, SubmissionChoice choice, CancellationToken cancel)
    {
        using var compiler = CompilerClient.For(choice);
        return WithTerminalPaths(suite, choice, () => Check(compiler, suite, choice, cancel));
    }

    /// <summary>Calls <paramref name="load"/>, and rewrites the paths in its error, if any, to begin at the working directory.</summary>
    public static T WithTerminalPaths<T>(BuiltSuite suite, SubmissionChoice choice, Func<T> load)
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

    /// <summary>Compiles trusted sources, such as an instructor's solution or a deliberately broken variant, in this process.</summary>
    /// <param name="below">The result of <see cref="CompileBelow"/>.</param>
    /// <param name="checksBans">Whether to refuse banned APIs and other forbidden code, as for a student.</param>
    /// <param name="models">The names of the earlier labs that models replace.</param>
    /// <exception cref="InputException">The sources don't compile, or they break a rule.</exception>
    public static LoadedSubmission Compile(
        BuiltSuite suite,
        string name,
        IReadOnlyList<SourceFile> files,
        IReadOnlyList<CompiledSubmission> below,
        bool checksBans = false,
        IReadOnlyList<string>? models = null)
    {
        // The contracts are the assemblies with the lab's interfaces, which the tests share with the submission.
        var compiled = RoslynCompiler.CompileLab(suite.Suite.Lab, files, suite.Files.Contracts);
        var findings = checksBans ? Verifier.Check(compiled, CancellationToken.None) : new Findings(Violations: [], Warnings: []);
        if (findings.Violations.Count > 0) throw BrokenRules.Refusal(findings.Violations);
        // Reports never show the fields of an assembly (an image) that is marked as a reference. The graded lab's image must come first.
        var references = below.Select(earlierLab => earlierLab.Image with { IsReference = true });
        var job = new WorkerJob(suite.Files, [compiled.Image, .. references]) { Models = models ?? [] };
        var commands = new SuggestedCommands(suite.Suite.Lab.Name, name, WithReference: []) { Plans = suite.Plans };
        if (models is [_, ..]) commands = commands.WithModels(suite.Suite.Lab, models);
        return new LoadedSubmission(name, files.Count, Grader.SourceHash.Of(files), job, commands) { Warnings = findings.Warnings };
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
        // The sandboxed compiler can't open the submission's files, so Build reads them into the job.
        var (job, root) = builder.Build();
        // Check both compiles the sources and looks for forbidden code. It throws for compile errors, but only lists the violations.
        var compiled = compiler.Check(job, cancel);
        var submission = new LoadedSubmission(
            choice.Name,
            compiled.Files,
            compiled.SourceHash,
            new WorkerJob(suite.Files, compiled.Images) { Models = models },
            SuggestedCommands.Create(suite.Suite.Lab, choice) with { Plans = suite.Plans })
        {
            Root = root,
            ToTerminalPaths = new SourcePaths(choice, root).InTerminal,
            Sources = new SourceLines([.. compiled.Sources.SelectMany(files => files)]),
            Warnings = compiled.Warnings,
            FormerHashes = compiled.FormerHashes,
            Notes = [.. compiled.Notes.Select(SourcePaths.InRepository)],
            CompilerSandbox = compiled.Sandbox,
        };
        return (submission, compiled.Violations);
    }
}
