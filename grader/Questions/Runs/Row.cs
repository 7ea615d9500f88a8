using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>A row in the table of events that a quiz question shows.</summary>
/// <param name="Events">Usually a single event. If a request is sent to several nodes at once, all its sends share the row.</param>
internal sealed record Row(string Text, IReadOnlyList<TraceEvent> Events)
{
    /// <summary>The virtual time, in milliseconds.</summary>
    public string Time => RunDescriber.FormatTime(Events[0].At);
}
