using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The place where a failure is read, such as a terminal or a result file, with all that differs between these.</summary>
internal sealed record ReportPlace(string Lab)
{
    /// <summary>Converts the path of a source file or a handout's page into one that the reader can open.</summary>
    public required Func<string, string> PathFor { get; init; }

    /// <summary>Returns the text of a line of the submission; null if it is unknown.</summary>
    public required Func<CodePlace, string?> TextOf { get; init; }

    /// <summary>Whether a line is the student's. No file quotes the code of a reference solution.</summary>
    public Func<SourceLine, bool> IsOwn { get; init; } = static _ => true;

    /// <summary>Returns the commands that a failure's report and picture offer. Without any, they don't reveal the seed.</summary>
    public Func<Scenario, FailureReport, IReadOnlyList<string>> CommandsFor { get; init; } = static (_, _) => [];

    /// <summary>Returns the advice to run a scenario on the suite's models; null if there is none.</summary>
    public Func<Scenario, ModelAdvice?> ModelAdviceFor { get; init; } = static _ => null;

    /// <summary>The command that shrinks the last failure; null if reports don't offer it.</summary>
    public string? ShrinkCommand { get; init; }

    /// <summary>What to do if the replay for a report has exceeded its limits.</summary>
    public string AdviceForSlowReplay { get; init; } = "a shorter run or scenario may show more";

    /// <summary>The folder to which the results of <see cref="PathFor"/> are relative; null for a reader on another machine.</summary>
    public string? Folder { get; init; }

    /// <summary>The repository that keeps pictures and shown trials; null if none may be kept, as with a secret seed.</summary>
    public string? Root { get; init; }

    /// <summary>Converts a path in <see cref="Root"/> into one that the reader can open.</summary>
    public Func<string, string> FileFor { get; init; } = static path => path;

    /// <inheritdoc cref="ShownTrial.Models"/>
    public IReadOnlyList<string> Models { get; init; } = [];

    /// <inheritdoc cref="ShownTrial.Submission"/>
    public string? Submission { get; init; }

    /// <inheritdoc cref="ShownTrial.References"/>
    public IReadOnlyList<string> References { get; init; } = [];

    public static string HandoutOf(string lab) => $"labs/{lab}/README.md";

    /// <summary>Tells a report where the lab's README and the scenario are, and how to write paths for its reader.</summary>
    public static FailureReport WithPaths(FailureReport report, string lab, Scenario scenario, Func<string, string> pathFor) =>
        report with { Handout = HandoutOf(lab), Source = TestSource.Of(lab, scenario), PathFor = pathFor, PagePathFor = pathFor };

    /// <summary>Returns this place with one command for any failure, such as the one that repeats a saved run.</summary>
    public ReportPlace Offering(string command) => this with { CommandsFor = (_, _) => [command] };

    /// <summary>Gives a report the paths and the commands of this place.</summary>
    public FailureReport Adapt(Scenario scenario, FailureReport report) => WithPaths(report, Lab, scenario, PathFor) with
    {
        Violation = report.Violation.WithTexts(PathFor),
        TextOf = TextOf,
        ModelAdvice = ModelAdviceFor(scenario),
        Commands = CommandsFor(scenario, report),
    };
}
