using System.Runtime.InteropServices;
using System.Text;

namespace Labs.Grader.Processes;

/// <summary>Checks whether root owns a file, by calling Linux's <c>statx</c>, because .NET has no API for a file's owner.</summary>
internal static class FileOwner
{
    private const int WorkingDirectory = -100; // AT_FDCWD
    private const uint RequestOwner = 8; // STATX_UID

    // 'struct statx' is read as an array of 32-bit words. These are its size and the index of 'stx_uid', which are the same on all
    // architectures.
    private const int StatusWords = 64;
    private const int OwnerWordIndex = 5;

    /// <summary>Whether a file is known to belong to root. False on systems other than Linux, and if the owner can't be
    /// determined.</summary>
    public static bool IsRoot(string path)
    {
        uint[] status = new uint[StatusWords];
        try
        {
            return OperatingSystem.IsLinux()
                && Statx(WorkingDirectory, Encoding.UTF8.GetBytes(path + '\0'), flags: 0, RequestOwner, status) == 0
                && status[OwnerWordIndex] == 0;
        }
        catch (EntryPointNotFoundException)
        {
            // This C library has no statx.
            return false;
        }
    }

    [DllImport("libc", EntryPoint = "statx")]
    private static extern int Statx(int folder, byte[] path, int flags, uint mask, [Out] uint[] status);
}
