namespace Labs.Simulation;

/// <summary>A direct call from the scenario to the student's object on a node, without the network.</summary>
/// <remarks>
/// <para>The call runs as an event of the node, so a pause of the node delays it. It can end in three ways. Usually, <see cref="Task"/>
/// completes with a copy of the result, so that neither side can later change what the other has seen. If the node crashes first, the task
/// fails with <see cref="NodeDownException"/>. If the student's code throws, the exception is reported as the node's failure, and is not
/// passed to the scenario.</para>
/// <para>Always complete the task through <see cref="SuiteCode.CompleteTask"/>, which queues the completion. The scenario must not continue
/// in the middle of the node's code.</para>
/// </remarks>
/// <param name="target">The life of the node that is called. Its <c>Service</c> is the student's object.</param>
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

        target.Kernel.WaitRecorders?.Calls.Begin(Task, target);
        Await(service);
        _hasWaited = true;
    }

    public void Abandon()
    {
        var down = new NodeDownException(target.Node.Address);
        target.Node.World.SuiteCode.CompleteTask(() => _returned.SetException(down));
    }

    // Names the call in the report of an exception, in terms that the student knows: preferably by the lab's interface.
    private static string Describe(TService service)
    {
        if (typeof(TService).IsInterface)
            return $"a call of {typeof(TService).Name}";
        // A suite can't name the student's classes. So this class is a wrapper of the suite, whose name would mean nothing to the student.
        if (typeof(TService) != typeof(object))
            return "a method that the tests called";
        // A suite that is generated from a declaration calls its nodes as plain objects. Name the lab's interface that the object
        // implements, if there is exactly one, and otherwise the object's class.
        var type = service.GetType();
        return $"a call of {(type.GetInterfaces().Where(ValueText.IsOfContract).ToList() is [var contract] ? contract.Name : type.Name)}";
    }

    // Tells the recorders of a failure report that the call has ended; they are null in an ordinary run. Poll first records the results of
    // the node's finished tasks.
    private void RecordReturn()
    {
        target.Kernel.LineRecorders?.Tasks.Poll();
        target.Kernel.WaitRecorders?.Calls.End(Task, _hasWaited);
    }

    private async void Await(TService service)
    {
        TResult result;
        try
        {
            result = DeepCopy.Of(await call(service));
        }
        catch (Exception error)
        {
            RecordReturn();
            target.Exceptions.FailRun(error, Describe(service));
            return;
        }

        // A crashed node's code may run on until its next await, and so get here. But Abandon has already ended the call.
        if (!target.IsAlive)
            return;
        target.EndInvocation(this);
        // Completions count as progress, for example in the detection of endless loops. A call that returns at once doesn't count, because
        // the scenario may only be polling.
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
