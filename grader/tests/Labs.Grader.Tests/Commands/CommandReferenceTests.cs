using System.CommandLine;
using System.Reflection;
using System.Text;
using System.Text.RegularExpressions;
using Labs.Grader.Commands;

namespace Labs.Grader.Tests;

/// <summary>Generates <c>grader/reference/commands.md</c>, and checks that the file is current.</summary>
public sealed class CommandReferenceTests
{
    private const string Introduction = """
        # Commands

        `./lab COMMAND` builds the grader if its sources have changed, and runs `labs COMMAND`. `--help` after a command
        prints all its options, and `--version` prints the grader's version. The [exit statuses](#exit-statuses)
        and [environment variables](#environment-variables) are at the end.

        <!-- Generated. To update it, run: LABS_APPROVE=1 dotnet test grader/tests/Labs.Grader.Tests --filter CommandReferenceTests -->
        """;

    private static readonly string Root = Path.GetFullPath(Path.Combine(LabsProcess.Root, "..", ".."));

    private static readonly string? LabMeaning = Inputs.Lab(CommandHost.Silent()).Description;

    private static readonly (int Status, string Meaning)[] Statuses =
    [
        (ExitStatus.Passed, "Success: the submission has all points, the trial passed, the history is legal, or the command did its work."),
        (ExitStatus.PointsLost, "The submission lost points, a trial failed, the history is illegal, a mutant survived, or trace hashes differ."),
        (ExitStatus.WrongInput, "The submission, an input file, a `lab.json` or the command line is wrong. The message says what to change."),
        (ExitStatus.GraderFailed, "The grader itself failed."),
        (ExitStatus.Undecided, "Undecided. For `history` and `search`, the work ended too early for a verdict. For `run`, the test of the real processes was inconclusive. For `replay` and `shrink`, the trial may have changed since the release that recorded it. For `batch --detailed-status`, you still have to decide a case."),
        (ExitStatus.Interrupted, "Ctrl-C or a termination signal ended the command."),
    ];

    private static readonly (string Name, string Reader, string Meaning)[] Variables =
    [
        ("LABS_TRIALS", "`dotnet test`", "The number of trials for each scenario."),
        ("LABS_SEED", "`dotnet test`", "The base seed, from which the seeds of all trials are derived; `random` picks one."),
        ("LABS_TIME_LIMIT", "`dotnet test`", "The wall-clock time of one trial, in seconds."),
        ("LABS_APPROVE", "`dotnet test`", "For contributors: with `1`, snapshot tests rewrite the files that hold their expected output, such as this page. It has no effect if `CI` is `true`."),
        ("LABS_ROOT", "`labs`", "The repository of the course ([default](packages.md#which-labs-a-command-uses))."),
        ("LABS_CACHE", "`labs`", "An absolute path for the [cache of checked submissions](limits.md#the-cache), or `off`."),
        ("LABS_COURSE", "the recipe for Classroom 50", "The Git address of the course's repository."),
        ("LABS_LAB", "the recipe for Classroom 50", "The lab to grade."),
    ];

    [Test]
    public void The_page_of_commands_is_current()
    {
        string path = Path.Combine(Root, "grader", "reference", "commands.md");
        string page = Page();

        ApprovedFile.Check(page, path);
    }

