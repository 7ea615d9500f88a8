using Labs.Framework;
using Labs.Wire;

namespace Labs.Runtime;

/// <summary>A directory that the nodes of several processes use as their shared folder.</summary>
/// <remarks>Others can observe an operation, so it waits until the disk has confirmed all earlier saves of its node. Written files are not
/// flushed, so they survive the end of a process, but not a power failure.</remarks>
internal sealed class SharedFolder(RealNode owner, string directory) : ISharedFolder
{
    private readonly SharedFiles _files = new(directory);

    public Task<IReadOnlyList<string>> ListAsync(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        return DoAsync<IReadOnlyList<string>>(() => [.. _files.List().Where(name => name.StartsWith(prefix, StringComparison.Ordinal))]);
    }

    public Task<string?> ReadAsync(string name)
    {
        SharedFileName.Check(name);
        return DoAsync(() => _files.Read(name));
    }

    public Task WriteAsync(string name, string text)
    {
        SharedFileName.Check(name);
        ArgumentNullException.ThrowIfNull(text);
        return DoAsync(() =>
        {
            _files.Write(name, text);
            return true;
        });
    }

    public Task RenameAsync(string name, string newName)
    {
        SharedFileName.Check(name);
        SharedFileName.Check(newName);
        return DoAsync(() =>
        {
            _files.Rename(name, newName);
            return true;
        });
    }

    private Task<T> DoAsync<T>(Func<T> operation)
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
