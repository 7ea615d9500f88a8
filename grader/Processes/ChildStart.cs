using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.IO.Pipes;
using System.Reflection;
using System.Text;

namespace Labs.Grader.Processes;

/// <summary>Launches the grader's own executable as a child process for untrusted code, with two pipes and a limited heap.</summary>
/// <remarks>One pipe carries the grader's <i>orders</i> to the child, and the other carries the child's <i>reports</i> back. The child
/// inherits both, and finds their handles in its arguments. It gets only an allowlist of the user's environment variables, so that a
/// submission can't read secrets from them. On Linux, the child restricts its own access to files and the network once it runs
/// (<see cref="ProcessSandbox"/>).</remarks>
internal static class ChildStart
{
    // Only one child is started at a time, because a new process inherits every inheritable handle that is open at that moment. If child B
    // inherited child A's pipes, they would stay open after A's death, and the grader would not notice that death.
    private static readonly Lock Starting = new();

    // With less memory, the runtime can't even start and report an error.
    private const long MemoryMin = 48L * 1024 * 1024;

    // The grader can pause a child, which then doesn't read its pipe. With Windows' default buffer of 4 KB, a few orders would block the
    // grader. Zero selects the system's default.
    private static readonly int PipeBytes = OperatingSystem.IsWindows() ? 64 * 1024 : 0;

    // The environment variables that .NET needs in order to run. A submission may see them, so add nothing that could be secret.
    private static readonly string[] InheritedVariables =
    [
        "PATH", "HOME", "TMPDIR", "TEMP", "SystemRoot", "LD_LIBRARY_PATH", "DYLD_LIBRARY_PATH",
        "DOTNET_ROOT", "DOTNET_ROOT_X64", "DOTNET_ROOT_ARM64", "DOTNET_ROLL_FORWARD", "DOTNET_ROLL_FORWARD_TO_PRERELEASE",
        // The project's own tests set the next variable to 0, to make their short-lived processes start faster.
        "DOTNET_EnableWriteXorExecute",
    ];

    // Turned off in every child: the server and background modes of the garbage collector, and the runtime's debugging endpoints.
    private static readonly string[] DisabledRuntimeFeatures = ["DOTNET_gcServer", "DOTNET_gcConcurrent", "DOTNET_EnableDiagnostics"];

    /// <summary>Starts a child process.</summary>
    /// <param name="kind">The child's role: the hidden subcommand that selects it, its runtime settings, and what it may access.</param>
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
                var process = Process.Start(BuildStartInfo(kind, CommandLine(arguments), memory))!;
                // Makes Windows kill the child when the grader exits. It does nothing on other systems.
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
                // Close the grader's copies of the child's ends, or the pipes would stay open after the child dies.
                orders.DisposeLocalCopyOfClientHandle();
                reports.DisposeLocalCopyOfClientHandle();
            }
        }
    }

    /// <summary>Returns the command line, executable first, that starts another instance of the grader with the given arguments.</summary>
    public static string[] CommandLine(string[] arguments)
    {
        string program = Environment.ProcessPath ?? throw new InvalidOperationException("the path of the grader's program is unknown");
        string graderAssembly = typeof(ChildStart).Assembly.Location;
        // Repeat the way this process was started: through "dotnet" with the path of the assembly, or through the grader's own executable.
        if (Path.GetFileNameWithoutExtension(program).StartsWith("dotnet", StringComparison.OrdinalIgnoreCase))
            return [program, graderAssembly, .. arguments];
        if (Assembly.GetEntryAssembly() == typeof(ChildStart).Assembly) return [program, .. arguments];

        // Another program has loaded the grader, such as testhost.exe on Windows. Use the executable next to the grader's assembly.
        return [Path.ChangeExtension(graderAssembly, OperatingSystem.IsWindows() ? ".exe" : null), .. arguments];
    }

    private static ProcessStartInfo BuildStartInfo(ChildKind kind, string[] commandLine, long memory)
    {
        var command = new ProcessStartInfo(commandLine[0], commandLine[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
            UseShellExecute = false,
            WorkingDirectory = AppContext.BaseDirectory,
        };
        // Ignore case, because Git Bash spells SystemRoot in capitals, and without that variable Windows can't open sockets.
        foreach (string name in command.Environment.Keys.Except(InheritedVariables, StringComparer.OrdinalIgnoreCase).ToList())
            command.Environment.Remove(name);
        foreach (string name in DisabledRuntimeFeatures)
            command.Environment[name] = "0";
        // The runtime parses these settings as hexadecimal numbers.
        foreach (var (name, value) in kind.Settings.Append(("DOTNET_GCHeapHardLimit", memory)))
            command.Environment[name] = value.ToString("x", CultureInfo.InvariantCulture);
        // Tell the child, through more variables, which files and ports its sandbox must still allow.
        kind.Access.WriteTo(command.Environment);
        return command;
    }
}
