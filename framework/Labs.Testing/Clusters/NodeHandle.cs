using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A scenario's handle on one server or client, through which it injects faults and calls the student's code.</summary>
/// <remarks>A scenario never holds the student's object itself, because each restart of the node creates a new object. The handle stays
/// valid across crashes. A lab derives its own handle, and adds the methods that students implement, such as <c>ProposeAsync</c> or
/// <c>GetAsync</c>.</remarks>
/// <param name="name">The node's name in messages, such as <c>server 2</c>.</param>
public abstract class NodeHandle(SimulatedNode node, string name)
{
    private readonly CallQueue _calls = new(node);

    /// <summary>The simulated node behind this handle.</summary>
    public SimulatedNode Node => node;

    /// <summary>The node's number in its group, from 0.</summary>
    public int Id => node.Id;

    /// <summary>Whether the node is up. A paused node counts as up.</summary>
    public bool IsUp => node.IsUp;

    /// <summary>The speed error of the node's clock in parts per million; negative if it runs slow.</summary>
    public int ClockDrift
    {
        get => node.ClockDrift;
        set
        {
            if (node.ClockDrift != value)
                node.SetClockDrift(value);
        }
    }

    /// <summary>Crashes the node if it is up. Only its saved state is left.</summary>
    public void Crash() => node.Crash();

    /// <summary>Stops the node for good, so that nothing restarts it. Its messages that have not arrived yet are lost.</summary>
    public void Stop() => node.Stop(isSilent: true);

    /// <summary>Plans a crash just before or after a later effect (an externally visible action) of the node, if it is up.</summary>
    /// <remarks>A node has at most one planned crash, so this replaces an earlier one.</remarks>
    /// <param name="kind">The kind of effect, such as sending or saving; <see langword="null"/> for any.</param>
    /// <param name="ordinal">Which effect of that kind: 1 for the next, 2 for the one after it, and so on.</param>
    /// <param name="boundary">Whether the crash comes before or after the effect.</param>
    public void CrashAt(EffectKind? kind, int ordinal, Boundary boundary)
    {
        if (IsUp)
            _ = node.CrashAtEffect(kind, ordinal, boundary);
    }

    /// <summary>Starts the node with its saved state if it is down.</summary>
    public void Restart()
    {
        if (!IsUp)
            node.Start();
    }

    /// <summary>Pauses the node if it runs, and resumes it if it is paused. Does nothing if it is down.</summary>
    public void PauseOrResume() => node.PauseOrResume();

    /// <summary>Connects this node with some nodes and cuts it off from others, in both directions.</summary>
    /// <param name="reached">The nodes of <paramref name="among"/> to connect. The rest of them are cut off.</param>
    /// <param name="among">The nodes to consider. Links to any other node don't change.</param>
    public void ReachOnly(IEnumerable<SimulatedNode> reached, IEnumerable<SimulatedNode> among)
    {
        var network = node.World.Network;
        var joined = reached.ToHashSet();
        foreach (var other in among)
        {
            Action<SimulatedNode, SimulatedNode> change = joined.Contains(other) ? network.Join : network.Cut;
            change(node, other);
            change(other, node);
        }
    }

    /// <inheritdoc/>
    public override string ToString() => name;

    /// <summary>Whether a call through <see cref="OneAtATimeAsync{T}"/> has not returned yet.</summary>
    protected bool HasOpenCall => _calls.IsBusy;

    /// <summary>Makes a call as soon as all earlier calls have returned, for labs that promise students one call at a time.</summary>
    /// <remarks>Record the operation and start its time limit inside <paramref name="call"/>, so that time in the queue doesn't
    /// count.</remarks>
    /// <exception cref="NodeDownException">The node crashed while the call was waiting.</exception>
    protected Task<T> OneAtATimeAsync<T>(Func<Task<T>> call) => _calls.RunAsync(call);

    /// <inheritdoc cref="OneAtATimeAsync{T}"/>
    protected Task OneAtATimeAsync(Func<Task> call) => _calls.RunAsync(call);

    /// <summary>Notes that the handle is holding a call back because the student's object is busy, until the result is disposed. If the
    /// trial fails meanwhile, its report mentions the waiting call.</summary>
    /// <remarks>Only a handle with its own queueing needs this, because <see cref="OneAtATimeAsync{T}"/> already does it. The note never
    /// changes the run.</remarks>
    protected IDisposable NoteWaitingCall() => _calls.RegisterWaitingCall();
}
