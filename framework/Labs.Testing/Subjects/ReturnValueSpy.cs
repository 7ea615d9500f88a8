using System.Reflection;
using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds out whether a lab's test code threw because the student's code returned a bad value to it.</summary>
/// <remarks>
/// <para>Suppose a lab reads a server's state with the function <c>server => server.Status.Leader</c>, and the student's <c>Status</c>
/// returns null. The exception comes from the lab's function, so it looks like a bug in the tests. To find the real cause:</para>
/// <para>1. The trial is run again with a spy, and the lab's functions go through <see cref="Run"/>.</para>
/// <para>2. Each function gets a proxy of the student's object. The proxy records each value that the object returns, an
/// <i>answer</i>.</para>
/// <para>3. <see cref="Examine"/> fails the trial if an answer has a null that the lab's interface forbids. It also notes the last answer
/// in the function's exception, so that a report can say "after Status returned null".</para>
/// <para>The proxy is slow, and can't be cast to another interface, which is why the first run has no spy. The spy must not schedule
/// anything in the simulation, or the second run would differ from the first. Check a change with <c>SuiteExceptionTests</c>.</para>
/// </remarks>
internal sealed class ReturnValueSpy
{
    private readonly World _world;

    // The invocations that returned a task or threw. All others are examined as soon as they return.
    private readonly List<Invocation> _examinedAtEnd = [];

    public ReturnValueSpy(World world)
    {
        _world = world;
        // The exception of a lab's function may end the run early, without a verdict. AtAnyEnd runs the check even then, and a forbidden
        // null that it finds becomes the verdict.
        world.AtAnyEnd(() => _examinedAtEnd.ForEach(Examine));
    }

    /// <summary>Whether the spy has failed the run because the submission returned a forbidden null.</summary>
    public bool HasFoundNull { get; private set; }

    /// <summary>Runs one of the lab's functions on the submission's object, and records what the object returns to it.</summary>
    /// <param name="place">Where in the tests a message says that the error happened, such as <c>the view 'leader'</c>.</param>
    /// <param name="code">The function. It may return a task.</param>
    public TResult Run<TContract, TResult>(string place, TContract target, Func<TContract, TResult> code)
    {
        // IsObserving means that the function runs only to show a node's state in a report. That must not change the run, so don't spy.
        if (_world.Kernel.Checks.IsObserving)
            return code(target);

        var invocation = new Invocation($"{place} of {_world.Kernel.Current?.Node.Address}");
        try
        {
            var result = code(RecordingProxy.Around(target, invocation.Answers));
            invocation.Task = result as Task;
            // Awaiting the task would add events, so it is examined at the end of the run.
            if (invocation.Task is null)
                Examine(invocation);
            else
                _examinedAtEnd.Add(invocation);
            return result;
        }
        catch (Exception error)
        {
            // Record the exception as a failed task, so that Examine treats it like the exception of an async function.
            invocation.Task = Task.FromException(error);
            _examinedAtEnd.Add(invocation);
            throw;
        }
    }

    private void Examine(Invocation invocation)
    {
        foreach (var answer in invocation.Answers)
        {
            // The interface's nullable annotations decide what is forbidden. The result is a phrase, as in "a value whose Leader is null".
            if (ContractNulls.FindForbiddenNull(answer.Method, answer.Value) is not { } phrase)
                continue;
            HasFoundNull = true;
            // Fail doesn't throw, and only the first failure of a run counts.
            _world.Fail(FailureKind.Safety, $"in {invocation.Place}, {answer.Name} returned {phrase}, which the contract doesn't allow");
        }

        if (invocation.Task?.Exception is not { } error)
            return;
        string after = invocation.Answers is [.., var last] ? $", after {last.Name} returned {last.Show()}" : "";
        SuiteErrors.AttachContext(error, invocation.Place + after);
    }

    // One run of a lab's function. Task is the task that the function returned, or a failed task if it threw; otherwise null.
    private sealed record Invocation(string Place)
    {
        public List<Answer> Answers { get; } = [];

        public Task? Task { get; set; }
    }

    private sealed record Answer(MethodInfo Method, object? Value)
    {
        // A property is named as in the source: "Status", not "get_Status". The prefix "set_" is just as long.
        public string Name => Method.IsSpecialName ? Method.Name["get_".Length..] : Method.Name;

        public string Show()
        {
            if (Method.ReturnType == typeof(void) || Method.ReturnType == typeof(Task))
                return "nothing";
            object? result = Value is Task { IsCompletedSuccessfully: true } task ? ContractNulls.ResultOf(task) : Value;
            try
            {
                return Shortening.InMiddle(ContentText.Of(result));
            }
            catch (Exception)
            {
                // Not every value can be formatted as text. For example, the submission may return a stream.
                return $"a value of the type {result?.GetType().Name}";
            }
        }
    }

#pragma warning disable CA1852, MA0053 // DispatchProxy derives a class from it.
    private class RecordingProxy : DispatchProxy
#pragma warning restore CA1852, MA0053
    {
        private object? _target;
        private List<Answer> _answers = [];

        public static TContract Around<TContract>(TContract target, List<Answer> answers)
        {
            // DispatchProxy supports only interfaces, so calls through a class go unrecorded.
            if (!typeof(TContract).IsInterface)
                return target;
            object proxy = Create<TContract, RecordingProxy>()!;
            var recorder = (RecordingProxy)proxy;
            recorder._target = target;
            recorder._answers = answers;
            return (TContract)proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            object? value = targetMethod!.Invoke(_target, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
            _answers.Add(new Answer(targetMethod, value));
            return value;
        }
    }
}