    [Test]
    public void The_page_has_every_exit_status() => Assert.That(
        Statuses.Select(one => one.Status),
        Is.EquivalentTo(typeof(ExitStatus).GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => field.GetValue(null))));

    [Test]
    public void The_page_has_every_variable_that_the_product_reads()
    {
        var read = Directory.EnumerateDirectories(Path.Combine(Root, "framework"), "Labs*")
            .Concat(Directory.EnumerateDirectories(Path.Combine(Root, "grader")).Where(folder => Path.GetFileName(folder) != "tests"))
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories))
            .SelectMany(file => Regex.Matches(File.ReadAllText(file), "(?<=\")LABS_[A-Z_]+(?=\")"))
            .Select(match => match.Value)
            .ToHashSet();

        Assert.That(read, Is.Not.Empty.And.SubsetOf(Variables.Select(variable => variable.Name)));
    }

    private static string Page()
    {
        var audiences = Audience.All(CommandHost.Silent())
            .Select(audience => audience with { Commands = [.. audience.Commands.Where(command => !command.Hidden)] })
            .ToList();
        var page = new StringBuilder(Introduction + "\n");
        AddTable(page, ["for", "commands"], audiences.Select(audience =>
            (string[])[audience.Name, string.Join(", ", audience.Commands.Select(command => $"[{command.Name}](#{command.Name})"))]));
        page.Append($"\n`LAB`: {Plain(LabMeaning)}.\n");
        var shared = SharedOptions(audiences.SelectMany(audience => audience.Commands).Distinct());
        var described = new HashSet<Command>();
        foreach (var audience in audiences)
        {
            page.Append($"\n## For {audience.Name}\n");
            foreach (var command in audience.Commands.Where(described.Add)) AddCommand(page, command, shared);
        }

        page.Append("\n## Shared options\n");
        AddTable(page, ["option", "meaning"], shared.Select(one => (string[])[$"`{one.Usage}`", one.Meaning]));
        page.Append("\n## Exit statuses\n");
        AddTable(page, ["status", "meaning"], Statuses.Select(one => (string[])[$"{one.Status}", one.Meaning]));
        page.Append("\n## Environment variables\n");
        AddTable(page, ["variable", "read by", "meaning"], Variables.Select(one => (string[])[$"`{one.Name}`", one.Reader, one.Meaning]));
        return page.ToString().ReplaceLineEndings("\n");
    }

    // If an option has several meanings, only the most frequent one is shared.
    private static List<(string Usage, string Meaning)> SharedOptions(IEnumerable<Command> commands) =>
    [
        .. commands.SelectMany(command => command.Options).Where(option => !option.Hidden).CountBy(RowOf)
            .Where(row => row.Value >= 3).OrderByDescending(row => row.Value).Select(row => row.Key)
            .DistinctBy(row => row.Usage).OrderBy(row => row.Usage, StringComparer.Ordinal),
    ];

    private static (string Usage, string Meaning) RowOf(Option option) => (Usage(option), Plain(option.Description));

    private static void AddCommand(StringBuilder page, Command command, List<(string Usage, string Meaning)> shared)
    {
        var arguments = command.Arguments.Where(argument => !argument.Hidden).ToList();
        var options = command.Options.Where(option => !option.Hidden).ToList();
        string[] usage =
        [
            "./lab", command.Name, .. arguments.Select(Usage), .. options.Where(option => option.Required).Select(Usage),
            .. options.Any(option => !option.Required) ? ["[options]"] : Array.Empty<string>(),
        ];
        page.Append($"\n### {command.Name}\n\n{Plain(command.Description)}\n\n    {string.Join(' ', usage)}\n");
        string[][] rows =
        [
            .. arguments.Where(argument => argument.Description != LabMeaning)
                .Select(argument => (string[])[$"`{argument.Name}`", Plain(argument.Description)]),
            .. options.Select(RowOf).Except(shared).Select(row => (string[])[$"`{row.Usage}`", row.Meaning]),
        ];
        if (rows.Length > 0) AddTable(page, ["argument or option", "meaning"], rows);
        string names = string.Join(", ", options.Select(RowOf).Intersect(shared).Select(row => $"`{row.Usage}`"));
        if (names.Length > 0) page.Append($"\n[Shared options](#shared-options): {names}\n");
    }

    private static string Usage(Argument argument)
    {
        string names = argument.Name + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{names}]" : names;
    }

    private static string Usage(Option option) => $"{string.Join(", ", option.Aliases.Prepend(option.Name))} {option.HelpName}".TrimEnd();

    private static string Plain(string? text) => (text ?? "").Replace("*", "\\*").Replace("<", "&lt;");

    private static void AddTable(StringBuilder page, string[] head, IEnumerable<string[]> rows)
    {
        page.Append($"\n| {string.Join(" | ", head)} |\n|{string.Concat(head.Select(_ => "---|"))}\n");
        foreach (string[] row in rows) page.Append($"| {string.Join(" | ", row.Select(cell => cell.Replace("|", "\\|")))} |\n");
    }
}
