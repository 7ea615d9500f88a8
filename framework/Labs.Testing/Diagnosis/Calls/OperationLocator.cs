using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the operations in a trace that are relevant to a failure, so that the report can list their calls.</summary>
/// <remarks>
/// <para>When a check rejects a result, <see cref="FailureLocator"/> identifies the operation. This class covers other cases: a failed
/// task, an exception, an exceeded budget, and the earlier write that a wrong result contradicts.</para>
/// <para>Not all such work is recorded as an operation, so some of it is reconstructed from the events of an <i>activity</i>, which is one
/// logical thread of a node. An event's <c>Activity</c> is 0 outside any activity.</para>
/// </remarks>
internal static class OperationLocator
{
    /// <summary>Returns the task of a MapReduce worker that the failed check pointed to; null if there is none.</summary>
    /// <remarks>A check does that by calling <c>CiteTask</c> just before it fails, which records a <c>FailedTask</c> note.</remarks>
    public static TracedOperation? CitedTask(RunIndex index, TraceEvent failure)
    {
        var note = index.Events.LastOrDefault(note => note.Variant == EventVariant.FailedTask && note.Id < failure.Id);
        return note is null || note.At != failure.At ? null : TaskUpTo(index, note);
    }

    /// <summary>Returns the work that a client or a MapReduce worker did up to an exception. Returns null if there is no exception, or if
    /// it was thrown outside any activity or on a server.</summary>
    /// <remarks>The roles are inferred from the trace: a server is a node that gets called, and a worker is an activity that reads
    /// files.</remarks>
    public static TracedOperation? UpToException(RunIndex index, TraceEvent? thrown)
    {
        if (thrown is not { Activity: > 0 } || index.Calls.Any(call => call.Target == thrown.Node))
            return null;
        var events = index.ActivityEventsOf(thrown.Activity, thrown.Node);
        bool isWorker = events.Any(happened => happened.Event == EventKind.Read);
        return isWorker ? TaskUpTo(index, thrown) : new TracedOperation(events.First()) { End = thrown };
    }

    /// <summary>Returns the client operation that a request or reply belongs to; null if there is none.</summary>
    public static TracedOperation? OfMessage(RunIndex index, TraceEvent? message)
    {
        // A call within one group is between servers, and so is not a client's.
        if (message is null || index.CallOf(message) is not { IsWithinGroup: false, Send: var send })
            return null;
        var events = index.ActivityEventsOf(send.Activity, send.Node);
        // Invoke begins a client's recorded operation. Enter begins a method that the scenario called directly, and Exit is its return. An
        // Exit with a variant belongs to something else, such as a method of the suite.
        if (events.First() is not { Event: EventKind.Invoke or EventKind.Enter } begin)
            return null;
        var exit = events.LastOrDefault(happened => happened is { Event: EventKind.Exit, Variant: EventVariant.None });
        var operation = index.Operations.FirstOrDefault(known => known.Begin == begin) ?? new TracedOperation(begin) { End = exit };
        // A background loop that the operation started shares its activity, and may keep sending after the operation has returned.
        return operation.End?.Id < send.Id ? null : operation;
    }

    /// <summary>Returns the operation whose return led directly to the failed check; null if there is none.</summary>
    /// <remarks>This identifies the slow operation when a speed check fails, because such a check directly follows the last operation that
    /// it timed. The result is also null if the scenario failed in a wait that never ended, which an <c>Expects</c> event marks.</remarks>
    public static TracedOperation? AwaitedJustBefore(RunIndex index, TraceEvent failure) => index.Last(EventKind.Expects) is null
        ? index.Operations.FirstOrDefault(operation => operation.End?.Id == failure.Cause && operation.End.At == failure.At)
        : null;

    /// <summary>Returns the earlier write that a wrong result contradicts; null if there is none.</summary>
    /// <remarks>That is the last earlier operation that the check also marked as wrong. Failing that, for a read, it is the last write of
    /// the same key. An event's <c>Type</c> holds the key.</remarks>
    public static TracedOperation? WriteBefore(RunIndex index, TracedOperation wrong)
    {
        var earlier = index.Operations.Where(other => other != wrong && other.End?.Id < wrong.End?.Id).ToList();
        var marked = earlier.FindLast(other => other.IsWrong);
        if (marked is not null || !wrong.IsRead)
            return marked;
        return earlier.FindLast(other => other.Begin.Type == wrong.Begin.Type && IsEffectiveWrite(other, wrong));
    }

    // A write whose result is Maybe need not have taken effect, so it counts only if the read returned its value.
    private static bool IsEffectiveWrite(TracedOperation operation, TracedOperation read)
    {
        if (operation.End?.Operation is not { Kind: nameof(OperationKind.Put) or nameof(OperationKind.Append) } write)
            return false;
        bool isSeen = write.Value is { } value && read.End?.Operation?.Value?.Contains(value, StringComparison.Ordinal) == true;
        return write.Result == nameof(OperationResult.Ok) || (write.Result == nameof(OperationResult.Maybe) && isSeen);
    }

    // Reconstructs the task that a worker was doing at an event. A worker asks for a task, reads its input files, writes its output files,
    // and asks again. So the task begins with the last call that was answered before its first read. CausesOf lists an event's causes,
    // latest first, and an Answer event is the arrival of a reply.
    private static TracedOperation TaskUpTo(RunIndex index, TraceEvent end)
    {
        var firstRead = FirstReadOfTask(index, end) ?? end;
        var assignment = index.CausesOf(end)
            .FirstOrDefault(cause => cause.Event == EventKind.Answer && cause.Node == end.Node && cause.Id < firstRead.Id);
        var request = assignment is null ? null : index.CallOf(assignment)?.Send;
        return new TracedOperation(request ?? firstRead) { End = end, Activity = end.Activity };
    }

    // Walks backwards over the task's writes, and then over its reads. Any write before those reads belongs to the previous task.
    private static TraceEvent? FirstReadOfTask(RunIndex index, TraceEvent end)
    {
        var latestFirst = index.ActivityEventsOf(end.Activity, end.Node)
            .Where(use => use.Id < end.Id && use.Event is EventKind.Read or EventKind.Write)
            .Reverse();
        return latestFirst.SkipWhile(use => use.Event == EventKind.Write).TakeWhile(use => use.Event == EventKind.Read).LastOrDefault();
    }
}
