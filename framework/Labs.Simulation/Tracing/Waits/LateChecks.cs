namespace Labs.Simulation;

/// <summary>Remembers which result a failed check of the scenario was about, in case its exception ends the run only later.</summary>
/// <remarks>
/// <para>A report assumes that a safety check is about the result that came just before the run failed. But a scenario may check results
/// in a background task, and await that task a minute later. The result is then long past, and the report would have no timeline.</para>
/// <para>So the result is noted when the exception is first thrown. It is marked as wrong only if that same exception ends the run, because
/// several background tasks may fail, and a scenario may catch a failure on purpose.</para>
/// </remarks>
internal sealed class LateChecks(Kernel kernel)
{
    // For each failed check, the time of its first throw in ticks, and the number of the event that led to that throw.
    private readonly Dictionary<FailureException, (long At, int Cause)> _throws = [];

    /// <summary>Records that the scenario throws a failed check. Each await throws it again, so only the first time counts.</summary>
    public void NoteThrow(FailureException failure) => _throws.TryAdd(failure, (kernel.Now, kernel.Trace.Causes.Current));

    /// <summary>If the check that ends the run has failed earlier, marks the result that it directly followed, if there is one.</summary>
    public void MarkResultOf(FailureException failure)
    {
        if (failure.Kind != FailureKind.Safety || !_throws.TryGetValue(failure, out var thrown) || thrown.At == kernel.Now)
            return;
        // The result is either that of a direct call of a node, or that of a client's operation.
        kernel.WaitRecorders!.Calls.InsertCheckedCall(thrown.At, thrown.Cause);
        if (kernel.Trace.Find(thrown.Cause) is not { Event: EventKind.Return } result || result.At.Ticks != thrown.At)
            return;
        string text = $"the check objects to this operation: {result.Text}";
        kernel.Trace.Record(TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), result.Node, EventKind.Conflict, text) with
        {
            Type = result.Type,
            Call = result.Call,
            Cause = result.Id,
            Operation = result.Operation,
        });
    }
}
