namespace Labs.Grader;

/// <summary>Recognizes the errors of a disk that is full.</summary>
internal static class FullDisk
{
    private const int NoSpace = 28;
    private const int DiskFullOnWindows = unchecked((int)0x80070070);
    private const int HandleDiskFullOnWindows = unchecked((int)0x80070027);

    private static int QuotaExceeded => OperatingSystem.IsLinux() ? 122 : 69;

    /// <summary>Returns the message for the user; null if the error has another cause.</summary>
    public static string? Explain(Exception error)
    {
        bool isFull = error.HResult is NoSpace or DiskFullOnWindows or HandleDiskFullOnWindows || error.HResult == QuotaExceeded;
        return error is IOException && isFull ? $"the disk is full ({error.Message.TrimEnd('.')}); free some space, and try again" : null;
    }
}
