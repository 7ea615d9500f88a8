using Labs.Checking;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Writes the operations of a <see cref="ClientHistory"/> into a traced run's events. In other runs it does nothing.</summary>
internal sealed class OperationEvents(World world)
{
    private const int OrderShownMax = 20;

    public void NoteCall(ClientOperation operation)
    {
        if (world.Tester.IsLogging)
            operation.Events = (AddEvent(operation, EventKind.Invoke, $"{operation}"), Ended: 0);
    }

    public void NoteReturn(ClientOperation operation)
    {
        if (world.Tester.IsLogging)
            operation.Events = (operation.Events.Began, AddEvent(operation, EventKind.Return, WithResult(operation)));
    }

    public void NoteConflict(ClientOperation operation, string why)
    {
        if (world.Tester.IsLogging)
            AddFinding(operation, EventKind.Conflict, why);
    }

    /// <summary>Marks the last operations of the longest legal order with their places, and then those that don't fit.</summary>
    public void NoteContradiction(Contradiction found, IEnumerable<ClientOperation> operations)
    {
        if (!world.Tester.IsLogging)
            return;
        var recorded = new Dictionary<Operation, ClientOperation>();
        foreach (var operation in operations)
            recorded.TryAdd(operation.ToOperation(), operation);

        var order = found.Prefix;
        for (int i = Math.Max(0, order.Count - OrderShownMax); i < order.Count; i++)
            AddFinding(recorded[order[i]], EventKind.Order, $"{i + 1} of {order.Count} in the longest legal order", place: i + 1);
        if (found.Missed is { } missed)
            NoteConflict(recorded[missed], "a later operation doesn't show its effect");
        NoteConflict(recorded[found.Blocked], "doesn't fit into any legal order");
    }

    private static string WithResult(ClientOperation operation) =>
        operation.Returned is null ? $"{operation}" : $"{operation}, and is told {operation.ResultText}";

    private void AddFinding(ClientOperation operation, EventKind kind, string text, int place = 0) =>
        AddEvent(operation, kind, $"{text}: {WithResult(operation)}", cause: operation.Events.Ended, place);

    // Returns the event's number. The place counts from 1 in the longest legal order, and is 0 if the event doesn't show that order.
    private int AddEvent(ClientOperation operation, EventKind kind, string text, int cause = 0, int place = 0) =>
        world.NoteOperation(TraceEvent.Of(world.Now, operation.Client.Node.Address, kind, text) with
        {
            Type = operation.Key,
            Call = operation.Events.Began,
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
