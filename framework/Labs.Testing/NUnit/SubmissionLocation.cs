using System.Reflection;

namespace Labs.Testing;

/// <summary>Locates the submission and its repository under <c>dotnet test</c>, and formats the paths and the commands of the <c>labs</c>
/// tool that appear in messages.</summary>
/// <remarks>
/// <para>The submission is chosen at build time, and <c>Suites.targets</c> records the choice in the metadata of the test assembly. For
/// example, when a student tests the lab <c>kv-raft</c>, <see cref="Submission"/> is the folder <c>labs</c>, <see cref="Subject"/> is the
/// path of the student's key-value DLL, and <see cref="Below"/> has the path of the student's Raft DLL. An instructor's repository also has
/// solutions to test, in the folders <c>solutions-*</c>.</para>
/// <para>The build can replace an earlier lab with a <i>model</i>, a fake that the suite supplies. With the model of Raft,
/// <see cref="Below"/> lacks the Raft DLL, and <see cref="Models"/> has <c>raft</c>.</para>
/// <para>A suggested command must select the same submission and models, or its seed gives another run. So write every command with
/// <see cref="LabsCommand"/> or <see cref="TestCommands"/>.</para>
/// </remarks>
/// <param name="Subject">The path of the submission's assembly for this lab.</param>
/// <param name="Below">The paths of the submission's assemblies for the labs that this lab builds on.</param>
/// <param name="Submission">The submission's folder, relative to the repository's root if it is in the repository.</param>
/// <param name="Root">The repository's root; null if the suite isn't in a repository.</param>
internal sealed record SubmissionLocation(string Subject, IReadOnlyList<string> Below, string Submission, string? Root)
{
    /// <summary>The earlier labs that are replaced by models. The build has left them out of <see cref="Below"/>.</summary>
    public IReadOnlyList<string> Models => [.. ModelOptions.Except([Lab.NoModel])];

    /// <summary>Whether the submission is the student's own code, in the folder <c>labs</c>.</summary>
    public bool IsOwnWork => Submission == "labs";

    /// <summary>Whether the submission is an instructor's solution.</summary>
    public bool IsReference => Submission.StartsWith("solutions-", StringComparison.Ordinal);

    /// <summary>The values of <c>--with-model</c> that a command needs to run the same trials.</summary>
    /// <remarks>Besides names of labs, there may be the word <see cref="Lab.NoModel"/>. A command needs that word to turn off the course's
    /// default models, but it names no lab, so <see cref="Models"/> omits it.</remarks>
    private IReadOnlyList<string> ModelOptions { get; init; } = [];

    /// <summary>Reads the paths that the build has stored in the suite's assembly.</summary>
    /// <exception cref="SubjectException">The assembly does not contain them.</exception>
    public static SubmissionLocation Of(Assembly suite)
    {
        string folder = Path.GetDirectoryName(suite.Location) ?? "";
        string? root = Repository.RootAbove(folder);
        // This lab's assembly comes first, followed by those of the earlier labs.
        string[] assemblyPaths = Metadata(suite, "Subject").Split(';');
        string submission = Relative(root, Metadata(suite, "Submission"));
        string[] options = FindMetadata(suite, "WithModel")?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? [];
        return new SubmissionLocation(assemblyPaths[0], assemblyPaths[1..], submission, root) { ModelOptions = options };
    }

    /// <summary>Loads the submission.</summary>
    /// <param name="weave">Whether to instrument its code, to observe it and to stop endless loops. A debugger needs the original
    /// code.</param>
    /// <exception cref="SubjectException">The submission does not exist, or can't be loaded.</exception>
    public Subject LoadSubmission(Lab lab, bool weave)
    {
        // The build lists the earlier labs' assemblies in the order of lab.json.
        var below = Below.Select((path, i) => ReadAssembly(path) with { Lab = lab.BuildsOn.Except(Models).ElementAtOrDefault(i) });
        // Testing.Subject is the class of a loaded submission, whereas the property Subject is a path.
        return Testing.Subject.Load([ReadAssembly(Subject), .. below], weave).WithModels(Models);
    }

    /// <summary>Returns the time at which the submission was built, in UTC.</summary>
    public DateTime BuiltAt() => Below.Prepend(Subject).Max(File.GetLastWriteTimeUtc);

    /// <summary>Reads an assembly with its symbols.</summary>
    public static SubmissionAssembly ReadAssembly(string assembly)
    {
        if (!File.Exists(assembly))
            throw new SubjectException($"The submission's assembly {assembly} doesn't exist; build the submission first.");
        string symbols = Path.ChangeExtension(assembly, ".pdb");
        return new SubmissionAssembly(File.ReadAllBytes(assembly), File.Exists(symbols) ? File.ReadAllBytes(symbols) : null);
    }

