namespace Labs.Simulation;

/// <summary>Lets a student debug a failed trial from an event in its report, by breaking once when the replay reaches that event.</summary>
/// <remarks>This class only detects the moment. The callback <see cref="StopPoint.Reached"/> does the actual break.</remarks>
internal sealed class Breakpoint(StopPoint point)
{
    private bool _hasStopped;

    /// <summary>Invokes the callback if the run has just reached the stop point. Call it whenever a node's code is about to run.</summary>
    /// <param name="owner">The node whose code is about to run.</param>
    public void StopIfDue(Incarnation owner)
    {
        if (_hasStopped || !point.IsDue(iteration: owner.Kernel.Events, owner.Node.Address, owner.Kernel.Now))
            return;
        _hasStopped = true;
        // Display is the node and the time, such as "raft/1 at 0.250000 s".
        point.Reached?.Invoke(owner.Display);
    }
}
