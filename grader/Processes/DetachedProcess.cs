using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Labs.Grader.Processes;

/// <summary>A process of the grader that outlives the command which started it, on Linux and macOS.</summary>
internal static class DetachedProcess
{
    private const int GetFlags = 1; // F_GETFD
    private const int StandardFiles = 3;

    /// <summary>Starts the process, without the command's console and folder. It must call <see cref="Detach"/>.</summary>
    public static Process Start(params string[] arguments)
    {
        string[] line = ChildStart.CommandLine(arguments);
        var command = new ProcessStartInfo(line[0], line[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
            WorkingDirectory = "/",
        };
        return Process.Start(command) ?? throw new InvalidOperationException("no process could be started");
    }

    /// <summary>Leaves the terminal's session, and closes the files that this process has inherited.</summary>
    /// <remarks>A script that waits for the end of a pipe, or for a lock, would otherwise wait for this process.</remarks>
    public static void Detach()
    {
        _ = Libc.SetSid();
        foreach (string name in Directory.GetFileSystemEntries("/dev/fd"))
        {
            // The runtime's own files have the flag that closes them when a program starts.
            int file = int.Parse(Path.GetFileName(name), CultureInfo.InvariantCulture);
            if (file >= StandardFiles && Fcntl(file, GetFlags) == 0) _ = Libc.Close(file);
        }
    }

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Fcntl(int file, int command);
}
