namespace Labs.Framework;

/// <summary>A lock for code that contains an <c>await</c>: only one activity of the node can hold it at a time.</summary>
/// <remarks>
/// An activity is one chain of <c>await</c>s, such as the handling of a request or a background loop. You rarely need this lock, because
/// code without an <c>await</c> is already atomic. Waiting activities enter in the order in which they called <see cref="EnterAsync"/>.
/// <code>
/// using (await _sending.EnterAsync())
/// {
///     await peer.CallAsync(...);
/// }
/// </code>
/// </remarks>
public sealed class AsyncLock
{
    // For the maintainers of Labs: the simulator's WaitText reads these two fields by name, through reflection, so don't rename them.
    private readonly Queue<TaskCompletionSource<IDisposable>> _waiting = new();
    private bool _isHeld;

    /// <summary>Waits until the lock is free, and takes it.</summary>
    /// <returns>An object that releases the lock when you dispose it. Disposing it again does nothing.</returns>
    public Task<IDisposable> EnterAsync()
    {
        if (!_isHeld)
        {
            _isHeld = true;
            return Task.FromResult<IDisposable>(new Section(this));
        }

        var entered = new TaskCompletionSource<IDisposable>();
        _waiting.Enqueue(entered);
        return entered.Task;
    }

    private void Release()
    {
        // Hand the lock directly to the first waiter. It stays held meanwhile, so a new caller can't jump the queue.
        if (_waiting.TryDequeue(out var next))
            next.SetResult(new Section(this));
        else
            _isHeld = false;
    }

    // One holder's critical section. It forgets the lock when it is disposed, so that disposing it again can't release the lock while
    // another activity holds it.
    private sealed class Section(AsyncLock owner) : IDisposable
    {
        private AsyncLock? _owner = owner;

        public void Dispose()
        {
            _owner?.Release();
            _owner = null;
        }
    }
}
