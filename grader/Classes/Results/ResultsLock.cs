using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Keeps commands that run at the same time from overwriting each other's changes to a results folder.</summary>
/// <remarks>
/// <para>A <i>batch</i>, which grades a whole class, reads the folder's records (such as the instructor's decisions) at its start, and
/// rewrites them hours later. That would undo whatever another command wrote in between. So a batch holds an exclusive file lock until this
/// object is disposed or the process ends.</para>
/// <para>A command that fails on bad input must leave no trace, so the lock file is created only just before the first write. Until then,
/// the lock is optimistic. The file is never deleted, so if it was missing at the start and is still missing at the first write, no other
/// command has written in between.</para>
/// </remarks>
internal sealed class ResultsLock : IDisposable
{
    // How long to wait for the lock, since a virus scanner may have the file open for a moment.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly UserPath _folder;
    private readonly bool _isShared;
    private IDisposable? _fileLock;

    /// <summary>Takes the lock if the lock file already exists. Call this before reading the folder.</summary>
    /// <param name="isShared">True for a command that doesn't rewrite the class's records, and so may run beside others like it. An example
    /// is <c>labs batch --shard</c>, which grades only part of the class.</param>
    /// <exception cref="InputException">Another command is using the folder.</exception>
    public ResultsLock(UserPath folder, bool isShared)
    {
        (_folder, _isShared) = (folder, isShared);
        if (File.Exists(FilePath)) _fileLock = Take();
    }

    private string FilePath => _folder.Combine(".labs-lock");

    /// <summary>Creates the lock file and takes the lock, unless it is already held. This must be called before the first write.</summary>
    /// <remarks>If the file has appeared since the constructor ran, what this command has read may be stale. An exclusive lock then fails,
    /// even if the other command has finished.</remarks>
    /// <exception cref="InputException">Another command is using the folder, or has written to it since this command began.</exception>
    public void BeginWriting()
    {
        if (_fileLock is not null) return;
        _fileLock = !_isShared && File.Exists(FilePath) ? throw InUse() : Take();
        // Release 1.19.0 left a lock file with this name, which OneDrive refuses.
        ResultsLayout.RunFileChange($"{_folder} can't be written", () => File.Delete(_folder.Combine(".lock")));
    }

    /// <inheritdoc/>
    public void Dispose() => _fileLock?.Dispose();

    private IDisposable Take() => InputException.WrapFileErrors(
        $"{_folder} can't be written", () => FileLock.TryTake(FilePath, Patience, isShared: _isShared) ?? throw InUse());

    private InputException InUse() =>
        new($"{_folder} is in use by another command, such as a batch, so this one has changed nothing; wait for that command or stop it, then try again");
}
