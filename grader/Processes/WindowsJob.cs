using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Labs.Grader.Processes;

/// <summary>Makes Windows kill the grader's child processes when the grader ends, as <see cref="ParentDeath"/> does on Linux.</summary>
/// <remarks>
/// <para>Each child is added to a job object that kills its processes when its last handle is closed. The grader never closes that handle,
/// so Windows closes it when the grader ends, even by a crash.</para>
/// <para>Errors are deliberately ignored. Without the job, only a paused child can outlive the grader, because a running child notices that
/// its pipe to the grader has closed.</para>
/// </remarks>
internal static class WindowsJob
{
    // From the Windows API: the information class JobObjectExtendedLimitInformation, the byte offset of LimitFlags in its structure, and
    // the flag JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE.
    private const int ExtendedLimitInformationClass = 9;
    private const int LimitFlagsOffset = 16;
    private const int KillOnClose = 0x2000;

    // Never close this handle: that would kill all children.
    private static readonly Lazy<nint> Job = new(Create);

    /// <summary>Ties a child process to the lifetime of this process. Does nothing on systems other than Windows.</summary>
    public static void Add(Process child)
    {
        if (OperatingSystem.IsWindows()) _ = AssignProcessToJobObject(Job.Value, child.SafeHandle);
    }

    private static nint Create()
    {
        nint job = CreateJobObjectW(0, 0);
        // A JOBOBJECT_EXTENDED_LIMIT_INFORMATION as raw bytes, because only one of its fields is set. Its size depends on the pointer size.
        byte[] limits = new byte[Environment.Is64BitProcess ? 144 : 112];
        BitConverter.TryWriteBytes(limits.AsSpan(LimitFlagsOffset), KillOnClose);
        _ = SetInformationJobObject(job, ExtendedLimitInformationClass, limits, limits.Length);
        return job;
    }

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern nint CreateJobObjectW(nint attributes, nint name);

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SetInformationJobObject(nint job, int kind, byte[] limits, int length);

    [DllImport("kernel32")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int AssignProcessToJobObject(nint job, SafeProcessHandle process);
}
