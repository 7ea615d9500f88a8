namespace Labs.Simulation;

/// <summary>Turns the results of a contract's methods into events, such as <c>GetAsync returns "a"</c>.</summary>
/// <remarks>A method that returns an open task gets its event when that task succeeds. The event names the submission's line that has
/// produced the result or, if the suite implements the method, the line that has called it.</remarks>
internal sealed class ExitEvents(Kernel kernel)
{
    private LineRecorders Lines => kernel.Lines!;

    /// <summary>Records that a method of the submission returns a value or a task.</summary>
    /// <param name="returnedAt">The line that returns it; null for an async method, whose line is the one that completes its task.</param>
    public void Return(string method, object? result, bool hasResult, Origin? returnedAt)
    {
        // Each replica executes each command, so the results for another lab would fill the trace.
        if (kernel.IsOver || kernel.ActingNode is not { } node || Lines.Entries.IsFromOtherLab(method))
            return;
        var task = result as Task ?? Task.FromResult(result);
        var call = new ContractCall(node, method, task, kernel.Now, Activities.Current) { HasResult = hasResult };
        // An async method that has not waited has completed its task just before it returns.
        if (task.IsCompletedSuccessfully)
            Record(call, returnedAt ?? Lines.Tasks.LastCompleter);
        else if (!task.IsCompleted)
            Lines.Tasks.Watch(node, task, completer => Record(call, completer ?? returnedAt));
    }

    /// <summary>Records that a line has called a method of a contract. If the suite answers it later, that becomes an event.</summary>
    public void WatchAnswer(string method, Task answer, Origin calledAt)
    {
        if (answer.IsCompleted || kernel.IsOver || kernel.ActingNode is not { } node)
            return;
        // If the submission implements the method, Return has just begun to watch the same task.
        if (Lines.Tasks.IsLastWatched(node, answer))
            return;
        var call = new ContractCall(node, method, answer, kernel.Now, Activities.Current) { IsAnsweredBySuite = true };
        Lines.Tasks.Watch(node, answer, _ => Record(call, calledAt));
    }

    private void Record(ContractCall call, Origin? line)
    {
        // The task of an async method without a result has an internal type in its place.
        var property = call.Task.GetType().GetProperty(nameof(Task<>.Result));
        object? result = property?.GetValue(call.Task);
        string? value = call.HasResult && property is { PropertyType.IsVisible: true } ? ValueText.OfData(result) : null;

        // If the method only passes on bytes that another one has returned, the event names that one's line.
        var passedOn = Lines.Bytes.Find(call.Node, result, call.Began);
        var origin = passedOn?.Origin ?? line;

        string owner = call.IsAnsweredBySuite ? "the tests' " : "";
        string text = $"{owner}{call.Method} returns {value}".TrimEnd();
        kernel.Trace.Record(TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), call.Node.Node.Address, EventKind.Exit, text) with
        {
            Variant = call.IsAnsweredBySuite ? EventVariant.FromSuite : EventVariant.None,
            Type = call.Method,
            Value = value,
            Activity = call.Activity,
            Wait = new WaitDetail { Lasted = TimeSpan.FromTicks(kernel.Now - call.Began), What = passedOn?.Method ?? "" },
            Source = origin?.Line,
            Caller = origin?.Caller,
        });
    }

    // Began is the time in ticks at which the method returned its task or value.
    private sealed record ContractCall(Incarnation Node, string Method, Task Task, long Began, int Activity)
    {
        public bool IsAnsweredBySuite { get; init; }

        /// <summary>Whether the method declares a result. One that declares a plain task may still return a task that has one.</summary>
        public bool HasResult { get; init; } = true;
    }
}
