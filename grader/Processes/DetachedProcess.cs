using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Labs.Grader.Processes;

/// <summary>Runs another instance of the grader as a daemon that outlives the command which started it, on Linux and macOS.</summary>
/// <remarks>The command calls <see cref="Start"/>, and the new process must call <see cref="Detach"/>. Unlike a
/// <see cref="ChildProcess{TReport}"/>, the daemon has no sandbox.</remarks>
internal static class DetachedProcess
{
    private const int GetDescriptorFlags = 1; // F_GETFD
    private const int StandardStreamCount = 3;

    /// <summary>Starts the daemon, without letting it hold on to the command's console or working directory.</summary>
    public static Process Start(params string[] arguments)
    {
        string[] commandLine = ChildStart.CommandLine(arguments);
        var command = new ProcessStartInfo(commandLine[0], commandLine[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
            WorkingDirectory = "/",
        };
        return Process.Start(command) ?? throw new InvalidOperationException("no process could be started");
    }

    /// <summary>Leaves the terminal's session, and closes inherited file descriptors other than the standard streams.</summary>
    /// <remarks>The command may have been run by a script that holds a pipe or a lock. If the daemon kept that descriptor open, whoever
    /// waits for the end of the pipe, or for the lock, would wait until the daemon exits.</remarks>
    public static void Detach()
    {
        _ = Libc.SetSid();
        foreach (string name in Directory.GetFileSystemEntries("/dev/fd"))
        {
            // The runtime's own files must stay open. It opens them with the close-on-exec flag, which an inherited descriptor can't have.
            // So close only the descriptors whose flags are 0.
            int descriptor = int.Parse(Path.GetFileName(name), CultureInfo.InvariantCulture);
            if (descriptor >= StandardStreamCount && Fcntl(descriptor, GetDescriptorFlags) == 0) _ = Libc.Close(descriptor);
        }
    }

    [DllImport("libc", EntryPoint = "fcntl")]
    private static extern int Fcntl(int descriptor, int command);
}
