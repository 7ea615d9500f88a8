using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Labs.Grader.Processes;

/// <summary>Kills, pauses and resumes child processes on every operating system, like the Unix command <c>kill</c>.</summary>
/// <remarks>.NET can't pause a process, so this class sends signals itself, or calls <c>ntdll</c> on Windows. Signalling a process that has
/// already ended does nothing.</remarks>
internal static class ProcessSignal
{
    private const int WaitByProcessId = 1; // P_PID
    private const int WaitNoHang = 1; // WNOHANG
    private const int SigKill = 9; // SIGKILL

    // These differ between Linux and macOS.
    private static readonly int SigStop = OperatingSystem.IsLinux() ? 19 : 17; // SIGSTOP
    private static readonly int SigCont = OperatingSystem.IsLinux() ? 18 : 19; // SIGCONT
    private static readonly int WaitForStopped = OperatingSystem.IsLinux() ? 2 : 8; // WSTOPPED

    // How long to wait for SIGSTOP to take effect. A process that is waiting for the disk stops only once the disk has responded.
    private static readonly TimeSpan StopTimeMax = TimeSpan.FromSeconds(30);

    /// <summary>Kills a process, on Unix along with its process group if it leads one, and doesn't wait for it to exit.</summary>
    /// <remarks>Don't use .NET's method for killing a process tree. It stops the processes first, which can hang .NET on macOS; see
    /// <see cref="ConsumeStopNotification"/>.</remarks>
    public static void Kill(Process process)
    {
        if (OperatingSystem.IsWindows()) process.Kill();
        // A negative id addresses the process group. That fails if the process doesn't lead a group.
        else if (Kill(-process.Id, SigKill) != 0) _ = Kill(process.Id, SigKill);
    }

    /// <summary>Freezes a process until <see cref="Resume"/>, without notifying it.</summary>
    public static void Pause(Process process)
    {
        if (OperatingSystem.IsWindows()) _ = NtSuspendProcess(process.SafeHandle);
        else if (Kill(process.Id, SigStop) == 0) ConsumeStopNotification(process.Id);
    }

    public static void Resume(Process process) =>
        _ = OperatingSystem.IsWindows() ? NtResumeProcess(process.SafeHandle) : Kill(process.Id, SigCont);

    // Waits until a child has stopped, and consumes the kernel's notification of the stop. This prevents a hang on macOS:
    // 1. .NET calls waitid to find children that have exited, but macOS also reports the stopped child.
    // 2. .NET doesn't consume that notification, so it gets it again in an endless loop.
    // 3. Meanwhile, .NET holds the lock that it needs to start a process or to wait for one. So this method must not use the Process class.
    private static void ConsumeStopNotification(int processId)
    {
        // Room for a siginfo_t (128 bytes on Linux). Its first field, si_signo, stays 0 until there is a notification.
        int[] info = new int[32];
        var waited = Stopwatch.StartNew();
        while (WaitId(WaitByProcessId, processId, info, WaitForStopped | WaitNoHang) == 0 && info[0] == 0 && waited.Elapsed < StopTimeMax)
            Thread.Sleep(1);
    }

    [DllImport("libc", EntryPoint = "waitid")]
    private static extern int WaitId(int idType, int processId, [In, Out] int[] info, int options);

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int processId, int signal);

    [DllImport("ntdll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int NtSuspendProcess(SafeProcessHandle process);

    [DllImport("ntdll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int NtResumeProcess(SafeProcessHandle process);
}