    /// <summary>Returns the paths and commands that failure reports use under <c>dotnet test</c>.</summary>
    public ReportDestination ForReports(Lab lab) => new(lab.Name)
    {
        PathFor = PathFor,
        SourceTextOf = code => SourceExcerpts.LinesOf(code.File).ElementAtOrDefault(code.Line - 1),
        // A failure that is due to unwritten code isn't worth replaying.
        CommandsFor = (scenario, report) =>
            [report.IsUnwritten ? LabsCommand("watch", lab.Name) : ReplayCommand(lab, scenario, report.Seed)],
        ModelAdviceFor = scenario => ModelAdvice(lab, scenario),
        ShrinkCommand = LabsCommand("shrink", lab.Name),
        // This advice is shown if the rerun that collects a report's evidence exceeds its limits.
        AdviceForSlowReplay = "for the whole report, use the run command, or raise LABS_TIME_LIMIT",
        // The results of PathFor are relative to Folder. Failed trials and their diagrams are saved under RepositoryRoot.
        Folder = Root,
        RepositoryRoot = Root,
        Models = Models,
        Submission = IsOwnWork ? null : Submission,
    };

    /// <summary>Writes the command <c>labs VERB WHAT</c> with the options that select this submission and these models. The caller must
    /// quote <paramref name="what"/> for the shell.</summary>
    public string LabsCommand(string verb, string what) =>
        $"{ShellWord.Launcher} {verb} {what}{(IsOwnWork ? "" : $" --submission {ShellWord.Quote(Submission)}")}"
        + string.Concat(ModelOptions.Select(lab => $" --with-model {ShellWord.Quote(lab)}"));

    /// <summary>Returns a writer of <c>dotnet test</c> commands that test the same submission.</summary>
    /// <param name="isMine">Whether the commands run the student's own tests, instead of the lab's.</param>
    public TestCommandLine TestCommands(Lab lab, bool isMine)
    {
        // A command can omit the submission that the build picks by default. In a student's repository, that is the student's own code. In
        // an instructor's repository, it is the reference solution: a solutions-* folder itself, not one of its subfolders.
        bool isInstructorRepository = Root is not null && File.Exists(Path.Combine(Root, "Instructor.props"));
        bool isDefaultSubmission = isInstructorRepository ? IsReference && !Submission.Contains('/') : IsOwnWork;
        return new TestCommandLine(lab, Models) { IsMine = isMine, Submission = isDefaultSubmission ? null : Submission };
    }

    /// <summary>Suggests grading a scenario with all of the lab's models, which helps to tell whether the bug is in an earlier lab. Returns
    /// null if this build already uses all models.</summary>
    public ModelAdvice? ModelAdvice(Lab lab, Scenario scenario) => lab.Models.Except(Models).ToList() is [_, ..] unusedModels
        ? new(unusedModels, (this with { ModelOptions = lab.Models })
            .LabsCommand("grade", $"{lab.Name}{(scenario.IsMine ? " --mine" : "")} --scenario {ShellWord.Quote(scenario.Name)}"))
        : null;

    /// <summary>Returns a warning for a learner who works in an instructor's repository, where the tests run the reference solution and not
    /// the learner's code; null for other submissions.</summary>
    public string? ReferenceNotice(string lab) => IsReference
        ? $"This is the reference solution, not the code in labs/{lab}/src.\n"
            + $"To solve the labs yourself, make your own repository, and work there: {ShellWord.Launcher} handout ../my-labs"
        : null;

    /// <summary>Formats a path for a message: relative to the root if the file is in the repository. A link to a section of a Markdown page
    /// also gets that section's line number.</summary>
    public string PathFor(string path) => SectionLinks.AddLineNumbers(Relative(Root, path), Root);

    /// <summary>Writes the command that repeats a trial.</summary>
    /// <remarks>A scenario's name needs quoting only if it comes from a plan's file name, and a plan is selected by its path
    /// here.</remarks>
    public string ReplayCommand(Lab lab, Scenario scenario, ulong seed)
    {
        // A plan is a file with the steps of one trial, so the command needs no seed.
        if (scenario.Plan is { } plan)
            return LabsCommand("replay", $"{lab.Name} --plan {ShellWord.Quote(plan.Path)}");
        // In a narrow window, the SDK's terminal logger may wrap the command, and the student may paste only its beginning. So put the name
        // last: a truncated seed would silently run a different trial, whereas a truncated name is an error.
        return TestRunOutput.HasTerminalLogger
            ? $"{LabsCommand("replay", $"{lab.Name} --seed {Seeds.Format(seed)}")} --scenario {scenario.Name}"
            : LabsCommand("replay", $"{lab.Name} --scenario {scenario.Name} --seed {Seeds.Format(seed)}");
    }

    private static string? FindMetadata(Assembly suite, string key) =>
        suite.GetCustomAttributes<AssemblyMetadataAttribute>().FirstOrDefault(metadata => metadata.Key == key)?.Value;

    private static string Metadata(Assembly suite, string key) =>
        FindMetadata(suite, key)
        ?? throw new SubjectException($"{suite.GetName().Name} was built without a submission; build it again.");

    private static string Relative(string? root, string path)
    {
        if (root is null || !Path.IsPathFullyQualified(path))
            return path;
        string relative = Path.GetRelativePath(root, path);
        return (relative.StartsWith("..", StringComparison.Ordinal) ? path : relative).Replace('\\', '/');
    }
}
