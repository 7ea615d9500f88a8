using System.Diagnostics;
using System.Text;

namespace Labs.Grader.Tests;

/// <summary>Runs <c>labs run</c> as a process, and types commands at its prompt.</summary>
internal sealed class PromptProcess : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly StringBuilder _output = new();
    private readonly Process _process;

    /// <summary>Starts the command.</summary>
    public PromptProcess(params string[] arguments)
    {
        string program = Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? "labs.exe" : "labs");
        var start = new ProcessStartInfo(program, ["run", .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
            WorkingDirectory = LabsProcess.Root,
        };
        start.Environment["LABS_ROOT"] = LabsProcess.Root;
        start.Environment["LABS_CACHE"] = "off";
        _process = DefaultSignals.Start(start);
        _process.OutputDataReceived += (_, line) => Take(line.Data);
        _process.ErrorDataReceived += (_, line) => Take(line.Data);
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>All lines that the command has printed.</summary>
    public string Output
    {
        get
        {
            lock (_output) return _output.ToString();
        }
    }

    /// <summary>The processes that the command has started.</summary>
    public int[] Children => [.. Process.GetProcesses().Select(process => process.Id).Where(IsChild)];

    /// <summary>Types a command, and waits for some output.</summary>
    public void Type(string command, string expected)
    {
        _process.StandardInput.WriteLine(command);
        Assert.That(() => Output, Does.Contain(expected).After((int)Patience.TotalMilliseconds, 20));
    }

    /// <summary>Types the last commands, and waits for the end.</summary>
    /// <returns>The exit status.</returns>
    public int End(params string[] commands)
    {
        foreach (string command in commands) _process.StandardInput.WriteLine(command);
        _process.StandardInput.Close();
        Assert.That(_process.WaitForExit(Patience), Is.True, "the prompt did not end");
        _process.WaitForExit();
        return _process.ExitCode;
    }

    /// <summary>Ends the command like <c>kill -9</c>, so that it can't clean up. Other processes continue.</summary>
    public void Kill() => _process.Kill();

    /// <inheritdoc/>
    public void Dispose()
    {
        if (!_process.HasExited) _process.Kill(entireProcessTree: true);
        _process.Dispose();
    }

    private bool IsChild(int process)
    {
        string status = $"/proc/{process}/status";
        return File.Exists(status) && File.ReadLines(status).Contains($"PPid:\t{_process.Id}");
    }

    private void Take(string? line)
    {
        lock (_output) _output.Append(line).Append(line is null ? "" : "\n");
    }
}
