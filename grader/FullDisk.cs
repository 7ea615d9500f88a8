namespace Labs.Grader;

/// <summary>Recognizes errors caused by a full disk or an exceeded quota, so that the user gets advice instead of a stack trace.</summary>
/// <remarks>.NET has no exception type for these errors. The HResult of the <see cref="IOException"/> holds the system's error code: the
/// errno on Unix, and a wrapped Win32 code on Windows.</remarks>
internal static class FullDisk
{
    private const int NoSpace = 28; // ENOSPC
    private const int DiskFullOnWindows = unchecked((int)0x80070070); // ERROR_DISK_FULL
    private const int HandleDiskFullOnWindows = unchecked((int)0x80070027); // ERROR_HANDLE_DISK_FULL

    // EDQUOT, whose number differs between Linux and macOS.
    private static int QuotaExceeded => OperatingSystem.IsLinux() ? 122 : 69;

    /// <summary>Returns the message for the user; null if the error has another cause.</summary>
    public static string? Explain(Exception error)
    {
        bool isFull = error.HResult is NoSpace or DiskFullOnWindows or HandleDiskFullOnWindows || error.HResult == QuotaExceeded;
        return error is IOException && isFull ? $"the disk is full ({error.Message.TrimEnd('.')}); free some space, and try again" : null;
    }
}
