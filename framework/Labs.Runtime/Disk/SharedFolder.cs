using Labs.Framework;
using Labs.Wire;

namespace Labs.Runtime;

/// <summary>Gives one node access to a real directory that it shares with the nodes of other processes.</summary>
/// <remarks>
/// <para>When a node saves its own state, the call returns before the state is on the disk. Other nodes must not see the effects of a state
/// that a crash could still erase, and they can observe an operation on the folder just like a message. So each operation is held back
/// until all earlier saves of the node are on its disk.</para>
/// <para>The shared files themselves are not flushed: they survive the end of a process, but not a power failure.</para>
/// </remarks>
internal sealed class SharedFolder(RealNode owner, string directory) : ISharedFolder
{
    private readonly SharedFiles _files = new(directory);

    public Task<IReadOnlyList<string>> ListAsync(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        return RunWhenDurableAsync<IReadOnlyList<string>>(
            () => [.. _files.List().Where(name => name.StartsWith(prefix, StringComparison.Ordinal))]);
    }

    public Task<string?> ReadAsync(string name)
    {
        SharedFileName.Check(name);
        return RunWhenDurableAsync(() => _files.Read(name));
    }

    public Task WriteAsync(string name, string text)
    {
        SharedFileName.Check(name);
        ArgumentNullException.ThrowIfNull(text);
        return RunWhenDurableAsync(() =>
        {
            _files.Write(name, text);
            return true;
        });
    }

    public Task RenameAsync(string name, string newName)
    {
        SharedFileName.Check(name);
        SharedFileName.Check(newName);
        return RunWhenDurableAsync(() =>
        {
            _files.Rename(name, newName);
            return true;
        });
    }

    // A student's mistake, such as renaming a missing file, faults the returned task. An I/O error stops all nodes of the process.
    private Task<T> RunWhenDurableAsync<T>(Func<T> operation)
    {
        // Stops all nodes of the process, and throws, unless the caller is the owner's own code.
        owner.CheckCaller();
        var done = new TaskCompletionSource<T>();
        // WhenDurable runs its callbacks in order on the thread that all nodes of the process share, but not as the owner's code. So
        // complete the task through owner.Post, which runs a callback as the owner's code.
        owner.WhenDurable(() =>
        {
            try
            {
                var result = operation();
                owner.Post(_ => done.SetResult(result), state: null);
            }
            catch (ArgumentException error)
            {
                owner.Post(_ => done.SetException(error), state: null);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                owner.Host.Fail(new NodeFailure(
                    owner.Address, $"{owner.Address} can't use the shared folder {directory}: {error.Message}", Details: ""));
            }
        });
        return done.Task;
    }
}
