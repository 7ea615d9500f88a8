using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;

namespace Labs.Grader.Tests;

/// <summary>Does the work of <c>kill</c>, <c>mkfifo</c> and <c>sleep</c>, which a machine may lack.</summary>
internal static class Unix
{
    /// <summary>Sends a signal by name, such as <c>INT</c>.</summary>
    public static void Send(string signal, int process)
    {
        using var shell = Process.Start("/bin/sh", ["-c", $"kill -s {signal} {process}"]);
        shell.WaitForExit();
    }

    /// <summary>Starts a process that waits until it is killed, or until this one ends.</summary>
    public static Process StartIdleProcess() =>
        Process.Start(new ProcessStartInfo("/bin/sh", ["-c", "read line"]) { RedirectStandardInput = true, UseShellExecute = false })!;

    /// <summary>Makes a named pipe.</summary>
    public static void MakePipe(string path)
    {
        int status = MakeFifo(Encoding.UTF8.GetBytes(path + '\0'), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        Assert.That(status, Is.Zero, $"the pipe {path} can't be made");
    }

    [DllImport("libc", EntryPoint = "mkfifo")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int MakeFifo(byte[] path, UnixFileMode mode);
}
