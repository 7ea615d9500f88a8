using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>The answer to <c>labs --help</c>, which groups the commands by their users.</summary>
/// <param name="audiences">The users and their commands; the students come first.</param>
internal sealed class Overview(IReadOnlyList<Audience> audiences, Func<bool> isInHandout) : SynchronousCommandLineAction
{
    /// <summary>The answer to <c>labs</c> without a command.</summary>
    public static string FirstSteps => $"""
        no command given. To begin:

          {ShellWord.Launcher} list         shows the labs; each has its task in labs/LAB/README.md
          {ShellWord.Launcher} grade LAB    tests your code in labs/LAB/src, and shows its points
          {ShellWord.Launcher} status       shows your last points, and what to do next
          {ShellWord.Launcher} --help       lists the commands for students and course staff
        """;

    /// <inheritdoc/>
    public override bool ClearsParseErrors => true;

    /// <inheritdoc/>
    public override int Invoke(ParseResult parseResult)
    {
        if (parseResult.CommandResult.Command is not RootCommand root) return new HelpAction().Invoke(parseResult);
        var output = parseResult.InvocationConfiguration.Output;
        foreach (string line in isInHandout() ? ForStudents() : ForAll(root)) output.WriteLine(line);
        return ExitStatus.Passed;
    }

    private static string[] Example() =>
    [
        $"Example: {ShellWord.Launcher} grade LAB --part A --trials 1",
        "  This runs each scenario of part A once, and shows the failure to fix first.",
        $"  For LAB, write a name from '{ShellWord.Launcher} list'.",
    ];

    // A small terminal shows only the end, so the example is there.
    private IEnumerable<string> ForAll(RootCommand root) =>
    [
        $"{root.Description}", "", "Usage:", "  labs COMMAND [options]",
        .. audiences.SelectMany(audience => Table(audience).Prepend($"Commands for {audience.Name}:").Prepend("")),
        "", "'labs COMMAND --help' lists a command's options, and 'labs --version' prints the version.",
        "", .. Example(),
    ];

    private IEnumerable<string> ForStudents()
    {
        string lab = ShellWord.Launcher;
        var others = Audience.CommandsOf(audiences).Except(audiences[0].Commands).Select(command => command.Name);
        return
        [
            "Tests your code in labs/LAB/src, and explains its failures.", "", .. Example(), "", $"Usage: {lab} COMMAND [options]", "",
            .. Table(audiences[0]), "",
            .. ReportLine.Prose($"Course staff also use: {string.Join(", ", others)}."), "",
            "To begin, read labs/README.md. Then:",
            $"  {lab} watch LAB         runs your code each time you save",
            $"  {lab} grade LAB         shows your points, and the failure to fix first",
            $"  {lab} COMMAND --help    lists the options of a command",
        ];
    }

    private IEnumerable<string> Table(Audience audience)
    {
        int width = Audience.CommandsOf(audiences).Max(command => command.Name.Length);
        return audience.Commands.Select(command => $"  {command.Name.PadRight(width)}  {command.Description}");
    }
}
