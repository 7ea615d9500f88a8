using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Labs.Grader.Processes;

/// <summary>Kills this process if the <c>dotnet run</c> that launched it dies.</summary>
/// <remarks>Otherwise a long-running command would live on as an orphan, which Ctrl-C no longer reaches.</remarks>
internal static class ParentWatch
{
    /// <summary>Starts watching in the background. Does nothing on Windows, or if the parent process is not <c>dotnet</c>.</summary>
    public static void Start()
    {
        if (OperatingSystem.IsWindows()) return;
        int parent = GetPpid();
        if (NameOf(parent) != "dotnet") return;
        new Thread(() =>
        {
            // When a parent dies, another process adopts its children, so the parent id changes.
            while (GetPpid() == parent) Thread.Sleep(200);
            // No cleanup is needed: child processes, such as the servers of 'labs run', end when this process does.
            Process.GetCurrentProcess().Kill();
        })
        { IsBackground = true, Name = "parent" }.Start();
    }

    // Returns null if the process no longer exists.
    private static string? NameOf(int processId)
    {
        try
        {
            using var found = Process.GetProcessById(processId);
            return found.ProcessName;
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException)
        {
            return null;
        }
    }

    [DllImport("libc", EntryPoint = "getppid")]
    private static extern int GetPpid();
}
