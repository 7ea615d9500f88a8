using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Labs.Grader.Processes;

/// <summary>Ends the command after its parent <c>dotnet run</c> was killed, because Ctrl-C would no longer reach it.</summary>
internal static class ParentWatch
{
    /// <summary>Starts to watch the parent, if it is <c>dotnet run</c>.</summary>
    public static void Start()
    {
        if (OperatingSystem.IsWindows()) return;
        int parent = GetPpid();
        if (NameOf(parent) != "dotnet") return;
        new Thread(() =>
        {
            while (GetPpid() == parent) Thread.Sleep(200);
            // The servers end with this process.
            Process.GetCurrentProcess().Kill();
        })
        { IsBackground = true, Name = "parent" }.Start();
    }

    private static string? NameOf(int process)
    {
        try
        {
            using var found = Process.GetProcessById(process);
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
