using Labs.Framework;
using Labs.Wire;

namespace Labs.Runtime;

/// <summary>Gives one node access to a real directory that it shares with the nodes of other processes.</summary>
/// <remarks>Other nodes can observe an operation on the folder, just like a message. So each operation is held back until all earlier saves
/// of the node are on its disk. The shared files themselves are not flushed: they survive the end of a process, but not a power
/// failure.</remarks>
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

    // The operation runs on the event loop, but not as the node's code. The task is therefore completed through owner.Post, so that the
    // code awaiting it resumes as the node. A student's mistake, such as renaming a missing file, faults the task. An I/O error stops the
    // host.
    private Task<T> RunWhenDurableAsync<T>(Func<T> operation)
    {
        owner.CheckCaller();
        var done = new TaskCompletionSource<T>();
        owner.WhenDurable(() =>
        {
            try
            {
                var result = operation();
                owner.Post(_ => done.SetResult(result), null);
            }
            catch (ArgumentException error)
            {
                owner.Post(_ => done.SetException(error), null);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                owner.Host.Fail(new NodeFailure(owner.Address, $"{owner.Address} can't use the shared folder {directory}: {error.Message}", ""));
            }
        });
        return done.Task;
    }
}
