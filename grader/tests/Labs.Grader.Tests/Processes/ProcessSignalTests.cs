using System.Runtime.InteropServices;
using Labs.Grader.Processes;

namespace Labs.Grader.Tests;

/// <summary>Tests the pause of a process.</summary>
public sealed class ProcessSignalTests
{
    // These are WNOHANG, WSTOPPED and WNOWAIT of Linux.
    private const int PeekAtStop = 0x1000003;

    [Test]
    [Platform("Linux")]
    public void A_pause_leaves_no_report_on_which_the_runtime_would_loop_on_macOS()
    {
        using var child = Unix.StartIdleProcess();
        int[] report = new int[32];

        ProcessSignal.Pause(child);
        string? state = ThisKernel.Status($"/proc/{child.Id}", "State");
        int status = Wait(1, child.Id, report, PeekAtStop);
        ProcessSignal.Kill(child);

        Assert.That(state, Does.StartWith("T"));
        Assert.That((status, report[0]), Is.EqualTo((0, 0)));
        Assert.That(child.WaitForExit(TimeSpan.FromMinutes(1)), Is.True);
    }

    [DllImport("libc", EntryPoint = "waitid")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Wait(int kind, int process, [In, Out] int[] report, int options);
}
