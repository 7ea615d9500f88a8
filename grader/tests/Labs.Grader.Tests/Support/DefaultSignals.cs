using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Labs.Grader.Tests;

/// <summary>Starts programs that can be interrupted. A program inherits the ignored signals of its parent, and programs that a shell runs
/// in the background, or <c>nohup</c> starts, ignore some signals that ask them to end.</summary>
internal static class DefaultSignals
{
    // SIGHUP, SIGINT and SIGQUIT have the same numbers on every Unix.
    private static readonly int[] Numbers = [1, 2, 3];

    // The structure that sigaction uses has at most 152 bytes. With zeros only, it means the default action.
    private const int ActionLength = 256;

    private static readonly Lock Starting = new();

    /// <summary>Starts a program that ignores no signal.</summary>
    public static Process Start(ProcessStartInfo start)
    {
        if (OperatingSystem.IsWindows()) return Process.Start(start)!;
        lock (Starting)
        {
            byte[][] previous = [.. Numbers.Select(number => Exchange(number, new byte[ActionLength]))];
            try
            {
                return Process.Start(start)!;
            }
            finally
            {
                for (int i = 0; i < previous.Length; i++) Exchange(Numbers[i], previous[i]);
            }
        }
    }

    private static byte[] Exchange(int signal, byte[] action)
    {
        byte[] previous = new byte[ActionLength];
        Assert.That(SetAction(signal, action, previous), Is.Zero, $"the action of signal {signal} can't be set");
        return previous;
    }

    [DllImport("libc", EntryPoint = "sigaction")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetAction(int signal, byte[] action, byte[] previous);
}
