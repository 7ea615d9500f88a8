using Labs.Simulation;

namespace Labs.Testing;

/// <summary>All that a node's code has done at one instant, because of one input.</summary>
/// <param name="Input">The message, call or start that made the code run; null for a timer, and if it is unknown.</param>
/// <param name="Event">The input, or else the event at which a picture shows the turn.</param>
/// <param name="StepIndexes">The indexes of the turn's steps; none if it has changed no field.</param>
internal sealed record Turn(string Node, TimeSpan At, TraceEvent? Input, TraceEvent Event, IReadOnlyList<int> StepIndexes)
{
    public bool IsOfMessage => Input?.Event is EventKind.Receive or EventKind.Answer;

    /// <summary>Returns the event that has sent the turn's message; null if it has no message, or if the trace lacks that event.</summary>
    public TraceEvent? Sending(RunIndex index)
    {
        var sending = IsOfMessage ? index.CauseOf(Input!) : null;
        return sending?.Event is EventKind.Send or EventKind.Reply ? sending : null;
    }
}
