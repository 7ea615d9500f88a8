using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the operation of a failure that is neither a wrong result nor a stall.</summary>
internal static class FailedOperation
{
    /// <summary>Returns the task that the check has cited; null if there is none.</summary>
    public static TracedOperation? CitedTask(RunIndex index, TraceEvent failure)
    {
        var note = index.Events.LastOrDefault(note => note.Variant == EventVariant.FailedTask && note.Id < failure.Id);
        return note is null || note.At != failure.At ? null : TaskUpTo(index, note);
    }

    /// <summary>Returns the work of a client or a worker up to an exception; null if a server has thrown it.</summary>
    public static TracedOperation? UpTo(RunIndex index, TraceEvent? thrown)
    {
        if (thrown is not { Activity: > 0 } || index.Calls.Any(call => call.Target == thrown.Node))
            return null;
        var own = index.ActivityOf(thrown.Activity, thrown.Node);
        return own.Any(step => step.Event == EventKind.Read) ? TaskUpTo(index, thrown) : new TracedOperation(own.First()) { End = thrown };
    }

    /// <summary>Returns the operation for which a client has sent a request, or has got a reply; null if there is none.</summary>
    public static TracedOperation? OfMessage(RunIndex index, TraceEvent? message)
    {
        if (message is null || index.CallOf(message) is not { IsWithinGroup: false, Send: var send })
            return null;
        var own = index.ActivityOf(send.Activity, send.Node);
        if (own.First() is not { Event: EventKind.Invoke or EventKind.Enter } begin)
            return null;
        var exit = own.LastOrDefault(step => step is { Event: EventKind.Exit, Variant: EventVariant.None });
        var operation = index.Operations.FirstOrDefault(known => known.Begin == begin) ?? new TracedOperation(begin) { End = exit };
        // A loop that an operation has started may outlive it.
        return operation.End?.Id < send.Id ? null : operation;
    }

    /// <summary>Returns the operation that the scenario has awaited just before its check; null if there is none.</summary>
    /// <remarks>A check of speed comes directly after the last operation that it has timed.</remarks>
    public static TracedOperation? Timed(RunIndex index, TraceEvent failure) => index.Last(EventKind.Expects) is null
        ? index.Operations.FirstOrDefault(operation => operation.End?.Id == failure.Cause && operation.End.At == failure.At)
        : null;

    // A task reads its files, and then writes its own. It begins with the last call that has led to these reads.
    private static TracedOperation TaskUpTo(RunIndex index, TraceEvent end)
    {
        var own = index.ActivityOf(end.Activity, end.Node).Where(step => step.Id < end.Id);
        var files = own.Where(step => step.Event is EventKind.Read or EventKind.Write).Reverse();
        var reads = files.SkipWhile(step => step.Event == EventKind.Write).TakeWhile(step => step.Event == EventKind.Read);
        var first = reads.LastOrDefault(end);
        var answers = index.CausesOf(end).Where(cause => cause.Event == EventKind.Answer && cause.Node == end.Node && cause.Id < first.Id);
        var request = answers.Select(index.CallOf).FirstOrDefault()?.Send;
        return new TracedOperation(request ?? first) { End = end, Activity = end.Activity };
    }
}
