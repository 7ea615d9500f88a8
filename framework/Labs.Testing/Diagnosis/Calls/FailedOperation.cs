using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the operations that a failure is about, apart from the one whose result a check has refused.</summary>
internal static class FailedOperation
{
    /// <summary>Returns the task of a MapReduce worker that the check has cited; null if there is none.</summary>
    public static TracedOperation? CitedTask(RunIndex index, TraceEvent failure)
    {
        var note = index.Events.LastOrDefault(note => note.Variant == EventVariant.FailedTask && note.Id < failure.Id);
        return note is null || note.At != failure.At ? null : TaskUpTo(index, note);
    }

    /// <summary>Returns the work of a client or a worker up to an exception; null if there is none, or if a server has thrown it.</summary>
    public static TracedOperation? UpToException(RunIndex index, TraceEvent? thrown)
    {
        if (thrown is not { Activity: > 0 } || index.Calls.Any(call => call.Target == thrown.Node))
            return null;
        var events = index.ActivityOf(thrown.Activity, thrown.Node);
        bool isWorker = events.Any(happened => happened.Event == EventKind.Read);
        return isWorker ? TaskUpTo(index, thrown) : new TracedOperation(events.First()) { End = thrown };
    }

    /// <summary>Returns the operation for which a client has sent a request, or has got a reply; null if there is none.</summary>
    public static TracedOperation? OfMessage(RunIndex index, TraceEvent? message)
    {
        if (message is null || index.CallOf(message) is not { IsWithinGroup: false, Send: var send })
            return null;
        var events = index.ActivityOf(send.Activity, send.Node);
        if (events.First() is not { Event: EventKind.Invoke or EventKind.Enter } begin)
            return null;
        var exit = events.LastOrDefault(happened => happened is { Event: EventKind.Exit, Variant: EventVariant.None });
        var operation = index.Operations.FirstOrDefault(known => known.Begin == begin) ?? new TracedOperation(begin) { End = exit };
        // A loop that an operation has started may outlive it.
        return operation.End?.Id < send.Id ? null : operation;
    }

    /// <summary>Returns the operation that the scenario has awaited just before its check; null if there is none.</summary>
    /// <remarks>A check of speed comes directly after the last operation that it has timed.</remarks>
    public static TracedOperation? AwaitedJustBefore(RunIndex index, TraceEvent failure) => index.Last(EventKind.Expects) is null
        ? index.Operations.FirstOrDefault(operation => operation.End?.Id == failure.Cause && operation.End.At == failure.At)
        : null;

    /// <summary>Returns the earlier write that a wrong result contradicts: the last operation that the check has marked, or else, for a
    /// read, the last write of its key. Returns null if there is none.</summary>
    public static TracedOperation? WriteBefore(RunIndex index, TracedOperation wrong)
    {
        var earlier = index.Operations.Where(other => other != wrong && other.End?.Id < wrong.End?.Id).ToList();
        var marked = earlier.FindLast(other => other.IsWrong);
        if (marked is not null || !wrong.IsRead)
            return marked;
        return earlier.FindLast(other => other.Begin.Type == wrong.Begin.Type && HasWritten(other, wrong));
    }

    // A write with an unknown result need not have happened, unless the read has got its value.
    private static bool HasWritten(TracedOperation operation, TracedOperation read)
    {
        if (operation.End?.Operation is not { Kind: nameof(OperationKind.Put) or nameof(OperationKind.Append) } write)
            return false;
        bool isSeen = write.Value is { } value && read.End?.Operation?.Value?.Contains(value, StringComparison.Ordinal) == true;
        return write.Result == nameof(OperationResult.Ok) || (write.Result == nameof(OperationResult.Maybe) && isSeen);
    }

    // A worker asks for a task, reads its input files, writes its output files, and asks again. The task begins with that first request.
    private static TracedOperation TaskUpTo(RunIndex index, TraceEvent end)
    {
        var firstRead = FirstReadOfTask(index, end) ?? end;
        var assignment = index.CausesOf(end)
            .FirstOrDefault(cause => cause.Event == EventKind.Answer && cause.Node == end.Node && cause.Id < firstRead.Id);
        var request = assignment is null ? null : index.CallOf(assignment)?.Send;
        return new TracedOperation(request ?? firstRead) { End = end, Activity = end.Activity };
    }

    // Goes back from the end over the task's writes, and then over its reads. The write before those belongs to the previous task.
    private static TraceEvent? FirstReadOfTask(RunIndex index, TraceEvent end)
    {
        var latestFirst = index.ActivityOf(end.Activity, end.Node)
            .Where(use => use.Id < end.Id && use.Event is EventKind.Read or EventKind.Write)
            .Reverse();
        return latestFirst.SkipWhile(use => use.Event == EventKind.Write).TakeWhile(use => use.Event == EventKind.Read).LastOrDefault();
    }
}
