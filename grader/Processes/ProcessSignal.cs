using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Labs.Grader.Processes;

/// <summary>Kills, pauses and resumes processes, like the command <c>kill</c>.</summary>
/// <remarks>A process that has already ended is ignored.</remarks>
internal static class ProcessSignal
{
    /// <summary>Kills a process, and doesn't wait for its end.</summary>
    public static void Kill(Process process)
    {
        if (OperatingSystem.IsWindows()) process.Kill();
        else _ = Send(process.Id, 9);
    }

    /// <summary>Pauses a process, which doesn't notice it.</summary>
    public static void Pause(Process process) =>
        _ = OperatingSystem.IsWindows() ? NtSuspendProcess(process.SafeHandle) : Send(process.Id, OperatingSystem.IsLinux() ? 19 : 17);

    /// <summary>Resumes a paused process.</summary>
    public static void Resume(Process process) =>
        _ = OperatingSystem.IsWindows() ? NtResumeProcess(process.SafeHandle) : Send(process.Id, OperatingSystem.IsLinux() ? 18 : 19);

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Send(int process, int signal);

    [DllImport("ntdll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int NtSuspendProcess(SafeProcessHandle process);

    [DllImport("ntdll")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int NtResumeProcess(SafeProcessHandle process);
}
