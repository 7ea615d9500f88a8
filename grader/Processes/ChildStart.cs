using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.IO.Pipes;
using System.Reflection;
using System.Text;

namespace Labs.Grader.Processes;

/// <summary>Starts child processes of the grader, isolated from the user's environment.</summary>
internal static class ChildStart
{
    // A process inherits all inheritable pipe handles that are open when it starts. If it held the pipes of another child, that child's
    // death would go unnoticed. So only one process starts at a time.
    private static readonly Lock Starting = new();

    // With less memory, the runtime can't even start and report an error.
    private const long MemoryMin = 48L * 1024 * 1024;

    // With the default of Windows, 4 KB, a few orders for a paused child would block the grader. Zero keeps the default elsewhere.
    private static readonly int PipeBytes = OperatingSystem.IsWindows() ? 64 * 1024 : 0;

    // The variables that the runtime needs; none is private.
    private static readonly string[] InheritedVariables =
    [
        "PATH", "HOME", "TMPDIR", "TEMP", "SystemRoot", "LD_LIBRARY_PATH", "DYLD_LIBRARY_PATH",
        "DOTNET_ROOT", "DOTNET_ROOT_X64", "DOTNET_ROOT_ARM64", "DOTNET_ROLL_FORWARD", "DOTNET_ROLL_FORWARD_TO_PRERELEASE",
        // The project's own tests turn this off, because their short processes then start faster.
        "DOTNET_EnableWriteXorExecute",
    ];

    private static readonly string[] SwitchedOff = ["DOTNET_gcServer", "DOTNET_gcConcurrent", "DOTNET_EnableDiagnostics"];

    /// <summary>Starts a child process.</summary>
    /// <param name="memory">The heap's size limit, in bytes.</param>
    /// <exception cref="ArgumentOutOfRangeException">The limit is too small to start the runtime.</exception>
    /// <exception cref="GraderException">The system refuses to start the process.</exception>
    /// <returns>The process, the pipe for orders, and the pipe for reports.</returns>
    public static (Process Process, AnonymousPipeServerStream Orders, AnonymousPipeServerStream Reports) Start(ChildKind kind, long memory)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(memory, MemoryMin);
        lock (Starting)
        {
            var orders = new AnonymousPipeServerStream(PipeDirection.Out, HandleInheritability.Inheritable, PipeBytes);
            var reports = new AnonymousPipeServerStream(PipeDirection.In, HandleInheritability.Inheritable, PipeBytes);
            string[] arguments = [kind.Verb, orders.GetClientHandleAsString(), reports.GetClientHandleAsString()];
            try
            {
                var process = Process.Start(Command(kind, CommandLine(arguments), memory))!;
                WindowsJob.Add(process);
                process.StandardInput.Close();
                return (process, orders, reports);
            }
            catch (Win32Exception error)
            {
                orders.Dispose();
                reports.Dispose();
                throw new GraderException($"a process of the grader can't start on this machine: {error.Message}");
            }
            finally
            {
                orders.DisposeLocalCopyOfClientHandle();
                reports.DisposeLocalCopyOfClientHandle();
            }
        }
    }

    /// <summary>Returns the program and all arguments that start the grader with some arguments.</summary>
    public static string[] CommandLine(string[] arguments)
    {
        string program = Environment.ProcessPath ?? throw new InvalidOperationException("the path of the grader's program is unknown");
        string own = typeof(ChildStart).Assembly.Location;
        if (Path.GetFileNameWithoutExtension(program).StartsWith("dotnet", StringComparison.OrdinalIgnoreCase))
            return [program, own, .. arguments];
        if (Assembly.GetEntryAssembly() == typeof(ChildStart).Assembly) return [program, .. arguments];

        // Another program has loaded the grader, such as testhost.exe on Windows.
        return [Path.ChangeExtension(own, OperatingSystem.IsWindows() ? ".exe" : null), .. arguments];
    }

    private static ProcessStartInfo Command(ChildKind kind, string[] line, long memory)
    {
        var command = new ProcessStartInfo(line[0], line[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
            UseShellExecute = false,
            WorkingDirectory = AppContext.BaseDirectory,
        };
        // Git Bash writes SYSTEMROOT in capitals. Without this variable, Windows opens no socket.
        foreach (string name in command.Environment.Keys.Except(InheritedVariables, StringComparer.OrdinalIgnoreCase).ToList())
            command.Environment.Remove(name);
        foreach (string name in SwitchedOff)
            command.Environment[name] = "0";
        foreach (var (name, value) in kind.Settings.Append(("DOTNET_GCHeapHardLimit", memory)))
            command.Environment[name] = value.ToString("x", CultureInfo.InvariantCulture);
        kind.Access.WriteTo(command.Environment);
        return command;
    }
}
