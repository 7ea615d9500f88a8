namespace Labs.Simulation;

/// <summary>Fails the run if a student's code uses its node in a way that the simulation can't allow.</summary>
/// <remarks>
/// <para>Each <see cref="Incarnation"/> (a node from one start until its crash) has a guard, which detects three kinds of misuse:</para>
/// <list type="bullet">
/// <item>The code runs on another thread, whose timing the seed doesn't control.</item>
/// <item>One server uses the node of another server, which means that the two share memory.</item>
/// <item>The code has a side effect during an <i>inspection</i>, in which the scenario only reads a server's properties.</item>
/// </list>
/// <para>Failing a run doesn't throw, because the student's code could catch the exception. The code therefore continues until its next
/// await, and the offending action usually still happens, which is harmless in a failed run. But an action from another thread must always
/// be dropped, because the simulator isn't thread-safe.</para>
/// </remarks>
internal sealed class NodeGuard(Incarnation owner)
{
    private TurnContext? _inspectionContext;

    /// <summary>Whether <see cref="Inspect"/> is running.</summary>
    public bool IsInspected { get; private set; }

    private Kernel Kernel => owner.Kernel;

    /// <summary>Returns whether the node may act, which requires that it is on the simulation's thread and has not crashed. A wrong thread
    /// also fails the run, as in <see cref="CheckThread"/>.</summary>
    public bool CheckMayAct() => CheckThread() && owner.IsAlive;

    /// <summary>Returns whether the caller is on the simulation's thread. If not, the run will fail, unless the node has crashed.</summary>
    public bool CheckThread()
    {
        if (Kernel.Thread.IsCallingThread)
            return true;
        if (owner.IsAlive)
            Kernel.PendingFailures.AddForeignThread(owner);
        return false;
    }

    /// <summary>Fails the run if the running code belongs to another server, or to another incarnation of this server.</summary>
    public void FailIfOtherNodeCalls()
    {
        // Kernel.Current is the incarnation whose code is running. The tester, on which the scenario runs, may use any node. A wrong thread
        // is left to CheckThread.
        if (Kernel.IsOver || Kernel.Current is not { IsTester: false } caller || caller == owner || !Kernel.Thread.IsCallingThread)
            return;
        string address = owner.IsAlive ? owner.Node.Address : $"{owner.Node.Address}, which has crashed";
        Kernel.Judge.Fail(
            FailureKind.LeftSimulation,
            $"{caller.Node.Address} left the simulation: it used the INode that belongs to {address}. " +
            "Servers can share only messages; look for a static field.",
            StudentFrames.DescribeCurrentStack());
    }

    /// <summary>Runs an inspection: calls <paramref name="look"/> on the student's object immediately, as this node's code, without queuing
    /// an event. Inspections can't be nested.</summary>
    /// <remarks>
    /// <para>Usually, an exception from the student's code fails the run, and the result is the default value. An exception reaches the
    /// caller instead in two cases:</para>
    /// <list type="bullet">
    /// <item>It is a <see cref="FailureException"/>, which means that a check has failed.</item>
    /// <item>The inspection only collects facts for a report (<see cref="InvariantRunner.IsObserving"/>), and must not change the
    /// verdict.</item>
    /// </list>
    /// </remarks>
    public TResult? Inspect<TService, TResult>(TService service, Func<TService, TResult> look)
    {
        IsInspected = true;
        _inspectionContext ??= new TurnContext(owner);
        // Until Leave, the owner is Kernel.Current. The context detects code that blocks, or that continues after an await.
        var outer = Kernel.EventLoop.Enter(owner, _inspectionContext);
        try
        {
            return look(service);
        }
        catch (Exception error) when (error is not FailureException && !Kernel.Checks.IsObserving)
        {
            // A probe is an interface through which a student's server shows its state.
            owner.Exceptions.FailRun(error, "its probe");
            return default;
        }
        finally
        {
            Kernel.EventLoop.Leave(outer);
            IsInspected = false;
        }
    }

    /// <summary>Fails the run if the node is being inspected. Call this before each side effect.</summary>
    public void FailIfInspected(string action)
    {
        if (IsInspected)
            FailInspection(action);
    }

    private void FailInspection(string action)
    {
        string reason = $"{owner.Node.Address}: a read-only property or method had a side effect ({action}).";
        // An inspection for a report must neither fail the run nor change it, so in this case throw to prevent the side effect.
        if (Kernel.Checks.IsObserving)
            throw new FailureException(FailureKind.Exception, reason);
        Kernel.Judge.Fail(FailureKind.Exception, reason, StudentFrames.DescribeCurrentStack());
    }
}
