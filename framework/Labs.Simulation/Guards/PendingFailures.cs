namespace Labs.Simulation;

/// <summary>Holds the failures that are noticed at a moment when the run can't be ended. The kernel reports them after the event.</summary>
/// <remarks>Only the first failure of each kind is kept, because later ones are usually its consequences.</remarks>
internal sealed class PendingFailures
{
    private volatile string? _reasonOfForeignThread;
    private string? _reasonOfException;

    /// <summary>The failure to report; null if there is none.</summary>
    /// <remarks>A foreign thread comes first, because it makes all else in the run unreliable.</remarks>
    public (FailureKind Kind, string Reason)? ToReport
    {
        get
        {
            if (_reasonOfForeignThread is { } reason)
                return (FailureKind.LeftSimulation, reason);
            return _reasonOfException is null ? null : (FailureKind.Exception, _reasonOfException);
        }
    }

    /// <summary>Notes that a node's code runs on a thread outside the simulation.</summary>
    /// <remarks>That thread calls this method, and can't end the run itself, because the rest of the simulator isn't thread-safe.</remarks>
    public void NoteForeignThread(Incarnation owner) =>
        _reasonOfForeignThread ??= $"{owner.Node.Address} left the simulation: another thread ran or resumed its code. {UncontrolledWork.Causes}";

    /// <summary>Notes an exception that fails the run even if the node's code catches it.</summary>
    /// <remarks>This is called when the exception is thrown. If it escapes from the node's code in the same event, it ends the run first,
    /// with its stack trace.</remarks>
    public void NoteCaught(string reason) => _reasonOfException ??= reason;
}
