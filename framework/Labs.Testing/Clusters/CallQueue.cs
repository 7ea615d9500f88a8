using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A queue that gives a student's object one call at a time, for a contract that promises this.</summary>
/// <remarks>A call that need not wait adds no event to the trial.</remarks>
internal sealed class CallQueue(SimulatedNode node)
{
    private Task _last = Task.CompletedTask;
    private int _life;

    /// <summary>Whether a new call would have to wait.</summary>
    public bool IsBusy => !_last.IsCompleted && IsUpIn(_life);

    /// <summary>Makes a call as soon as all earlier ones have returned.</summary>
    /// <exception cref="NodeDownException">The node crashed while the call was waiting.</exception>
    public Task<T> RunAsync<T>(Func<Task<T>> call)
    {
        ArgumentNullException.ThrowIfNull(call);
        return Add(IsBusy ? LaterAsync(_life) : call());

        async Task<T> LaterAsync(int life)
        {
            using (NoteWaiting())
                await _last;
            CheckLife(life);
            return await call();
        }
    }

    /// <inheritdoc cref="RunAsync{T}"/>
    public Task RunAsync(Func<Task> call)
    {
        ArgumentNullException.ThrowIfNull(call);
        return Add(IsBusy ? LaterAsync(_life) : call());

        async Task LaterAsync(int life)
        {
            using (NoteWaiting())
                await _last;
            CheckLife(life);
            await call();
        }
    }

    /// <inheritdoc cref="QueuedCalls.Add"/>
    public IDisposable NoteWaiting() => node.World.Kernel.Judge.QueuedCalls.Add(node);

    private TTask Add<TTask>(TTask call)
        where TTask : Task
    {
        // If the shrinker has suppressed a crash, the node only seems to be down, and its last call is still open.
        if (node.IsUp)
            (_last, _life) = (call, node.Incarnation);
        return call;
    }

    private void CheckLife(int life)
    {
        if (!IsUpIn(life))
            throw new NodeDownException(node.Address);
    }

    private bool IsUpIn(int life) => node.IsUp && node.Incarnation == life;
}
