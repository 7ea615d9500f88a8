using Labs.Simulation;

namespace Labs.Testing;

/// <summary>A server or client, as a scenario uses it. A scenario can inject faults into its node, but never uses the student's object
/// directly.</summary>
/// <remarks>A lab derives its own handle and adds what its contract offers, such as <c>ProposeAsync</c> or <c>GetAsync</c>.</remarks>
/// <param name="name">Its name in messages, such as <c>server 2</c>.</param>
public abstract class NodeHandle(SimulatedNode node, string name)
{
    private readonly CallQueue _calls = new(node);

    /// <summary>The node that it runs on.</summary>
    public SimulatedNode Node => node;

    /// <summary>Its number in its group, from 0.</summary>
    public int Id => node.Id;

    /// <summary>Whether it is up, which includes a paused node.</summary>
    public bool IsUp => node.IsUp;

    /// <summary>The speed error of its clock in parts per million; negative if it runs slow.</summary>
    public int ClockDrift
    {
        get => node.ClockDrift;
        set
        {
            if (node.ClockDrift != value)
                node.SetClockDrift(value);
        }
    }

    /// <summary>Crashes it if it is up. Only its saved state is left.</summary>
    public void Crash() => node.Crash();

    /// <summary>Stops it for good, so that nothing restarts it. Its messages that have not arrived yet are lost.</summary>
    public void Stop() => node.Stop(isSilent: true);

    /// <summary>Plans a crash just before or after a later effect of the node. Does nothing if it is down.</summary>
    /// <param name="kind">The kind of effect, such as sending or saving; <see langword="null"/> for any.</param>
    /// <param name="ordinal">The number of the effect, counted from 1 from now on.</param>
    /// <param name="boundary">Whether the crash comes before or after the effect.</param>
    public void CrashAt(EffectKind? kind, int ordinal, Boundary boundary)
    {
        if (IsUp)
            _ = node.CrashAtEffect(kind, ordinal, boundary);
    }

    /// <summary>Starts it with its saved state if it is down.</summary>
    public void Restart()
    {
        if (!IsUp)
            node.Start();
    }

    /// <summary>Pauses it if it runs, and resumes it if it is paused. Does nothing if it is down.</summary>
    public void PauseOrResume() => node.PauseOrResume();

    /// <summary>Limits the nodes that it can reach, in both directions. Links to nodes outside <paramref name="among"/> don't
    /// change.</summary>
    /// <param name="reached">The nodes that it can still reach.</param>
    /// <param name="among">All nodes whose links change.</param>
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

    /// <summary>Makes a call as soon as all earlier ones have returned, for a contract that promises one call at a time.</summary>
    /// <remarks>Pass the whole operation, so that its history and its time limit begin when it stops waiting.</remarks>
    /// <exception cref="NodeDownException">The node crashed while the call was waiting.</exception>
    protected Task<T> OneAtATimeAsync<T>(Func<Task<T>> call) => _calls.RunAsync(call);

    /// <inheritdoc cref="OneAtATimeAsync{T}"/>
    protected Task OneAtATimeAsync(Func<Task> call) => _calls.RunAsync(call);

    /// <summary>Says that the handle holds a call back because the student's object is busy, until the result is disposed. If the trial
    /// fails meanwhile, its report says so.</summary>
    /// <remarks><see cref="OneAtATimeAsync{T}"/> does this itself. It never changes a run.</remarks>
    protected IDisposable NoteWaitingCall() => _calls.NoteWaiting();
}
