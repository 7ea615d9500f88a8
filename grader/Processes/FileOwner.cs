using System.Runtime.InteropServices;
using System.Text;

namespace Labs.Grader.Processes;

/// <summary>Finds the owner of a file, for which .NET has no method.</summary>
internal static class FileOwner
{
    private const int WorkingDirectory = -100; // AT_FDCWD
    private const uint WantsOwner = 8; // STATX_UID

    // The size of 'struct statx' and the place of 'stx_uid', in words. They are the same on all processors.
    private const int StatusWords = 64;
    private const int OwnerWord = 5;

    /// <summary>Whether a file is known to belong to root. Only Linux can tell.</summary>
    public static bool IsRoot(string path)
    {
        uint[] status = new uint[StatusWords];
        try
        {
            return OperatingSystem.IsLinux()
                && Statx(WorkingDirectory, Encoding.UTF8.GetBytes(path + '\0'), 0, WantsOwner, status) == 0
                && status[OwnerWord] == 0;
        }
        catch (EntryPointNotFoundException)
        {
            return false;
        }
    }

    [DllImport("libc", EntryPoint = "statx")]
    private static extern int Statx(int folder, byte[] path, int flags, uint mask, [Out] uint[] status);
}
