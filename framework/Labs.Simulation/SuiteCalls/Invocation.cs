namespace Labs.Simulation;

/// <summary>A call from the scenario to a node, which returns a copy of the result.</summary>
/// <remarks>This folder has the calls between the suite and a student's code, in both directions. They use no network, but results and the
/// arguments of callbacks are copied, so that neither side can later change what the other one has seen.</remarks>
/// <param name="call">The call. The node awaits its task, so a pause of the node delays the call, and a crash ends it.</param>
internal sealed class Invocation<TService, TResult>(Incarnation target, Func<TService, Task<TResult>> call) : IInvocation
    where TService : class
{
    private readonly TaskCompletionSource<TResult> _returned = new();
    private bool _hasWaited;

    public Task<TResult> Task => _returned.Task;

    public void Run()
    {
        if (target.Service is not TService service)
        {
            throw new SetupException($"{target.Node.Address} runs {target.Service?.GetType().Name ?? "nothing yet"}, which is not a {typeof(TService).Name}.");
        }

        target.Kernel.Waits?.Calls.Begin(Task, target);
        Await(service);
        _hasWaited = true;
    }

    public void Abandon()
    {
        var down = new NodeDownException(target.Node.Address);
        target.Node.World.SuiteCode.CompleteTask(() => _returned.SetException(down));
    }

    private static string Describe(TService service)
    {
        if (typeof(TService).IsInterface)
            return $"a call of {typeof(TService).Name}";
        // A class that a suite can name is its own wrapper, which the student has never seen.
        if (typeof(TService) != typeof(object))
            return "a method that the tests called";
        // A declared suite calls its nodes as plain objects.
        var type = service.GetType();
        return $"a call of {(type.GetInterfaces().Where(ValueText.IsOfContract).ToList() is [var contract] ? contract.Name : type.Name)}";
    }

    private void NoteReturn()
    {
        target.Kernel.Lines?.Tasks.Poll();
        target.Kernel.Waits?.Calls.End(Task, _hasWaited);
    }

    private async void Await(TService service)
    {
        TResult result;
        try
        {
            result = Copy.Of(await call(service));
        }
        catch (Exception error)
        {
            NoteReturn();
            target.Exceptions.Report(error, Describe(service));
            return;
        }

        // A ghost's call was already ended by the crash.
        if (!target.IsAlive)
            return;
        target.EndInvocation(this);
        // A call that returns at once may only be a poll of the scenario.
        if (_hasWaited)
            target.Kernel.Progress.Completions++;
        NoteReturn();
        target.Node.World.SuiteCode.CompleteTask(() => _returned.SetResult(result));
    }
}

/// <summary>A pending call from the tester to a node.</summary>
internal interface IInvocation
{
    /// <summary>Makes the call, in an event of the node.</summary>
    void Run();

    /// <summary>Ends the call because the node has crashed.</summary>
    void Abandon();
}
