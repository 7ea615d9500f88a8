using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>A row in the table of a question.</summary>
/// <param name="Events">The events that it shows: one, or the same request to several nodes.</param>
internal sealed record Row(string Text, IReadOnlyList<TraceEvent> Events)
{
    /// <summary>The virtual time, in milliseconds.</summary>
    public string Time => Wording.Time(Events[0].At);
}
