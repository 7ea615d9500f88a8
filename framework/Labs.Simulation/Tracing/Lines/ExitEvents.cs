using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Turns the results of a contract's methods into events, each with the line that returned it. They are not part of the trace
/// hash.</summary>
/// <remarks>A continuation on a task could change the order of a run. So this class only looks at the open tasks, before and after each
/// line that completes one.</remarks>
internal sealed class ExitEvents(ByteResults results)
{
    // A stuck server can collect any number of open tasks, and each look takes time for all of them.
    private const int OpenMax = 1000;

    private readonly Dictionary<Incarnation, List<OpenCall>> _open = [];
    private readonly ConditionalWeakTable<Task, Origin> _handlerReturns = [];
    private Origin? _completing;
    private Origin? _lastCompleted;
    private bool _hasResumed;

    public void BeginTurn()
    {
        _completing = null;
        _lastCompleted = null;
        _hasResumed = false;
    }

    /// <summary>Records that a method of the submission returns a value or a task.</summary>
    /// <param name="kernel">The run's kernel.</param>
    /// <param name="method">The method's name.</param>
    /// <param name="result">The value or the task.</param>
    /// <param name="hasResult">Whether the method declares more than a plain task.</param>
    /// <param name="origin">The line that returns it; null for an async method, whose line is the one that completes its task.</param>
    public void Return(Kernel kernel, string method, object? result, bool hasResult, Origin? origin)
    {
        // Each replica executes each command, so the results for another lab would fill the trace.
        if (RunningNode(kernel) is not { } node || kernel.Trail!.Entries.IsFromOtherLab(method))
            return;
        var task = result as Task ?? Task.FromResult(result);
        var call = new OpenCall(method, task, kernel.Now, Activities.Current) { Origin = origin, HasResult = hasResult };
        if (call.Task.IsCompleted)
            Note(node, call, origin ?? _lastCompleted);
        else
            Watch(node, call);
    }

    /// <summary>Records that a line has called a method of a contract. If the suite answers it later, that becomes an event.</summary>
    public void Ask(Kernel kernel, string method, Task answer, Origin origin)
    {
        if (answer.IsCompleted || RunningNode(kernel) is not { } node)
            return;
        bool isOwnMethod = _open.GetValueOrDefault(node) is [.., var last] && last.Task == answer;
        if (!isOwnMethod)
            Watch(node, new OpenCall(method, answer, kernel.Now, Activities.Current) { Origin = origin, Variant = EventVariant.FromSuite });
    }

    /// <summary>Watches the task of a handler for <see cref="ReturnOf"/>. Its result needs no event, because the reply is one.</summary>
    public void WatchHandler(Incarnation node, Task? reply)
    {
        if (reply is { IsCompleted: false })
            Watch(node, new OpenCall(Method: null, reply, node.Kernel.Now, Activities.Current));
    }

    /// <summary>Returns the line that completed the task of a handler; null if it is unknown.</summary>
    public Origin? ReturnOf(Task? reply) => reply is not null && _handlerReturns.TryGetValue(reply, out var origin) ? origin : null;

    /// <summary>Records that a line is about to complete a task.</summary>
    public void BeginCompletion(Kernel kernel, Origin? origin)
    {
        NoteEnded(kernel);
        _completing = origin;
    }

    /// <summary>Records that the line has completed its task.</summary>
    public void EndCompletion(Kernel kernel)
    {
        NoteEnded(kernel);
        _lastCompleted = _completing;
        _completing = null;
    }

    /// <summary>Records that code continues after an await, perhaps because the suite has answered.</summary>
    public void Resume(Kernel kernel)
    {
        // An endless loop may await a completed task millions of times.
        if (!_hasResumed)
            NoteEnded(kernel);
        _hasResumed = true;
    }

    /// <summary>Adds an event for each task of the running node that has ended since the last look.</summary>
    public void NoteEnded(Kernel kernel)
    {
        if (RunningNode(kernel) is not { } node || !_open.TryGetValue(node, out var calls))
            return;
        foreach (var call in calls.FindAll(call => call.Task.IsCompleted))
        {
            calls.Remove(call);
            var completer = call.Variant == EventVariant.FromSuite ? null : _completing;
            Note(node, call, completer ?? call.Origin);
        }
    }

    private static Incarnation? RunningNode(Kernel kernel) =>
        kernel is { IsOver: false, Current: { IsAlive: true, IsTester: false, Guard.IsInspected: false } node } ? node : null;

    private void Watch(Incarnation node, OpenCall call)
    {
        _open.TryAdd(node, []);
        var calls = _open[node];
        if (calls.Count == OpenMax)
            calls.RemoveAt(0);
        calls.Add(call);
    }

    private void Note(Incarnation node, OpenCall call, Origin? origin)
    {
        if (!call.Task.IsCompletedSuccessfully)
            return;
        if (call.Method is null)
        {
            if (origin is not null)
                _handlerReturns.AddOrUpdate(call.Task, origin);
            return;
        }

        // The task of an async method without a result has an internal type in its place.
        var property = call.Task.GetType().GetProperty(nameof(Task<>.Result));
        object? result = property?.GetValue(call.Task);
        string? value = call.HasResult && property is { PropertyType.IsVisible: true } ? ValueText.OfData(result) : null;
        var source = results.Find(node, result, call.Began);
        origin = source?.Origin ?? origin;
        string owner = call.Variant == EventVariant.FromSuite ? "the tests' " : "";
        string text = $"{owner}{call.Method} returns {value}".TrimEnd();
        long now = node.Kernel.Now;
        node.Kernel.Trace.Record(TraceEvent.Of(TimeSpan.FromTicks(now), node.Node.Address, EventKind.Exit, text) with
        {
            Variant = call.Variant,
            Type = call.Method,
            Value = value,
            Activity = call.Activity,
            Wait = new WaitDetail { Lasted = TimeSpan.FromTicks(now - call.Began), What = source?.Method ?? "" },
            Source = origin?.Line,
            Caller = origin?.Caller,
        });
    }

    private sealed record OpenCall(string? Method, Task Task, long Began, int Activity)
    {
        public Origin? Origin { get; init; }

        public EventVariant Variant { get; init; }

        /// <summary>Whether the method declares a result. One that declares a plain task may still return a task that has one.</summary>
        public bool HasResult { get; init; } = true;
    }
}
