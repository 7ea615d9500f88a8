namespace Labs.Testing;

/// <summary>A lock between threads and processes. The system releases it when its process ends.</summary>
/// <remarks>The lock is an open file, which .NET protects with a sharing mode on Windows, and with <c>flock</c> elsewhere. A file that
/// nobody has open locks nothing.</remarks>
internal static class FileLock
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>Takes the lock without waiting, and holds it until the result is disposed.</summary>
    /// <param name="isShared">Whether others may hold the lock at the same time, provided that they share it, too.</param>
    /// <exception cref="IOException">The lock is not free.</exception>
    public static IDisposable Take(string path, FileOptions options = FileOptions.None, bool isShared = false)
    {
        // On a network's file system, .NET takes a shared lock only for a file that is not open for writing.
        var (access, share) = isShared ? (FileAccess.Read, FileShare.Read) : (FileAccess.ReadWrite, FileShare.None);
        return new FileStream(path, FileMode.OpenOrCreate, access, share, bufferSize: 0, options);
    }

    /// <summary>Waits until the lock is free, and holds it until the result is disposed.</summary>
    /// <param name="patience">The longest wait.</param>
    /// <param name="waiting">Called once if the lock is not free.</param>
    /// <param name="isShared">As for <see cref="Take"/>.</param>
    /// <returns>The lock; null if it has not become free in time.</returns>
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
            catch (IOException) when (File.Exists(path))
            {
                if (waited == TimeSpan.Zero) waiting?.Invoke();
                Thread.Sleep(Pause);
            }
        }

        return null;
    }
}
