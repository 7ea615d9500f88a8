using System.Diagnostics;

namespace Labs.Grader.Tests;

/// <summary>A copy of the grader's program that a test may damage.</summary>
internal sealed class ProgramCopy : IDisposable
{
    // The grader must lie in its clone.
    private readonly string _folder = Path.Combine(AppContext.BaseDirectory, $"copy-{Path.GetRandomFileName()}");

    /// <summary>Copies the program.</summary>
    public ProgramCopy()
    {
        Directory.CreateDirectory(_folder);
        foreach (string file in Directory.GetFiles(AppContext.BaseDirectory)) File.Copy(file, PathOf(Path.GetFileName(file)));
    }

    /// <summary>More environment variables for each command.</summary>
    public Dictionary<string, string> Variables { get; } = new() { ["LABS_ROOT"] = LabsProcess.Root, ["LABS_CACHE"] = "off" };

    /// <summary>Returns the path of one of the program's files.</summary>
    public string PathOf(string name) => Path.Combine(_folder, name);

    /// <summary>Lets only the main process start: the others ask for a .NET that doesn't exist.</summary>
    public void BreakChildren()
    {
        string settings = PathOf("labs.runtimeconfig.json");
        File.WriteAllText(settings, File.ReadAllText(settings).Replace("\"10.0.", "\"99.0.", StringComparison.Ordinal));
    }

    /// <summary>Runs a command to its end.</summary>
    public LabsProcess.Outcome Run(string folder, params string[] arguments)
    {
        string settings = Path.Combine(AppContext.BaseDirectory, "labs.runtimeconfig.json");
        var start = new ProcessStartInfo("dotnet", ["exec", "--runtimeconfig", settings, PathOf("labs.dll"), .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
            WorkingDirectory = folder,
        };
        start.Environment.Remove("GITHUB_ACTIONS");
        foreach (var (name, value) in Variables) start.Environment[name] = value;
        using var process = Process.Start(start)!;
        process.StandardInput.Close();
        var error = process.StandardError.ReadToEndAsync();
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return new LabsProcess.Outcome(process.ExitCode, output, error.GetAwaiter().GetResult());
    }

    /// <inheritdoc/>
    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
