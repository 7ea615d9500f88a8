using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Prints <c>labs --help</c>. Unlike the parser's default help, it groups the commands by who uses them, such as students or
/// instructors.</summary>
/// <param name="audiences">The groups of users with their commands. The students must come first.</param>
/// <param name="isInHandout">Tells whether the tool runs in a student's repository, where only the students' commands are
/// described.</param>
internal sealed class Overview(IReadOnlyList<Audience> audiences, Func<bool> isInHandout) : SynchronousCommandLineAction
{
    /// <summary>The error message for <c>labs</c> without a command.</summary>
    public static string FirstSteps => $"""
        no command given. To begin:

          {ShellWord.Launcher} list         shows the labs; each has its task in labs/LAB/README.md
          {ShellWord.Launcher} grade LAB    tests your code in labs/LAB/src, and shows its points
          {ShellWord.Launcher} status       shows your last points, and what to do next
          {ShellWord.Launcher} --help       lists the commands for students and course staff
        """;

    /// <summary>Lets <c>--help</c> work even if the rest of the command line is incomplete or wrong.</summary>
    public override bool ClearsParseErrors => true;

    /// <inheritdoc/>
    public override int Invoke(ParseResult parseResult)
    {
        // Subcommands inherit the root's help option, so 'labs grade --help' also ends up here. It gets the default help.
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

    // This text is long, and a small terminal shows only its end, so the example comes last.
    private IEnumerable<string> ForAll(RootCommand root) =>
    [
        $"{root.Description}", "", "Usage:", "  labs COMMAND [options]",
        .. audiences.SelectMany(audience => Table(audience).Prepend($"Commands for {audience.Name}:").Prepend("")),
        "", "'labs COMMAND --help' lists a command's options, and 'labs --version' prints the version.",
        "", .. Example(),
    ];

    private IEnumerable<string> ForStudents()
    {
        string launcher = ShellWord.Launcher;
        var staffCommands = Audience.CommandsOf(audiences).Except(audiences[0].Commands).Select(command => command.Name);
        return
        [
            "Tests your code in labs/LAB/src, and explains its failures.", "", .. Example(), "",
            $"Usage: {launcher} COMMAND [options]", "",
            .. Table(audiences[0]), "",
            .. ReportLine.WrapProse($"Course staff also use: {string.Join(", ", staffCommands)}."), "",
            "To begin, read labs/README.md. Then:",
            $"  {launcher} watch LAB         runs your code each time you save",
            $"  {launcher} grade LAB         shows your points, and the failure to fix first",
            $"  {launcher} COMMAND --help    lists the options of a command",
        ];
    }

    private IEnumerable<string> Table(Audience audience)
    {
        // Use the longest name of all groups, so that the groups' tables line up.
        int width = Audience.CommandsOf(audiences).Max(command => command.Name.Length);
        return audience.Commands.Select(command => $"  {command.Name.PadRight(width)}  {command.Description}");
    }
}
