using System.Globalization;
using System.Runtime.InteropServices;
using Labs.Reporting;

namespace Labs.Grader.Processes;

/// <summary>Restricts the current process, with all its threads, as far as the system allows.</summary>
/// <remarks>Only Linux offers these restrictions, and they need no privileges. The verifier already refuses code that would need a sandbox.
/// The sandbox stops what the verifier misses.</remarks>
internal static class ProcessSandbox
{
    /// <summary>The features that an official grade requires.</summary>
    /// <remarks>A separate network is not one of them, because an ordinary user may not be allowed to create it.</remarks>
    public const SandboxFeatures Needed =
        AsStarted | SandboxFeatures.Session | SandboxFeatures.Files | SandboxFeatures.Programs | SandboxFeatures.Tcp
        | SandboxFeatures.Signals | SandboxFeatures.Sockets;

    /// <summary>The features whose absence a grade reports.</summary>
    /// <remarks>Each kernel with the needed features can limit reads. Only an unusual file system prevents it, and that must not stop the
    /// grading of a course.</remarks>
    public const SandboxFeatures Expected = Needed | SandboxFeatures.Reads;

    // Every child process has these two from its start.
    private const SandboxFeatures AsStarted = SandboxFeatures.Memory | SandboxFeatures.Environment;

    // Tells a restarted program which features it has inherited. A user's variables never reach a child process.
    private const string InheritedVariable = "GRADER_SANDBOX";

    private const int SetNoNewPrivs = 38; // PR_SET_NO_NEW_PRIVS
    private const int CloneNewNet = 0x40000000; // CLONE_NEWNET

    /// <summary>Enters the sandbox, with the access that the grader gave to this child process.</summary>
    /// <remarks>Landlock and a separate network restrict only the calling thread and the threads that it starts, but the runtime has
    /// started others before <c>Main</c>. So the restricted thread starts the program again in the same process, and this method returns
    /// only in that second run. It must be called before the process reads from its pipes.</remarks>
    /// <returns>The features that are active in all threads.</returns>
    public static SandboxFeatures Enter()
    {
        if (!OperatingSystem.IsLinux()) return AsStarted;
        var access = SandboxAccess.OfThisProcess();
        if (Environment.GetEnvironmentVariable(InheritedVariable) is { } inherited)
            return WithFilter((SandboxFeatures)int.Parse(inherited, CultureInfo.InvariantCulture), access, isForAllThreads: true);

        var session = Libc.SetSid() > 0 ? SandboxFeatures.Session : SandboxFeatures.None;
        Landlock.HoldPaths(access);
        Restart(session | RestrictThread(access));
        // The restart has failed, so some threads are still outside.
        return WithFilter(session, access, isForAllThreads: true);
    }

    /// <summary>Finds the sandbox features of this system, with a thread that enters the sandbox and ends.</summary>
    public static SandboxFeatures Probe()
    {
        if (!OperatingSystem.IsLinux()) return AsStarted;
        var (active, access) = (AsStarted, SandboxAccess.Reading());
        var thread = new Thread(
            () => active = WithFilter(SandboxFeatures.Session | RestrictThread(access), access, isForAllThreads: false));
        thread.Start();
        thread.Join();
        return active;
    }

    /// <summary>Warns an instructor who is about to run students' code; returns null if the system has all expected features.</summary>
    /// <param name="offered">The features of the system; see <see cref="Probe"/>.</param>
    public static string? WarningFor(SandboxFeatures offered) => (Expected & ~offered) is var missing and not SandboxFeatures.None
        ? $"This system lacks parts of the sandbox: {SandboxFeatureNames.Of(missing)}. In their place, only the compile-time checks protect "
            + "your machine and your files from submissions. A current Linux has all parts."
        : null;

    private static SandboxFeatures RestrictThread(SandboxAccess access)
    {
        // Without this, only root may use Landlock and filters.
        _ = Libc.Prctl(SetNoNewPrivs, 1, 0, 0, 0);
        bool hasLeftNetwork = access.Ports.Count == 0 && Unshare(CloneNewNet) == 0;
        return (hasLeftNetwork ? SandboxFeatures.Network : SandboxFeatures.None) | Landlock.RestrictThread(access);
    }

    // The filter comes last, because it forbids the restart.
    private static SandboxFeatures WithFilter(SandboxFeatures active, SandboxAccess access, bool isForAllThreads)
    {
        bool needsTcp = access.Ports.Count > 0;
        // Landlock protects the content of files, but not their modes, owners and times.
        if (!SystemCallFilter.TryInstall(needsTcp, isForAllThreads)) return AsStarted | (active & ~SandboxFeatures.Files);
        var filtered = SandboxFeatures.Programs | SandboxFeatures.Sockets | (needsTcp ? SandboxFeatures.None : SandboxFeatures.Tcp);
        return AsStarted | active | filtered;
    }

    private static void Restart(SandboxFeatures active)
    {
        string[] command = ChildStart.CommandLine(Environment.GetCommandLineArgs()[1..]);
        // Environment.SetEnvironmentVariable would change only the runtime's copy.
        if (SetEnv(InheritedVariable, ((int)active).ToString(CultureInfo.InvariantCulture), 1) == 0)
            _ = Execv(command[0], [.. command, null]);
    }

    [DllImport("libc", EntryPoint = "unshare")]
    private static extern int Unshare(int flags);

    // On Linux, "Ansi" means UTF-8.
    [DllImport("libc", EntryPoint = "setenv", CharSet = CharSet.Ansi, BestFitMapping = false, ThrowOnUnmappableChar = true)]
    private static extern int SetEnv(string name, string value, int overwrite);

    [DllImport("libc", EntryPoint = "execv", CharSet = CharSet.Ansi, BestFitMapping = false, ThrowOnUnmappableChar = true)]
    private static extern int Execv(string program, string?[] arguments);
}
