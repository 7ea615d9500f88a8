using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Finds the piece of work whose calls a failure report should list, such as one client's put, when the failure doesn't name
/// it.</summary>
/// <remarks>
/// <para>The methods are independent heuristics, one for each situation:</para>
/// <code>
/// A check rejects a MapReduce task         CitedTask           that task
/// A client or MapReduce worker throws      UpToException       what it was doing
/// Too many messages were sent              OfMessage           the operation that sent a given message
/// A check of speed fails                   AwaitedJustBefore   the operation that had just returned
/// A get returns a stale value              WriteBefore         the write that it should have seen
/// </code>
/// <para>Work that the trace doesn't record as an operation is reconstructed from the events of its <i>activity</i>, one logical thread of
/// a node. A wrong guess makes the report list unrelated calls, so return null when in doubt. Run <c>CallTreeTests</c> after a
/// change.</para>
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
        // The list is never empty, because it includes the throw itself.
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
        // The activity must begin with a client's operation (Invoke), or with a method that the scenario called directly (Enter).
        if (events.First() is not { Event: EventKind.Invoke or EventKind.Enter } begin)
            return null;
        // The last return of a student's method ends the work. The suite's methods also record an Exit, but with the variant FromSuite.
        var exit = events.LastOrDefault(happened => happened is { Event: EventKind.Exit, Variant: EventVariant.None });
        var operation = index.Operations.FirstOrDefault(known => known.Begin == begin) ?? new TracedOperation(begin) { End = exit };
        // A background loop that the operation started shares its activity, and may keep sending after the operation has returned.
        return operation.End?.Id < send.Id ? null : operation;
    }

    /// <summary>Returns the operation whose return led directly to the failed check; null if there is none.</summary>
    /// <remarks>A check of speed directly follows the last operation that it timed, so this finds the slow operation. But if the trace has
    /// an <c>Expects</c> event, the scenario failed because a wait never ended, and no operation that did return is to blame.</remarks>
    public static TracedOperation? AwaitedJustBefore(RunIndex index, TraceEvent failure) => index.Last(EventKind.Expects) is null
        ? index.Operations.FirstOrDefault(operation => operation.End?.Id == failure.Cause && operation.End.At == failure.At)
        : null;

    /// <summary>Returns the earlier write that a wrong result contradicts; null if there is none.</summary>
    /// <remarks>That is the last earlier operation that the check also marked as wrong. Failing that, for a read, it is the last write of
    /// the same key.</remarks>
    public static TracedOperation? WriteBefore(RunIndex index, TracedOperation wrong)
    {
        var earlier = index.Operations.Where(other => other != wrong && other.End?.Id < wrong.End?.Id).ToList();
        var marked = earlier.FindLast(other => other.IsWrong);
        if (marked is not null || !wrong.IsRead)
            return marked;
        // Begin.Type is the key that an operation reads or writes.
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
