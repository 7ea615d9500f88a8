using Labs.Grader.Commands;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;

namespace Labs.Grader.Tests;

/// <summary>Runs commands of the grader in this process, from any number of threads. They share the compiler and the workers, because
/// starting these takes longer than most tests.</summary>
internal static class CommandHost
{
    private static readonly IReadOnlyList<string> RealLabs = new LabCatalog(Installation.Folder).Labs();

    static CommandHost() => KeptProcesses.IsOn = true;

    /// <summary>Runs a command to its end.</summary>
    /// <param name="environment">All of the command's environment variables. Of two with the same name, the later one counts.</param>
    /// <param name="folder">The working directory.</param>
    /// <param name="arguments">The arguments after <c>labs</c>.</param>
    /// <param name="input">The text that the command can read.</param>
    public static LabsProcess.Outcome Run((string Name, string Value)[] environment, string folder, string[] arguments, string input = "")
    {
        BuildSuites(lab => arguments is [_, var named, ..] && named == lab);
        using var typed = new StringReader(input);
        // The program ends redirected lines like this on Windows, too.
        using var printed = new StringWriter { NewLine = "\n" };
        using var errors = new StringWriter { NewLine = "\n" };
        var context = new CommandContext(typed, TextWriter.Synchronized(printed), TextWriter.Synchronized(errors), folder, Variable);
        int status = CommandLine.Run(arguments, context);
        // Tables have the line ends of the system.
        string output = printed.ToString().Replace(Environment.NewLine, "\n", StringComparison.Ordinal);
        return new LabsProcess.Outcome(status, output, errors.ToString());

        string? Variable(string name) => environment.LastOrDefault(variable => variable.Name == name).Value;
    }

    /// <summary>Builds some of the repository's suites, so that a command's output doesn't depend on what was built before.</summary>
    public static void BuildSuites(Func<string, bool> isNeeded)
    {
        foreach (string lab in RealLabs.Where(isNeeded)) new SuiteBuild(new LabCatalog(Installation.Folder), lab).FindOrBuild();
    }

    /// <summary>Creates a context for code whose output doesn't matter.</summary>
    public static CommandContext Silent(CancellationToken cancel = default) =>
        new(TextReader.Null, TextWriter.Null, TextWriter.Null, LabsProcess.Root, _ => null) { Cancel = cancel };
}
