using Labs.Checking;
using Labs.Checking.Models;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Adds the operations of a <see cref="ClientHistory"/> to the trace, so that a failure's report and diagram can show what the
/// clients did, and which results conflict.</summary>
/// <remarks>Only a traced run (the rerun of a failed trial) records events. In any other run, <c>IsLogging</c> is false and this class does
/// nothing, so no check may depend on it.</remarks>
internal sealed class OperationEvents(World world)
{
    private const int OrderShownMax = 20;

    // An operation's own Returned may be a few ticks later than its event, which would put its row after others of the same instant.
    private readonly Dictionary<ClientOperation, TimeSpan> _returnTimes = [];

    public void RecordCall(ClientOperation operation)
    {
        if (world.Tester.IsLogging)
            operation.TraceEvents = (AddEvent(operation, EventKind.Invoke, $"{operation}"), Ended: 0);
    }

    public void RecordReturn(ClientOperation operation)
    {
        if (!world.Tester.IsLogging)
            return;
        operation.TraceEvents = (operation.TraceEvents.Began, AddEvent(operation, EventKind.Return, WithResult(operation)));
        _returnTimes[operation] = world.Now;
    }

    /// <summary>Adds an operation's return to the report's timeline, without calling it wrong.</summary>
    /// <remarks>This is for the other operation in a failure's message, such as the earlier put that a stale get has missed.</remarks>
    public void Mention(ClientOperation operation)
    {
        if (!_returnTimes.TryGetValue(operation, out var time))
            return;
        string text = $"{Shortening.InMiddle(operation.DescribeAction())}, and is told {Shortening.InMiddle(operation.ResultText)}";
        operation.Client.Node.Remark(time, text, operation.TraceEvents.Ended);
    }

    /// <summary>Marks an operation as evidence of a failure.</summary>
    public void MarkConflict(ClientOperation operation, string why)
    {
        if (world.Tester.IsLogging)
            AddFinding(operation, EventKind.Conflict, why);
    }

    /// <summary>Shows why a history is not linearizable.</summary>
    /// <remarks>The checker has looked for a sequential order of the operations that explains their results. <c>Prefix</c> is the longest
    /// such <i>legal order</i> that it found, and <c>Blocked</c> is the operation that can't follow. This numbers the last operations of
    /// the order, and then marks the blocked one.</remarks>
    public void MarkContradiction(Contradiction found, IEnumerable<ClientOperation> operations)
    {
        if (!world.Tester.IsLogging)
            return;
        // The checker works on converted copies of the operations, so map those back to the history's entries.
        var recorded = new Dictionary<Operation, ClientOperation>();
        foreach (var operation in operations)
            recorded.TryAdd(operation.ToOperation(), operation);

        var order = found.Prefix;
        for (int i = Math.Max(0, order.Count - OrderShownMax); i < order.Count; i++)
            AddFinding(recorded[order[i]], EventKind.Order, $"{i + 1} of {order.Count} in the longest legal order", place: i + 1);
        // Missed is the checker's guess at the write whose effect the blocked operation lacks, or shows twice.
        if (found.Missed is { } missed)
            MarkConflict(recorded[missed], "a later operation doesn't show its effect");
        MarkConflict(recorded[found.Blocked], "doesn't fit into any legal order");
    }

    private static string WithResult(ClientOperation operation) =>
        operation.Returned is null ? $"{operation}" : $"{operation}, and is told {operation.ResultText}";

    // A finding is a check's remark about an operation. Its cause is the operation's return event, if there is one.
    private void AddFinding(ClientOperation operation, EventKind kind, string text, int place = 0) =>
        AddEvent(operation, kind, $"{text}: {WithResult(operation)}", cause: operation.TraceEvents.Ended, place);

    // Returns the new event's number. "cause" is the number of the event that led to it, or 0 for the default cause. "place" is the
    // operation's position in the longest legal order, from 1, or 0 if the event is not about that order.
    private int AddEvent(ClientOperation operation, EventKind kind, string text, int cause = 0, int place = 0) =>
        world.NoteOperation(TraceEvent.Of(world.Now, operation.Client.Node.Address, kind, text) with
        {
            // Type and Call are named for messages. For an operation, they hold its key and the number of its call event. For the call
            // event itself, that number is still 0, and NoteOperation fills it in.
            Type = operation.Key,
            Call = operation.TraceEvents.Began,
            Cause = cause,
            Operation = new OperationDetail
            {
                Kind = $"{operation.Kind}",
                Value = operation.Value,
                Version = operation.Version,
                Result = operation.Returned is null ? null : $"{operation.Result}",
                Told = operation.ResultText,
                Place = place,
            },
        });
}
