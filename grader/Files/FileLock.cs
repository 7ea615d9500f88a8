namespace Labs.Grader.Files;

/// <summary>A lock between threads and processes. The system releases it when its process ends.</summary>
internal static class FileLock
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Takes the lock without waiting, and holds it until the result is disposed.</summary>
    /// <exception cref="IOException">The lock is not free.</exception>
    public static IDisposable Take(string path, FileOptions options = FileOptions.None) =>
        new FileStream(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0, options);

    /// <summary>Waits until the lock is free, and holds it until the result is disposed.</summary>
    /// <param name="patience">The longest wait.</param>
    /// <param name="waiting">Called once if the lock is not free.</param>
    /// <returns>The lock; null if it has not become free in time.</returns>
    public static IDisposable? TryTake(string path, TimeSpan patience, Action waiting, CancellationToken cancel)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        for (var waited = TimeSpan.Zero; waited <= patience; waited += Pause)
        {
            cancel.ThrowIfCancellationRequested();
            try
            {
                return Take(path);
            }
            catch (IOException) when (File.Exists(path))
            {
                if (waited == TimeSpan.Zero) waiting();
                Thread.Sleep(Pause);
            }
        }

        return null;
    }
}
