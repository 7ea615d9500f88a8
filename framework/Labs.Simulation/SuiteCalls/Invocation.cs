namespace Labs.Simulation;

/// <summary>A direct call from the scenario to the student's object on a node, without the network.</summary>
/// <remarks>
/// <para>The call runs as an event of the node, so a pause of the node delays it. It can end in three ways:</para>
/// <list type="bullet">
/// <item>It returns. <see cref="Task"/> gets a copy of the result, so that neither side can later change what the other has seen.</item>
/// <item>The node crashes first. The node then calls <see cref="Abandon"/>, and the task fails with <see cref="NodeDownException"/>.</item>
/// <item>The student's code throws. That ends the run, and the task never completes.</item>
/// </list>
/// <para>Always complete the task through <see cref="SuiteCode.CompleteTask"/>, which queues the completion. The scenario must not continue
/// in the middle of the node's code.</para>
/// </remarks>
/// <param name="target">The called node's current life, from a start to the next crash. Its <c>Service</c> is the student's object.</param>
/// <param name="call">Calls that object. The node awaits the returned task.</param>
internal sealed class Invocation<TService, TResult>(Incarnation target, Func<TService, Task<TResult>> call) : IInvocation
    where TService : class
{
    private readonly TaskCompletionSource<TResult> _returned = new();

    // Whether the call finished asynchronously. Run sets it after starting the call, so a call that finishes at once still sees false.
    private bool _hasWaited;

    public Task<TResult> Task => _returned.Task;

    public void Run()
    {
        if (target.Service is not TService service)
        {
            throw new SetupException($"{target.Node.Address} runs {target.Service?.GetType().Name ?? "nothing yet"}, which is not a {typeof(TService).Name}.");
        }

        // Lets a failure report show this call if it never returns, or returns a wrong result. The recorders are null unless the run
        // records events for such a report.
        target.Kernel.WaitRecorders?.Calls.Begin(Task, target);
        CallAndDeliverResult(service);
        _hasWaited = true;
    }

    public void Abandon()
    {
        var down = new NodeDownException(target.Node.Address);
        target.Node.World.SuiteCode.CompleteTask(() => _returned.SetException(down));
    }

    // Names the call in the report of an exception, in terms that the student knows: preferably by the lab's interface.
    private static string DescribeCall(TService service)
    {
        if (typeof(TService).IsInterface)
            return $"a call of {typeof(TService).Name}";
        // A suite can't refer to the student's classes. So any class here is the suite's own wrapper, whose name the student doesn't know.
        if (typeof(TService) != typeof(object))
            return "a method that the tests called";
        // A generated suite calls its nodes as plain objects. If the object implements exactly one of the lab's interfaces (IsOfContract),
        // name that interface, and otherwise the object's class.
        var type = service.GetType();
        return $"a call of {(type.GetInterfaces().Where(ValueText.IsOfContract).ToList() is [var contract] ? contract.Name : type.Name)}";
    }

    // Records the end of the call for a failure report. Poll first records the results of the node's finished tasks, so that the event of
    // the student's method returning comes before the end of the call.
    private void RecordReturn()
    {
        target.Kernel.LineRecorders?.Tasks.Poll();
        target.Kernel.WaitRecorders?.Calls.End(Task, _hasWaited);
    }

    private async void CallAndDeliverResult(TService service)
    {
        TResult result;
        try
        {
            result = DeepCopy.Of(await call(service));
        }
        catch (Exception error)
        {
            RecordReturn();
            target.Exceptions.FailRun(error, from: DescribeCall(service));
            return;
        }

        // A crashed node's code may run on until its next await, and so get here. But Abandon has already ended the call.
        if (!target.IsAlive)
            return;
        // Removes the call from the node's list, so that a later crash doesn't abandon it.
        target.EndInvocation(this);
        // The detection of endless loops takes a growing Completions as a sign of progress. A call that returns at once doesn't count,
        // because the scenario may only be polling.
        if (_hasWaited)
            target.Kernel.Progress.Completions++;
        RecordReturn();
        target.Node.World.SuiteCode.CompleteTask(() => _returned.SetResult(result));
    }
}

/// <summary>A pending call from the scenario to a node, without its type arguments, so that the node can keep a list of its
/// calls.</summary>
internal interface IInvocation
{
    /// <summary>Makes the call, in an event of the node.</summary>
    void Run();

    /// <summary>Ends the call because the node has crashed.</summary>
    void Abandon();
}
