using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Says when and why a node's code has changed its fields.</summary>
internal static class StepText
{
    private const int HeadLength = 80;
    private const int TailLength = 40;

    /// <summary>Says what made the code run, such as <c>after Vote(Term=2) from server/1</c>; returns null if that is unknown.</summary>
    public static string? Occasion(FieldStep step, RunIndex index)
    {
        var happened = step.IsOfEvent ? index.Find(step.Event) : null;
        if (step.IsStart)
            return step.Incarnation > 1 ? "at its restart" : "at its start";
        if (step.Arguments is { } arguments)
            return $"after {step.Method}({Shorten(arguments)})";
        return happened?.Event switch
        {
            EventKind.Enter when happened.Type == step.Method => $"after {Shorten(happened.Text)}",
            _ when step.Method is not null => $"after {step.Method}",
            EventKind.Receive or EventKind.Answer => $"after {Shorten(RecordText.Compact(happened.Value ?? ""))} from {happened.Peer}",
            EventKind.Timeout => $"after {happened.Type} to {happened.Peer} got no reply",
            _ => null,
        };
    }

    /// <summary>Formats a step's time with its event, such as <c>1.250 s (event 17)</c>.</summary>
    public static string When(FieldStep step) =>
        FormattableString.Invariant($"{step.At.TotalSeconds:0.000} s ({(step.IsOfEvent ? "" : "before ")}event {step.Event})");

    // A command's kind is usually at its beginning, and its numbers may be at its end.
    private static string Shorten(string text) =>
        text.Length <= HeadLength + TailLength + 3 ? text : $"{text[..HeadLength]}...{text[^TailLength..]}";
}
