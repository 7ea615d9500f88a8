using System.Globalization;
using System.Runtime.InteropServices;
using Labs.Reporting;

namespace Labs.Grader.Processes;

/// <summary>Lets a child process of the grader lock itself down, with all its threads, before it handles a submission.</summary>
/// <remarks>
/// <para>This is the second line of defence: the compile-time checks already refuse dangerous code, and the sandbox stops what they miss.
/// It exists only on Linux. Its parts are applied in this order, and each provides the <see cref="SandboxFeatures"/> flags shown:</para>
/// <list type="number">
/// <item>A new session detaches the process from the user's terminal (<c>Session</c>).</item>
/// <item>An empty network namespace cuts off all networking, unless ports were granted (<c>Network</c>). Only this part needs
/// privileges.</item>
/// <item><see cref="Landlock"/> forbids changing files (<c>Files</c>), reading files (<c>Reads</c>) and using TCP ports (<c>Tcp</c>),
/// except those that were granted. It also forbids signalling outside processes (<c>Signals</c>).</item>
/// <item>A seccomp <see cref="SystemCallFilter"/> forbids starting programs (<c>Programs</c>), opening non-TCP sockets (<c>Sockets</c>),
/// and changing file metadata. If no port was granted, it forbids TCP sockets too (<c>Tcp</c>).</item>
/// </list>
/// <para>Each part is best effort. Instead of failing, the methods return the features that are active, and the caller decides whether
/// those are enough. So a feature must never be reported unless it is really in force.</para>
/// </remarks>
internal static class ProcessSandbox
{
    /// <summary>The features without which <c>--require-isolation</c> refuses to run a submission.</summary>
    /// <remarks>A network namespace is not one of them, because an ordinary user may not be allowed to create it.</remarks>
    public const SandboxFeatures Needed =
        AlwaysActive | SandboxFeatures.Session | SandboxFeatures.Files | SandboxFeatures.Programs | SandboxFeatures.Tcp
        | SandboxFeatures.Signals | SandboxFeatures.Sockets;

    /// <summary>The features whose absence is worth a warning.</summary>
    /// <remarks>Every kernel with the <see cref="Needed"/> features can also limit reads, but some unusual file systems prevent it. That
    /// must not stop the grading of a course, so limiting reads is expected but not required.</remarks>
    public const SandboxFeatures Expected = Needed | SandboxFeatures.Reads;

    // A limited heap and a filtered environment. The grader sets these up when it launches a child process, on every operating system.
    private const SandboxFeatures AlwaysActive = SandboxFeatures.Memory | SandboxFeatures.Environment;

    // Marks the second run of the program (see Enter), and tells it which features the first run activated. A user can't set it from
    // outside, because the grader passes only an allowlist of environment variables to a child.
    private const string InheritedFeaturesVariable = "GRADER_SANDBOX";

    private const int SetNoNewPrivs = 38; // PR_SET_NO_NEW_PRIVS
    private const int CloneNewNet = 0x40000000; // CLONE_NEWNET

    /// <summary>Enters the sandbox, keeping the access that the grader granted to this child process.</summary>
    /// <remarks>Landlock and the network namespace apply only to the calling thread and the threads that it starts later, but the runtime
    /// has started other threads before <c>Main</c>. So the calling thread restricts itself, and then restarts the program with
    /// <c>execv</c>, which ends all other threads. The second run calls this method again, adds the seccomp filter, and returns. The
    /// restart discards all memory, so call this method before reading any message from the grader.</remarks>
    /// <returns>The features that are active in all threads.</returns>
    public static SandboxFeatures Enter()
    {
        if (!OperatingSystem.IsLinux()) return AlwaysActive;
        // The grader passes the granted paths and ports in environment variables, which survive the restart.
        var access = SandboxAccess.OfThisProcess();
        if (Environment.GetEnvironmentVariable(InheritedFeaturesVariable) is { } inherited)
            return InstallFilter((SandboxFeatures)int.Parse(inherited, CultureInfo.InvariantCulture), access, isForAllThreads: true);

        var session = Libc.SetSid() > 0 ? SandboxFeatures.Session : SandboxFeatures.None;
        // Keep the granted paths open across the restart. On some file systems, Landlock's rule for a path lasts only while it is open.
        Landlock.HoldPaths(access);
        Restart(session | RestrictThread(access));
        // Only reached if the restart failed. Other threads are then unrestricted, so the features of RestrictThread don't count.
        return InstallFilter(session, access, isForAllThreads: true);
    }

    /// <summary>Finds out which features this system offers, by restricting a throwaway thread. The rest of the process is
    /// unaffected.</summary>
    /// <remarks>A new session would affect the whole process, so that feature is assumed and not tested.</remarks>
    public static SandboxFeatures Probe()
    {
        if (!OperatingSystem.IsLinux()) return AlwaysActive;
        // Probe with the least access that a child gets: reading the files of the grader, .NET and the system, and no ports.
        var (active, access) = (AlwaysActive, SandboxAccess.Reading());
        var thread = new Thread(
            () => active = InstallFilter(SandboxFeatures.Session | RestrictThread(access), access, isForAllThreads: false));
        thread.Start();
        thread.Join();
        return active;
    }

    /// <summary>Returns a warning for an instructor who is about to run students' code; null if no expected feature is missing.</summary>
    /// <param name="offered">The features of the system; see <see cref="Probe"/>.</param>
    public static string? WarningFor(SandboxFeatures offered) => (Expected & ~offered) is var missing and not SandboxFeatures.None
        ? $"This system lacks parts of the sandbox: {SandboxFeatureNames.Of(missing)}. In their place, only the compile-time checks protect "
            + "your machine and your files from submissions. A current Linux has all parts."
        : null;

    private static SandboxFeatures RestrictThread(SandboxAccess access)
    {
        // Turn on no_new_privs. Without it, only root may use Landlock and seccomp.
        _ = Libc.Prctl(SetNoNewPrivs, 1, 0, 0, 0);
        // A process that needs TCP ports must stay in the machine's network namespace.
        bool hasLeftNetwork = access.Ports.Count == 0 && Unshare(CloneNewNet) == 0;
        return (hasLeftNetwork ? SandboxFeatures.Network : SandboxFeatures.None) | Landlock.RestrictThread(access);
    }

    // Installs the seccomp filter, and returns all features that are then active. This must be the last step, because the filter forbids
    // the execv of the restart.
    private static SandboxFeatures InstallFilter(SandboxFeatures active, SandboxAccess access, bool isForAllThreads)
    {
        bool needsTcp = access.Ports.Count > 0;
        // Files are not fully protected without the filter, because Landlock doesn't cover their modes, owners and times.
        if (!SystemCallFilter.TryInstall(needsTcp, isForAllThreads))
            return AlwaysActive | (active & ~SandboxFeatures.Files);
        var fromFilter = SandboxFeatures.Programs | SandboxFeatures.Sockets | (needsTcp ? SandboxFeatures.None : SandboxFeatures.Tcp);
        return AlwaysActive | active | fromFilter;
    }

    // Replaces the running program with a fresh copy of itself. Returns only on failure.
    private static void Restart(SandboxFeatures active)
    {
        // CommandLine prepends the executable, or "dotnet" and the assembly, depending on how this process was started.
        string[] command = ChildStart.CommandLine(Environment.GetCommandLineArgs()[1..]);
        // Environment.SetEnvironmentVariable would change only the runtime's copy of the environment, which execv doesn't pass on.
        if (SetEnv(InheritedFeaturesVariable, ((int)active).ToString(CultureInfo.InvariantCulture), overwrite: 1) == 0)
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
