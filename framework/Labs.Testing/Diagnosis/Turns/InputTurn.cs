using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Everything that a node's code did at one instant in reaction to one input, such as the handling of a request.</summary>
/// <remarks>A failure report shows such a <i>turn</i> as one row. <see cref="TurnIndex"/> reconstructs turns after the run.</remarks>
/// <param name="Input">The message, timeout, method call or start that made the code run. Null for a timer, or if it is unknown.</param>
/// <param name="Event">The event that represents the turn in reports and diagrams. It is the input, if there is one.</param>
/// <param name="StepIndexes">The turn's changes of fields, as indexes into <see cref="FieldHistory.Steps"/>. Empty if it made none.</param>
internal sealed record InputTurn(string Node, TimeSpan At, TraceEvent? Input, TraceEvent Event, IReadOnlyList<int> StepIndexes)
{
    /// <summary>Whether <see cref="Event"/> is only near the turn, which has neither an input nor an event of its own.</summary>
    public bool BorrowsEvent { get; init; }

    /// <summary>If the turn is just the call that passes one entry or snapshot of a replicated log to the node, one of that call's steps;
    /// otherwise null.</summary>
    public FieldStep? Delivery { get; init; }

    /// <summary>Whether the input is the arrival of a request (<c>Receive</c>) or of a reply (<c>Answer</c>).</summary>
    public bool HandlesMessage => Input?.Event is EventKind.Receive or EventKind.Answer;

    /// <summary>Returns the event that sent the turn's message, or null if the input is no message or the trace lacks that event.</summary>
    public TraceEvent? FindSendEvent(RunIndex index)
    {
        var sending = HandlesMessage ? index.CauseOf(Input!) : null;
        return sending?.Event is EventKind.Send or EventKind.Reply ? sending : null;
    }
}
