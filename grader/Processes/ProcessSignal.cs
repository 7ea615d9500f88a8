using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Labs.Grader.Processes;

/// <summary>Kills, pauses and resumes processes, like the command <c>kill</c>.</summary>
/// <remarks>A process that has already ended is ignored.</remarks>
internal static class ProcessSignal
{
    private const int OfProcess = 1; // P_PID
    private const int WithoutWaiting = 1; // WNOHANG
    private const int SigKill = 9; // SIGKILL

    // These differ between Linux and macOS.
    private static readonly int SigStop = OperatingSystem.IsLinux() ? 19 : 17; // SIGSTOP
    private static readonly int SigCont = OperatingSystem.IsLinux() ? 18 : 19; // SIGCONT
    private static readonly int Stopped = OperatingSystem.IsLinux() ? 2 : 8; // WSTOPPED

    // A process stops only once its disk has answered.
    private static readonly TimeSpan StopTimeMax = TimeSpan.FromSeconds(30);

    /// <summary>Kills a process with the group that it leads, and doesn't wait for its end.</summary>
    /// <remarks>.NET's way to kill a tree of processes stops them first. On macOS, that can block .NET as a pause would.</remarks>
    public static void Kill(Process process)
    {
        if (OperatingSystem.IsWindows()) process.Kill();
        else if (Kill(-process.Id, SigKill) != 0) _ = Kill(process.Id, SigKill);
    }

    /// <summary>Pauses a process, which doesn't notice it.</summary>
    public static void Pause(Process process)
    {
        if (OperatingSystem.IsWindows()) _ = NtSuspendProcess(process.SafeHandle);
        else if (Kill(process.Id, SigStop) == 0) TakeReportOfStop(process.Id);
    }

    public static void Resume(Process process) =>
        _ = OperatingSystem.IsWindows() ? NtResumeProcess(process.SafeHandle) : Kill(process.Id, SigCont);

    // On macOS, waitid reports a stopped child even if .NET asks only for those that have ended. Until someone takes that report, .NET
    // loops on it, and holds the lock that it needs to start a process or to wait for one. So this method must not use Process.
    private static void TakeReportOfStop(int process)
    {
        // This has room for a siginfo_t, whose first number stays 0 while there is no report.
        int[] report = new int[32];
        var watch = Stopwatch.StartNew();
        while (WaitId(OfProcess, process, report, Stopped | WithoutWaiting) == 0 && report[0] == 0 && watch.Elapsed < StopTimeMax)
            Thread.Sleep(1);
    }

    [DllImport("libc", EntryPoint = "waitid")]
    private static extern int WaitId(int kind, int process, [In, Out] int[] report, int options);

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int process, int signal);

    [DllImport("ntdll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int NtSuspendProcess(SafeProcessHandle process);

    [DllImport("ntdll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int NtResumeProcess(SafeProcessHandle process);
}
