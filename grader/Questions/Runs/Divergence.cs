using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>The point at which a planted bug first shows: the first difference between a run of the student's code and the same run of a
/// changed copy.</summary>
/// <remarks>Runs are deterministic, so the two traces agree until the change has an effect. Only <i>visible</i> events are compared: a
/// node's inputs, outputs, crashes and pauses. The difference must be an output, such as a send or a save. At least one of
/// <paramref name="Expected"/> and <paramref name="Seen"/> is not null.</remarks>
/// <param name="Expected">The output of the student's code; null if the changed code produces an extra output.</param>
/// <param name="Seen">The output of the changed code; null if the changed code omits an output.</param>
/// <param name="Before">The same node's last visible event before the difference, in the changed run.</param>
internal sealed record Divergence(TraceEvent? Expected, TraceEvent? Seen, TraceEvent Before)
{
    public string Node => Before.Node;

    public TimeSpan At => (Seen ?? Expected)!.At;

    /// <summary>Whether the difference follows the node's previous event at once, and not after a wait whose length may be
    /// random.</summary>
    public bool IsImmediate => Before.At == At;

    /// <summary>Finds the first difference between two traced runs; returns null if there is none, or if it isn't a node's
    /// output.</summary>
    public static Divergence? Between(QuizRun original, QuizRun changed)
    {
        var changedEvents = Visible(changed);
        int prefixLength = CommonPrefixLength(original, changed);
        var (expected, seen) = KeepEarlier(
            Visible(original).ElementAtOrDefault(prefixLength),
            changedEvents.ElementAtOrDefault(prefixLength),
            runningNode: changedEvents.ElementAtOrDefault(prefixLength - 1)?.Node);
        if ((AsOutput(seen) ?? AsOutput(expected)) is not { } first) return null;
        // If the changed run had ended by then (at its VirtualTime), the node has not omitted the output, but had no chance to act.
        if (prefixLength == changedEvents.Count && first.At >= changed.Result.Run.VirtualTime) return null;
        var before = changedEvents.Take(prefixLength).LastOrDefault(happened => happened.Node == first.Node);
        return before is null ? null : new Divergence(AsOutput(expected), AsOutput(seen), before);
    }

    /// <summary>Returns the length of the common prefix of two runs' visible events.</summary>
    public static int CommonPrefixLength(QuizRun one, QuizRun other) => Visible(one).Zip(Visible(other))
        .TakeWhile(pair => ComparisonKey(pair.First) == ComparisonKey(pair.Second))
        .Count();

    /// <summary>Whether a quiz may show both events without revealing a reference solution's messages or saved state.</summary>
    public bool MayDisclose(StudentCode code) => new[] { Expected, Seen }.OfType<TraceEvent>().All(code.MayDisclose);

    /// <summary>Describes for the student what the changed code does, and what the unchanged code does instead.</summary>
    public string Describe(RunDescriber wording) =>
        $"At {RunDescriber.FormatTime(At)} ms, {wording.NameOf(Node)} " + (Expected, Seen) switch
        {
            (null, _) => $"{wording.DescribeEvent(Seen!)}. The unchanged code does not.",
            (_, null) => $"does nothing more. The unchanged code {wording.DescribeEvent(Expected)}.",
            _ => $"{wording.DescribeEvent(Seen)}. The unchanged code {wording.DescribeEvent(Expected)}.",
        };

    // Given the first pair of events that don't match, decides whether an event was replaced, added or omitted. The two may be unrelated:
    // if the changed code omits a reply at 5 ms, that reply is paired with whatever comes next, such as a message at 9 ms.
    // - Same node and time: one event replaces the other, so both are returned.
    // - Different times: only the earlier event is the difference, and the later one is returned as null.
    // - Same time at different nodes: "seen" counts as the earlier event only if it is a further output of runningNode, the node of the
    //   last event on which the runs agree.
    private static (TraceEvent? Expected, TraceEvent? Seen) KeepEarlier(TraceEvent? expected, TraceEvent? seen, string? runningNode)
    {
        if (expected is null || seen is null || (expected.Node, expected.At) == (seen.Node, seen.At)) return (expected, seen);
        bool isSeenFirst = expected.At == seen.At ? seen.Node == runningNode && seen.HasRole(EventRoles.Output) : seen.At < expected.At;
        return isSeenFirst ? (null, seen) : (expected, null);
    }

    private static TraceEvent? AsOutput(TraceEvent? happened) =>
        happened is not null && happened.HasRole(EventRoles.Output) ? happened : null;

    // Value is the message or the saved state, as text. An event without one is compared by its description (Text).
    private static (TimeSpan, string, EventKind, EventVariant, string?, string) ComparisonKey(TraceEvent one) =>
        (one.At, one.Node, one.Event, one.Variant, one.Peer, one.Value ?? one.Text);

    private static List<TraceEvent> Visible(QuizRun run) => [.. run.Trace.Where(NodeHistory.IsVisible)];
}
