using System.Runtime.InteropServices;

[assembly: DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]

namespace Labs.Grader.Processes;

/// <summary>Imports of the C library functions that several classes share. They don't exist on Windows, and <c>prctl</c> exists only on
/// Linux.</summary>
internal static class Libc
{
    [DllImport("libc", EntryPoint = "close")]
    public static extern int Close(int file);

    [DllImport("libc", EntryPoint = "setsid")]
    public static extern int SetSid();

    [DllImport("libc", EntryPoint = "prctl")]
    public static extern int Prctl(int option, nuint a, nuint b, nuint c, nuint d);
}
