using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Keeps other commands out of a results folder until it is disposed, or until its process ends.</summary>
/// <remarks>
/// <para>A batch reads the folder's records at its start, and writes them again hours later. That would undo all that another command has
/// recorded in between. Commands that write none of the class's records, such as shards, share the lock.</para>
/// <para>A command with a wrong input must leave no trace, so the lock's file is only created before the first write. It is never deleted.
/// If it is missing at the start and still missing at that write, then no other command has written in between.</para>
/// </remarks>
internal sealed class ResultsLock : IDisposable
{
    // A virus scanner may have the file open for a moment.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private readonly UserPath _folder;
    private readonly bool _isShared;
    private IDisposable? _held;

    /// <summary>Locks a folder before it is read.</summary>
    /// <exception cref="InputException">Another command uses the folder.</exception>
    public ResultsLock(UserPath folder, bool isShared)
    {
        (_folder, _isShared) = (folder, isShared);
        if (File.Exists(FilePath)) _held = Take();
    }

    private string FilePath => _folder.Combine(".lock");

    /// <summary>Must be called before the first write.</summary>
    /// <exception cref="InputException">Another command uses the folder, or has written to it since this command began.</exception>
    public void BeginWriting() => _held ??= !_isShared && File.Exists(FilePath) ? throw InUse() : Take();

    /// <inheritdoc/>
    public void Dispose() => _held?.Dispose();

    private IDisposable Take() => InputException.OnFileError(
        $"{_folder} can't be written", () => FileLock.TryTake(FilePath, Patience, isShared: _isShared) ?? throw InUse());

    private InputException InUse() =>
        new($"{_folder} is in use by another command, such as a batch, so this one has changed nothing; wait for that command or stop it, then try again");
}
