using System.Reflection;

namespace Labs.Testing;

/// <summary>The folders of a suite, its submission and its repository, and their names in messages.</summary>
/// <param name="Subject">The submission's assembly.</param>
/// <param name="Below">The submission's assemblies for the labs that this one builds on.</param>
/// <param name="Submission">The submission's folder, relative to the repository's root.</param>
/// <param name="Root">The repository's root; null if the suite isn't in a repository.</param>
internal sealed record SuitePlace(string Subject, IReadOnlyList<string> Below, string Submission, string? Root)
{
    /// <summary>The lower labs that the suite's models replace. The build has left them out of <see cref="Below"/>.</summary>
    public IReadOnlyList<string> Models => [.. ModelOptions.Except([Lab.NoModel])];

    /// <summary>Whether the submission is the code in <c>labs</c>.</summary>
    public bool IsOwnWork => Submission == "labs";

    /// <summary>Whether the submission is an instructor's solution.</summary>
    public bool IsReference => Submission.StartsWith("solutions-", StringComparison.Ordinal);

    /// <summary>The value of <c>--with-model</c> that a command needs to run the same trials; empty if it needs none.</summary>
    private IReadOnlyList<string> ModelOptions { get; init; } = [];

    /// <summary>Reads the folders that the build has stored in the suite's assembly.</summary>
    /// <exception cref="SubjectException">The assembly does not contain them.</exception>
    public static SuitePlace Of(Assembly suite)
    {
        string folder = Path.GetDirectoryName(suite.Location) ?? "";
        string? root = Repository.RootAbove(folder);
        string[] subjects = Metadata(suite, "Subject").Split(';');
        string submission = Relative(root, Metadata(suite, "Submission"));
        string[] options = FindMetadata(suite, "WithModel")?.Split(',', StringSplitOptions.RemoveEmptyEntries) ?? [];
        return new SuitePlace(subjects[0], subjects[1..], submission, root) { ModelOptions = options };
    }

    /// <summary>Loads the submission.</summary>
    /// <exception cref="SubjectException">The submission does not exist, or can't be loaded.</exception>
    public Subject Load(bool weave) => Testing.Subject.Load([.. Below.Prepend(Subject).Select(Read)], weave).WithModels(Models);

    /// <summary>Returns the time at which the submission was built, in UTC.</summary>
    public DateTime BuiltAt() => Below.Prepend(Subject).Max(File.GetLastWriteTimeUtc);

    /// <summary>Reads an assembly with its symbols.</summary>
    public static SubmissionAssembly Read(string assembly)
    {
        if (!File.Exists(assembly))
            throw new SubjectException($"The submission's assembly {assembly} doesn't exist; build the submission first.");
        string symbols = Path.ChangeExtension(assembly, ".pdb");
        return new SubmissionAssembly(File.ReadAllBytes(assembly), File.Exists(symbols) ? File.ReadAllBytes(symbols) : null);
    }

    /// <summary>Returns the place where the reports of <c>dotnet test</c> are read.</summary>
    public ReportPlace ForReports(Lab lab) => new(lab.Name)
    {
        PathFor = PathFor,
        TextOf = code => SourceExcerpts.LinesOf(code.File).ElementAtOrDefault(code.Line - 1),
        CommandsFor = (scenario, report) => [report.IsUnwritten ? Command("watch", lab.Name) : ReplayCommand(lab, scenario, report.Seed)],
        ModelAdviceFor = scenario => ModelAdvice(lab, scenario),
        ShrinkCommand = Command("shrink", lab.Name),
        AdviceForSlowReplay = "for the whole report, use the run command, or raise LABS_TIME_LIMIT",
        Folder = Root,
        Root = Root,
        Models = Models,
        Submission = IsOwnWork ? null : Submission,
    };

    public string Command(string verb, string what) =>
        $"{ShellWord.Launcher} {verb} {what}{(IsOwnWork ? "" : $" --submission {ShellWord.Quote(Submission)}")}"
        + string.Concat(ModelOptions.Select(lab => $" --with-model {ShellWord.Quote(lab)}"));

    /// <summary>Returns the commands that test the same submission with <c>dotnet test</c>.</summary>
    public TestCommandLine TestCommands(Lab lab, bool isMine)
    {
        // An instructor's repository tests the reference solutions by default.
        bool isInstructors = Root is not null && File.Exists(Path.Combine(Root, "Instructor.props"));
        bool isDefault = isInstructors ? IsReference && !Submission.Contains('/') : IsOwnWork;
        return new TestCommandLine(lab, Models) { IsMine = isMine, Submission = isDefault ? null : Submission };
    }

    /// <summary>Returns the command that grades a scenario on the models that this build doesn't use; null if there are none.</summary>
    public ModelAdvice? ModelAdvice(Lab lab, Scenario scenario) => lab.Models.Except(Models).ToList() is [_, ..] others
        ? new(others, (this with { ModelOptions = lab.Models })
            .Command("grade", $"{lab.Name}{(scenario.IsMine ? " --mine" : "")} --scenario {ShellWord.Quote(scenario.Name)}"))
        : null;

    /// <summary>Tells a learner who works in an instructor's repository that their code isn't tested; null for other submissions.</summary>
    public string? ReferenceNotice(string lab) => IsReference
        ? $"This is the reference solution, not the code in labs/{lab}/src.\n"
            + $"To solve the labs yourself, make your own repository, and work there: {ShellWord.Launcher} handout ../my-labs"
        : null;

    /// <summary>Returns a file's path, relative to the root if it is in the repository. A link to a section gets its line.</summary>
    public string PathFor(string path) => SectionLinks.WithLines(Relative(Root, path), Root);

    public string ReplayCommand(Lab lab, Scenario scenario, ulong seed)
    {
        if (scenario.Plan is { } plan)
            return Command("replay", $"{lab.Name} --plan {ShellWord.Quote(plan.Path)}");
        // The logger may still cut a command in a narrow window. Half a seed names another trial, but half a name is an error.
        return RunNotes.HasTerminalLogger
            ? $"{Command("replay", $"{lab.Name} --seed {Seeds.Format(seed)}")} --scenario {scenario.Name}"
            : Command("replay", $"{lab.Name} --scenario {scenario.Name} --seed {Seeds.Format(seed)}");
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
