namespace Labs.Simulation;

/// <summary>Fails the run if a student's code uses its node in a way that the simulation can't allow.</summary>
/// <remarks>
/// <para>There are three such ways. The code runs on another thread, whose timing no seed controls. One server uses the node of another, so
/// the two share memory. Or the code acts during an <i>inspection</i>, in which the scenario only reads a server's properties.</para>
/// <para>Failing a run doesn't throw, because the student's code could catch the exception. So that code goes on until its next await, and
/// its action usually still happens, which is harmless in a failed run. Only another thread's action must always be dropped, because the
/// simulator isn't thread-safe.</para>
/// </remarks>
internal sealed class NodeGuard(Incarnation owner)
{
    private TurnContext? _contextOfInspections;

    /// <summary>Whether <see cref="Inspect"/> is running.</summary>
    public bool IsInspected { get; private set; }

    private Kernel Kernel => owner.Kernel;

    /// <summary>Checks the thread, and returns whether the node may act. It may not on another thread, or after its crash.</summary>
    public bool Admits() => CheckThread() && owner.IsAlive;

    /// <summary>Returns whether the caller is on the simulation's thread. If not, the run will fail, unless the node has crashed.</summary>
    public bool CheckThread()
    {
        if (Kernel.Thread.IsCurrent)
            return true;
        if (owner.IsAlive)
            Kernel.PendingFailures.NoteForeignThread(owner);
        return false;
    }

    /// <summary>Fails the run if the running code belongs to another server, or to another life of this one.</summary>
    public void FailIfOtherNodeCalls()
    {
        // The tester is the node on which the scenario runs. It may use any node.
        if (Kernel.IsOver || Kernel.Current is not { IsTester: false } caller || caller == owner || !Kernel.Thread.IsCurrent)
            return;
        string address = owner.IsAlive ? owner.Node.Address : $"{owner.Node.Address}, which has crashed";
        Kernel.Judge.Fail(
            FailureKind.LeftSimulation,
            $"{caller.Node.Address} left the simulation: it used the INode that belongs to {address}. " +
            "Servers can share only messages; look for a static field.",
            StudentFrames.Now());
    }

    /// <summary>Reads the student's object at once, without an event. Inspections can't be nested.</summary>
    /// <remarks>Some inspections only collect facts for a report (<see cref="Checks.IsObserving"/>), and must not change the verdict. Their
    /// exceptions go to the caller. In any other inspection, an exception fails the run.</remarks>
    public TResult? Inspect<TService, TResult>(TService service, Func<TService, TResult> look)
    {
        IsInspected = true;
        _contextOfInspections ??= new TurnContext(owner);
        var outer = Kernel.EventLoop.Enter(owner, _contextOfInspections);
        try
        {
            return look(service);
        }
        catch (Exception error) when (error is not FailureException && !Kernel.Checks.IsObserving)
        {
            // A probe is an interface through which a student's server shows its state.
            owner.Exceptions.Report(error, "its probe");
            return default;
        }
        finally
        {
            Kernel.EventLoop.Leave(outer);
            IsInspected = false;
        }
    }

    /// <summary>Fails the run if the node acts during an inspection.</summary>
    public void FailIfInspected(string action)
    {
        if (IsInspected)
            FailInspection(action);
    }

    private void FailInspection(string action)
    {
        string reason = $"{owner.Node.Address}: a read-only property or method had a side effect ({action}).";
        // An inspection for a report must not change the run, so here an exception prevents the action.
        if (Kernel.Checks.IsObserving)
            throw new FailureException(FailureKind.Exception, reason);
        Kernel.Judge.Fail(FailureKind.Exception, reason, StudentFrames.Now());
    }
}
