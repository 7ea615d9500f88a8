using System.Diagnostics;

namespace Labs.Grader.Tests;

/// <summary>Runs the grader's commands with the labs beside these tests. Most commands run in this process; those that a test interrupts or
/// kills run in a separate one.</summary>
internal sealed class LabsProcess : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly Process _process;
    private readonly Task<string> _output;
    private readonly Task<string> _error;

    private LabsProcess(string root, string folder, string[] arguments)
    {
        string program = Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? "labs.exe" : "labs");
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
            WorkingDirectory = folder,
        };
        start.Environment["LABS_ROOT"] = root;
        start.Environment["LABS_CACHE"] = "off";
        // These tests may run in a job of GitHub, whose log the grader must not use.
        start.Environment.Remove("GITHUB_ACTIONS");
        _process = DefaultSignals.Start(start);
        _output = _process.StandardOutput.ReadToEndAsync();
        _error = _process.StandardError.ReadToEndAsync();
    }

    /// <summary>The folder with the labs for these tests.</summary>
    public static string Root { get; } = Path.Combine(Labs.Testing.Repository.RootAbove(AppContext.BaseDirectory)!, "grader", "tests");

    /// <summary>The process's number.</summary>
    public int Id => _process.Id;

    /// <summary>Runs a command to its end.</summary>
    public static Outcome Run(params string[] arguments) => RunIn(Root, arguments);

    /// <summary>Runs a command to its end in a folder.</summary>
    public static Outcome RunIn(string folder, params string[] arguments) => RunWith([], folder, arguments);

    /// <summary>Runs a command to its end in a folder, with environment variables.</summary>
    public static Outcome RunWith((string Name, string Value)[] environment, string folder, params string[] arguments) =>
        CommandHost.Run([("LABS_ROOT", Root), .. environment], folder, arguments);

    /// <summary>Runs <c>labs run</c> in a repository, with a script for its prompt.</summary>
    public static Outcome RunScript(string root, string[] arguments, params string[] commands) =>
        CommandHost.Run([("LABS_ROOT", root)], root, ["run", .. arguments], string.Join('\n', commands));

    /// <summary>Starts the built program.</summary>
    public static LabsProcess Start(string folder, params string[] arguments) => new(Root, folder, arguments);

    /// <summary>Runs a command in another repository, in its own process. One process can load only one build of a suite.</summary>
    public static Outcome RunApart(string root, params string[] arguments)
    {
        using var process = new LabsProcess(root, root, arguments);
        return process.End();
    }

    /// <summary>Waits for the end of the command.</summary>
    public Outcome End()
    {
        Assert.That(_process.WaitForExit(Patience), Is.True, "the grader did not end");
        return new Outcome(_process.ExitCode, _output.GetAwaiter().GetResult(), _error.GetAwaiter().GetResult());
    }

    /// <summary>Sends a signal by name.</summary>
    public void Send(string signal) => Unix.Send(signal, Id);

    /// <inheritdoc/>
    public void Dispose()
    {
        if (!_process.HasExited) _process.Kill(entireProcessTree: true);
        _process.Dispose();
    }

    /// <summary>The result of a command.</summary>
    internal sealed record Outcome(int Status, string Output, string Error);
}
