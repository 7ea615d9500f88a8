namespace Labs.Testing;

/// <summary>A lock that keeps threads and processes from using the same files at once, such as two builds in one folder.</summary>
/// <remarks>Holding the lock means having a lock file open. .NET enforces this with a sharing mode on Windows, and with <c>flock</c>
/// elsewhere. So the operating system releases the lock when its process ends, and a lock file that a crashed process left behind blocks
/// nobody.</remarks>
internal static class FileLock
{
    // The time between two attempts to take the lock.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>Takes the lock without waiting, and holds it until the result is disposed.</summary>
    /// <param name="isShared">True for a reader's lock, which others may hold at the same time if they also ask for a shared lock.</param>
    /// <exception cref="IOException">Someone else holds the lock, or the file can't be opened.</exception>
    public static IDisposable Take(string path, FileOptions options = FileOptions.None, bool isShared = false)
    {
        // A shared lock opens the file read-only, because on a network file system .NET skips the shared lock of a writable file.
        var (access, share) = isShared ? (FileAccess.Read, FileShare.Read) : (FileAccess.ReadWrite, FileShare.None);
        return new FileStream(path, FileMode.OpenOrCreate, access, share, bufferSize: 0, options);
    }

    /// <summary>Blocks until the lock is free, and holds it until the result is disposed.</summary>
    /// <param name="patience">The timeout. With zero, the lock is tried once.</param>
    /// <param name="waiting">Called if the first attempt fails, so that the caller can tell the user about the wait.</param>
    /// <param name="isShared">As for <see cref="Take"/>.</param>
    /// <returns>The lock, or null after the timeout.</returns>
    public static IDisposable? TryTake(
        string path, TimeSpan patience, Action? waiting = null, bool isShared = false, CancellationToken cancel = default)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        for (var waited = TimeSpan.Zero; waited <= patience; waited += Pause)
        {
            cancel.ThrowIfCancellationRequested();
            try
            {
                return Take(path, isShared: isShared);
            }
            catch (IOException error) when (MeansHeld(error))
            {
                if (waited == TimeSpan.Zero) waiting?.Invoke();
                Thread.Sleep(Pause);
            }
        }

        return null;
    }

    // Other errors, such as a read-only disk, don't go away by waiting. Windows reports a sharing or lock violation. Elsewhere, the code is
    // EWOULDBLOCK, whose number differs between Linux and macOS.
    private static bool MeansHeld(IOException error) =>
        OperatingSystem.IsWindows() ? (error.HResult & 0xFFFF) is 32 or 33 : error.HResult == (OperatingSystem.IsLinux() ? 11 : 35);
}
