namespace Labs.Simulation;

/// <summary>Holds failures detected when the run can't be ended on the spot, until the event loop reports them after the event.</summary>
/// <remarks>Only the first failure of each kind is kept, because later ones are usually its consequences.</remarks>
internal sealed class PendingFailures
{
    private volatile string? _foreignThreadReason;
    private string? _exceptionReason;

    /// <summary>The failure to report; null if there is none.</summary>
    /// <remarks>Code on a foreign thread takes precedence, because it makes everything else in the run unreliable.</remarks>
    public (FailureKind Kind, string Reason)? ToReport
    {
        get
        {
            if (_foreignThreadReason is { } reason)
                return (FailureKind.LeftSimulation, reason);
            return _exceptionReason is null ? null : (FailureKind.Exception, _exceptionReason);
        }
    }

    /// <summary>Notes that a node's code is running on a thread other than the simulation's.</summary>
    /// <remarks>The foreign thread itself calls this method. It can't end the run, because the simulator isn't thread-safe.</remarks>
    public void AddForeignThread(Incarnation owner) =>
        _foreignThreadReason ??= $"{owner.Node.Address} left the simulation: another thread ran or resumed its code. {UncontrolledWork.Causes}";

    /// <summary>Notes an exception that fails the run even if the node's code catches it.</summary>
    /// <remarks>This is called when the exception is thrown, before it is known whether the code will catch it. If the exception goes
    /// uncaught in the same event, that ends the run first, with a stack trace, and this reason is not used.</remarks>
    public void AddException(string reason) => _exceptionReason ??= reason;
}
