using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Turns the results of a contract's methods into events, each with the line that returned it. They are not part of the trace
/// hash.</summary>
/// <remarks>A continuation on a task could change the order of a run. So this class polls the open tasks, above all before and after each
/// line that completes one. Woven code surrounds such a line: <see cref="BeginCompletion"/>, then <c>reply.SetResult(value)</c> or the end
/// of an async method, then <see cref="EndCompletion"/>. A task that was open at the first poll, and has ended at the second, gets that
/// line.</remarks>
internal sealed class ExitEvents(ByteResults results)
{
    // A stuck server can collect any number of open tasks, and each poll takes time for all of them.
    private const int OpenMax = 1000;

    // For each node, the calls whose tasks had not ended at the last poll, oldest first.
    private readonly Dictionary<Incarnation, List<OpenCall>> _open = [];
    private readonly ConditionalWeakTable<Task, Origin> _handlerReturns = [];

    // The line that is completing a task right now, and the last one of this turn that has done so.
    private Origin? _completing;
    private Origin? _lastCompleted;
    private bool _hasResumedInTurn;

    private enum Callee
    {
        /// <summary>A contract's method that the submission implements.</summary>
        Submission,

        /// <summary>A contract's method that the suite implements, and the submission has called.</summary>
        Suite,

        /// <summary>The handler of a request.</summary>
        Handler,
    }

    public void BeginTurn()
    {
        _completing = null;
        _lastCompleted = null;
        _hasResumedInTurn = false;
    }

    /// <summary>Records that a method of the submission returns a value or a task.</summary>
    /// <param name="hasResult">Whether the method declares more than a plain task.</param>
    /// <param name="origin">The line that returns it; null for an async method, whose line is the one that completes its task.</param>
    public void Return(Kernel kernel, string method, object? result, bool hasResult, Origin? origin)
    {
        // Each replica executes each command, so the results for another lab would fill the trace.
        if (SourceTrail.RunningNode(kernel) is not { } node || kernel.Trail!.Entries.IsFromOtherLab(method))
            return;
        var task = result as Task ?? Task.FromResult(result);
        var call = new OpenCall(Callee.Submission, method, task, kernel.Now, Activities.Current) { Origin = origin, HasResult = hasResult };
        // An async method that has not waited has completed its task just before it returns.
        if (call.Task.IsCompleted)
            RecordEnd(node, call, origin ?? _lastCompleted);
        else
            Watch(node, call);
    }

    /// <summary>Records that a line has called a method of a contract. If the suite answers it later, that becomes an event.</summary>
    public void WatchAnswer(Kernel kernel, string method, Task answer, Origin origin)
    {
        if (answer.IsCompleted || SourceTrail.RunningNode(kernel) is not { } node)
            return;
        // If the submission implements the method, Return has just begun to watch the same task.
        bool isWatched = _open.GetValueOrDefault(node) is [.., var last] && last.Task == answer;
        if (!isWatched)
            Watch(node, new OpenCall(Callee.Suite, method, answer, kernel.Now, Activities.Current) { Origin = origin });
    }

    /// <summary>Watches the task of a handler for <see cref="ReturnOf"/>. Its result needs no event, because the reply is one.</summary>
    public void WatchHandler(Incarnation node, Task? reply)
    {
        if (reply is { IsCompleted: false })
            Watch(node, new OpenCall(Callee.Handler, Method: null, reply, node.Kernel.Now, Activities.Current));
    }

    /// <summary>Returns the line that completed the task of a handler; null if it is unknown.</summary>
    public Origin? ReturnOf(Task? reply) => reply is not null && _handlerReturns.TryGetValue(reply, out var origin) ? origin : null;

    /// <summary>Records that a line is about to complete a task.</summary>
    public void BeginCompletion(Kernel kernel, Origin? origin)
    {
        RecordEnded(kernel);
        _completing = origin;
    }

    /// <summary>Records that the line has completed its task.</summary>
    public void EndCompletion(Kernel kernel)
    {
        RecordEnded(kernel);
        _lastCompleted = _completing;
        _completing = null;
    }

    /// <summary>Records that code continues after an await, perhaps because the suite has answered.</summary>
    public void Resume(Kernel kernel)
    {
        // This polls only once in a turn, because an endless loop may await a completed task millions of times.
        if (!_hasResumedInTurn)
            RecordEnded(kernel);
        _hasResumedInTurn = true;
    }

    /// <summary>Polls the open tasks of the running node, and stops watching those that have ended.</summary>
    /// <remarks>Each one that has succeeded becomes an event, except that a handler's task only keeps its line.</remarks>
    public void RecordEnded(Kernel kernel)
    {
        if (SourceTrail.RunningNode(kernel) is not { } node || !_open.TryGetValue(node, out var calls))
            return;
        foreach (var call in calls.FindAll(call => call.Task.IsCompleted))
        {
            calls.Remove(call);
            // An answer of the suite keeps the line that asked for it.
            var completer = call.Callee == Callee.Suite ? null : _completing;
            RecordEnd(node, call, completer ?? call.Origin);
        }
    }

    private void Watch(Incarnation node, OpenCall call)
    {
        _open.TryAdd(node, []);
        var calls = _open[node];
        if (calls.Count == OpenMax)
            calls.RemoveAt(0);
        calls.Add(call);
    }

    private void RecordEnd(Incarnation node, OpenCall call, Origin? origin)
    {
        if (!call.Task.IsCompletedSuccessfully)
            return;
        if (call.Callee != Callee.Handler)
            RecordExitEvent(node, call, origin);
        else if (origin is not null)
            _handlerReturns.AddOrUpdate(call.Task, origin);
    }

    private void RecordExitEvent(Incarnation node, OpenCall call, Origin? returnedAt)
    {
        // The task of an async method without a result has an internal type in its place.
        var property = call.Task.GetType().GetProperty(nameof(Task<>.Result));
        object? result = property?.GetValue(call.Task);
        string? value = call.HasResult && property is { PropertyType.IsVisible: true } ? ValueText.OfData(result) : null;
        // If the method only passes on bytes that another one has returned, the event names that one's line.
        var passedOn = results.Find(node, result, call.Began);
        var origin = passedOn?.Origin ?? returnedAt;
        bool isFromSuite = call.Callee == Callee.Suite;
        string owner = isFromSuite ? "the tests' " : "";
        string text = $"{owner}{call.Method} returns {value}".TrimEnd();
        long now = node.Kernel.Now;
        node.Kernel.Trace.Record(TraceEvent.Of(TimeSpan.FromTicks(now), node.Node.Address, EventKind.Exit, text) with
        {
            Variant = isFromSuite ? EventVariant.FromSuite : EventVariant.None,
            Type = call.Method,
            Value = value,
            Activity = call.Activity,
            Wait = new WaitDetail { Lasted = TimeSpan.FromTicks(now - call.Began), What = passedOn?.Method ?? "" },
            Source = origin?.Line,
            Caller = origin?.Caller,
        });
    }

    // Method is null for a handler, which gets no event. Began is the time in ticks at which the method returned its task or value.
    private sealed record OpenCall(Callee Callee, string? Method, Task Task, long Began, int Activity)
    {
        public Origin? Origin { get; init; }

        /// <summary>Whether the method declares a result. One that declares a plain task may still return a task that has one.</summary>
        public bool HasResult { get; init; } = true;
    }
}
