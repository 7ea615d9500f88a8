namespace Labs.Simulation;

/// <summary>Stops a debugger once, just before the code that a student has chosen in the report of a failed trial.</summary>
internal sealed class Breakpoint(StopPoint point)
{
    private bool _hasStopped;

    /// <summary>Stops if the run has reached the point. The kernel calls this whenever a node's code is about to run.</summary>
    public void StopIfDue(Incarnation owner)
    {
        if (_hasStopped || !point.IsDue(owner.Kernel.Events, owner.Node.Address, owner.Kernel.Now))
            return;
        _hasStopped = true;
        point.Reached?.Invoke(owner.Display);
    }
}
