using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Describes where a failure's report will be read, so that the same code can produce it for a terminal, for <c>dotnet test</c>
/// and for a result file.</summary>
/// <remarks>A student at a terminal needs paths that open from the current folder, commands that replay the trial, and files in the
/// repository. A result file is read on another machine, and may have to keep the seed secret. The defaults suit the result file: they
/// offer no commands and save nothing.</remarks>
internal sealed record ReportDestination(string Lab)
{
    /// <summary>Converts the path of a source file or a documentation page into one that the reader can open.</summary>
    /// <remarks>It is also applied to whole messages that may contain paths, so it must leave other text alone.</remarks>
    public required Func<string, string> PathFor { get; init; }

    /// <summary>Returns the text of a line of the submission; null if it is unknown.</summary>
    public required Func<CodePlace, string?> SourceTextOf { get; init; }

    /// <summary>Tells whether a line is the student's own. Other lines may be from a secret reference solution of an earlier lab, which no
    /// file may quote.</summary>
    public Func<SourceLine, bool> IsStudentLine { get; init; } = static _ => true;

    /// <summary>Returns the commands to offer for rerunning a failure. Without any, neither the report nor the <i>picture</i> (the HTML
    /// diagram of the run) reveals the seed.</summary>
    public Func<Scenario, FailureReport, IReadOnlyList<string>> CommandsFor { get; init; } = static (_, _) => [];

    /// <summary>Returns the advice to rerun a scenario with the suite's fakes instead of the student's solutions of earlier labs, where the
    /// bug may be; null if there is no such advice.</summary>
    public Func<Scenario, ModelAdvice?> ModelAdviceFor { get; init; } = static _ => null;

    /// <summary>The command that <i>shrinks</i> (minimizes) the failure that was saved last; null if reports don't offer it.</summary>
    public string? ShrinkCommand { get; init; }

    /// <summary>What to tell the reader if the traced rerun, from which a report gets its evidence, has exceeded its limits.</summary>
    public string AdviceForSlowReplay { get; init; } = "a shorter run or scenario may show more";

    /// <summary>The folder to which the results of <see cref="PathFor"/> are relative; null for a reader on another machine.</summary>
    public string? Folder { get; init; }

    /// <summary>The root of the repository in which pictures and <see cref="ShownTrialStore"/> are saved; null if nothing may be saved, as
    /// with a secret seed.</summary>
    public string? RepositoryRoot { get; init; }

    /// <summary>Converts the path of a saved file, relative to <see cref="RepositoryRoot"/>, into one that the reader can open.</summary>
    public Func<string, string> SavedPathFor { get; init; } = static path => path;

    /// <summary>The earlier labs for which the run used the suite's fakes (<i>models</i>) instead of the student's code.</summary>
    /// <remarks>This and the next two properties are saved with a trial, so that a debugger runs the same code.</remarks>
    public IReadOnlyList<string> Models { get; init; } = [];

    /// <summary>The submission's path, relative to the repository's root or absolute; null for the student's own work.</summary>
    public string? Submission { get; init; }

    /// <summary>The earlier labs for which the run used the reference solutions instead of the student's code.</summary>
    public IReadOnlyList<string> References { get; init; } = [];

    public static string ReadmePathOf(string lab) => $"labs/{lab}/README.md";

    /// <summary>Tells a report where the lab's README and the scenario are, and how to write paths for its reader.</summary>
    public static FailureReport WithPaths(FailureReport report, string lab, Scenario scenario, Func<string, string> pathFor) =>
        report with
        {
            Handout = ReadmePathOf(report.Violation.MissingLab ?? lab),
            Source = TestSource.Of(lab, scenario),
            PathFor = pathFor,
            PagePathFor = pathFor,
        };

    /// <summary>Returns a copy that offers the same command for every failure, such as the command that replays a saved run.</summary>
    public ReportDestination WithCommand(string command) => this with { CommandsFor = (_, _) => [command] };

    /// <summary>Returns a copy of a report with the paths and the commands for this destination.</summary>
    public FailureReport Adapt(Scenario scenario, FailureReport report) => WithPaths(report, Lab, scenario, PathFor) with
    {
        // The violation is the failure's reason, whose text may contain paths.
        Violation = report.Violation.WithTexts(PathFor),
        TextOf = SourceTextOf,
        ModelAdvice = ModelAdviceFor(scenario),
        Commands = CommandsFor(scenario, report),
    };
}
