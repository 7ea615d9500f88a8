using System.Reflection;
using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Records what a submission returns to the calls and views of a declaration, to explain an exception of the suite.</summary>
/// <remarks>The lab's code gets a proxy, which is slow, and can't be cast to another interface. So only the second run of a trial whose
/// suite has thrown has a spy.</remarks>
internal sealed class AnswerSpy
{
    private readonly World _world;
    private readonly List<Use> _uses = [];

    public AnswerSpy(World world)
    {
        _world = world;
        world.AtAnyEnd(() => _uses.ForEach(Examine));
    }

    /// <summary>Whether the run has failed for a null that the contract doesn't allow.</summary>
    public bool HasFoundNull { get; private set; }

    /// <summary>Runs a lab's code on the submission's object.</summary>
    /// <param name="place">The lab's code, such as <c>the view 'leader'</c>.</param>
    /// <param name="code">The code. It may return a task.</param>
    public TResult Run<TContract, TResult>(string place, TContract target, Func<TContract, TResult> code)
    {
        // Views are also read for the picture, and that must not change the run.
        if (_world.Kernel.Checks.IsObserving)
            return code(target);

        var use = new Use($"{place} of {_world.Kernel.Current?.Node.Address}");
        try
        {
            var result = code(Recorder.Around(target, use.Answers));
            use.Task = result as Task;
            // Awaiting the task would add events, so it is examined at the end of the run.
            if (use.Task is null)
                Examine(use);
            else
                _uses.Add(use);
            return result;
        }
        catch (Exception error)
        {
            use.Task = Task.FromException(error);
            _uses.Add(use);
            throw;
        }
    }

    private void Examine(Use use)
    {
        foreach (var answer in use.Answers)
        {
            if (ContractNulls.In(answer.Method, answer.Value) is not { } found)
                continue;
            HasFoundNull = true;
            _world.Fail(FailureKind.Safety, $"in {use.Place}, {answer.Name} returned {found}, which the contract doesn't allow");
        }

        if (use.Task?.Exception is not { } error)
            return;
        string after = use.Answers is [.., var last] ? $", after {last.Name} returned {last.Show()}" : "";
        SuiteErrors.NotePlace(error, use.Place + after);
    }

    private sealed record Use(string Place)
    {
        public List<Answer> Answers { get; } = [];

        public Task? Task { get; set; }
    }

    private sealed record Answer(MethodInfo Method, object? Value)
    {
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
                // A call may convert a value that has no text of its own, such as a stream.
                return $"a value of the type {result?.GetType().Name}";
            }
        }
    }

#pragma warning disable CA1852, MA0053 // DispatchProxy derives a class from it.
    private class Recorder : DispatchProxy
#pragma warning restore CA1852, MA0053
    {
        private object? _target;
        private List<Answer> _answers = [];

        public static TContract Around<TContract>(TContract target, List<Answer> answers)
        {
            if (!typeof(TContract).IsInterface)
                return target;
            object proxy = Create<TContract, Recorder>()!;
            var recorder = (Recorder)proxy;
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
