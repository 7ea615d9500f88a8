using Labs.Grader.Commands;
using Labs.Grader.Processes;

namespace Labs.Grader.Tests;

/// <summary>Runs commands of the grader in this process, one at a time. They share the compiler and the workers, because starting these
/// takes longer than most tests.</summary>
internal static class CommandHost
{
    private static readonly Lock Running = new();

    static CommandHost() => KeptProcesses.IsOn = true;

    /// <summary>Runs a command to its end.</summary>
    /// <param name="environment">Environment variables. Those without a value are removed.</param>
    /// <param name="folder">The working directory.</param>
    /// <param name="arguments">The arguments after <c>labs</c>.</param>
    /// <param name="input">The text that the command can read.</param>
    public static LabsProcess.Outcome Run((string Name, string? Value)[] environment, string folder, string[] arguments, string input = "")
    {
        lock (Running)
        {
            var (previousInput, output, error, previousFolder) = (Console.In, Console.Out, Console.Error, Environment.CurrentDirectory);
            var variables = environment.Select(variable => (variable.Name, Environment.GetEnvironmentVariable(variable.Name))).ToList();
            using var typed = new StringReader(input);
            using var printed = new StringWriter();
            using var errors = new StringWriter();
            try
            {
                foreach (var (name, value) in environment) Environment.SetEnvironmentVariable(name, value);
                Environment.CurrentDirectory = folder;
                Console.SetIn(typed);
                Console.SetOut(printed);
                Console.SetError(errors);
                int status = CommandLine.Run(arguments);
                return new LabsProcess.Outcome(status, printed.ToString(), errors.ToString());
            }
            finally
            {
                Console.SetIn(previousInput);
                Console.SetOut(output);
                Console.SetError(error);
                Environment.CurrentDirectory = previousFolder;
                variables.Reverse();
                foreach (var (name, value) in variables) Environment.SetEnvironmentVariable(name, value);
            }
        }
    }
}
