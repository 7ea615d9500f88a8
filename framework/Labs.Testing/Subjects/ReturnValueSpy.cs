using System.Reflection;
using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Explains an exception in a lab's test code by recording what the submission returned to that code.</summary>
/// <remarks>
/// <para>A lab declares small functions that call the student's object or read its state, such as <c>server => server.Status.Leader</c>. If
/// <c>Status</c> is null, the lab's function throws, although the submission is at fault. The spy passes the function a proxy that records
/// each returned value, or <i>answer</i>. If an answer has a null that the lab's interface forbids, the trial fails as the submission's
/// error. Otherwise, the last answer is noted in the exception, for the report.</para>
/// <para>The proxy is slow, and can't be cast to another interface. So a spy is used only to rerun a trial in which the test code has
/// thrown. The spy must add no events, or the rerun would differ from the first run.</para>
/// </remarks>
internal sealed class ReturnValueSpy
{
    private readonly World _world;

    // The invocations that returned a task or threw. All others are examined as soon as they return.
    private readonly List<Invocation> _examinedAtEnd = [];

    public ReturnValueSpy(World world)
    {
        _world = world;
        // This check runs even if the run ends early. If it fails, its failure replaces an outcome that proves no bug, such as a timeout.
        world.AtAnyEnd(() => _examinedAtEnd.ForEach(Examine));
    }

    /// <summary>Whether the spy has failed the run because the submission returned a forbidden null.</summary>
    public bool HasFoundNull { get; private set; }

    /// <summary>Runs one of the lab's functions on the submission's object, and records what the object returns to it.</summary>
    /// <param name="place">The function's name in messages, such as <c>the view 'leader'</c>.</param>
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
        // A property is named as in the source: "Status", not "get_Status".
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
