using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Serializes a scenario's calls to one node, for labs that promise the student's object only one call at a time.</summary>
/// <remarks>
/// <para>There is no list of calls: each call awaits the task of the call before it. A crash empties the queue, because a call only waits
/// for calls to the same incarnation of the node (its lifetime from one start to the next crash).</para>
/// <para>If the queue is idle, the call is made directly and its own task is returned. Keep it that way: an extra <c>await</c> would add an
/// event to the simulation, and so change the trials of stored seeds.</para>
/// </remarks>
internal sealed class CallQueue(SimulatedNode node)
{
    // The most recently queued call, and the incarnation of the node for which it was made.
    private Task _last = Task.CompletedTask;
    private int _lastIncarnation;

    /// <summary>Whether a new call would have to wait.</summary>
    public bool IsBusy => !_last.IsCompleted && IsUpIn(_lastIncarnation);

    /// <summary>Makes a call as soon as all earlier ones have returned.</summary>
    /// <exception cref="NodeDownException">The node crashed while the call was waiting.</exception>
    public Task<T> RunAsync<T>(Func<Task<T>> call)
    {
        ArgumentNullException.ThrowIfNull(call);
        return Add(IsBusy ? WaitThenCallAsync(_lastIncarnation) : call());

        async Task<T> WaitThenCallAsync(int incarnation)
        {
            using (RegisterWaitingCall())
                await _last;
            ThrowIfCrashedSince(incarnation);
            return await call();
        }
    }

    /// <inheritdoc cref="RunAsync{T}"/>
    public Task RunAsync(Func<Task> call)
    {
        ArgumentNullException.ThrowIfNull(call);
        return Add(IsBusy ? WaitThenCallAsync(_lastIncarnation) : call());

        async Task WaitThenCallAsync(int incarnation)
        {
            using (RegisterWaitingCall())
                await _last;
            ThrowIfCrashedSince(incarnation);
            await call();
        }
    }

    /// <summary>Notes that a call is waiting for the node, until the result is disposed.</summary>
    /// <remarks>The note only lets a failure report mention the call, and never changes the run.</remarks>
    public IDisposable RegisterWaitingCall() => node.World.Kernel.Judge.QueuedCalls.Add(node);

    private TTask Add<TTask>(TTask call)
        where TTask : Task
    {
        // Remember the call only if the node is up. Shrinking reruns a failed trial with some faults left out. If it leaves out a crash,
        // the node reports that it is down, but its last call keeps running. The "restart" then keeps the incarnation's number, and later
        // calls must still wait for that last call.
        if (node.IsUp)
            (_last, _lastIncarnation) = (call, node.Incarnation);
        return call;
    }

    private void ThrowIfCrashedSince(int incarnation)
    {
        if (!IsUpIn(incarnation))
            throw new NodeDownException(node.Address);
    }

    private bool IsUpIn(int incarnation) => node.IsUp && node.Incarnation == incarnation;
}
