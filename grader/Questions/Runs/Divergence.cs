using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>The first visible difference between a run of a student's code and the same run with a change.</summary>
/// <param name="Expected">What the student's code does; null if the changed code does something in addition.</param>
/// <param name="Seen">What the changed code does; null if it leaves something out.</param>
/// <param name="Before">The same node's last event before the difference, in the changed run.</param>
internal sealed record Divergence(TraceEvent? Expected, TraceEvent? Seen, TraceEvent Before)
{
    public string Node => Before.Node;

    public TimeSpan At => (Seen ?? Expected)!.At;

    /// <summary>Whether it follows an event of the node at once, and not after a wait that may be random.</summary>
    public bool IsImmediate => Before.At == At;

    /// <summary>Finds the difference; returns null if there is none, or if it isn't something that a node does.</summary>
    public static Divergence? Between(Run original, Run changed)
    {
        var changedEvents = Visible(changed);
        int agreed = Agreement(original, changed);
        var (expected, seen) = FirstOf(
            Visible(original).ElementAtOrDefault(agreed),
            changedEvents.ElementAtOrDefault(agreed),
            runningNode: changedEvents.ElementAtOrDefault(agreed - 1)?.Node);
        if ((AsOutput(seen) ?? AsOutput(expected)) is not { } first) return null;
        // If the suite has ended the run, the node had no chance to go on.
        if (agreed == changedEvents.Count && first.At >= changed.Result.Run.VirtualTime) return null;
        var before = changedEvents.Take(agreed).LastOrDefault(happened => happened.Node == first.Node);
        return before is null ? null : new Divergence(AsOutput(expected), AsOutput(seen), before);
    }

    /// <summary>Counts the visible events at the beginning that two runs have in common.</summary>
    public static int Agreement(Run one, Run other) => Visible(one).Zip(Visible(other))
        .TakeWhile(pair => Essence(pair.First) == Essence(pair.Second))
        .Count();

    /// <summary>Whether a sheet may show both events.</summary>
    public bool MayDisclose(StudentCode code) => new[] { Expected, Seen }.OfType<TraceEvent>().All(code.MayDisclose);

    /// <summary>Says what the two versions do, in a sentence.</summary>
    public string Tell(Wording wording) => $"At {Wording.Time(At)} ms, {wording.NameOf(Node)} " + (Expected, Seen) switch
    {
        (null, _) => $"{wording.Action(Seen!)}. The unchanged code does not.",
        (_, null) => $"does nothing more. The unchanged code {wording.Action(Expected)}.",
        _ => $"{wording.Action(Seen)}. The unchanged code {wording.Action(Expected)}.",
    };

    // Two events of one node and time replace each other. Otherwise only the earlier one is the difference, and the other comes next
    // anyway: if a reply at 5 ms is left out, the changed run shows a message at 9 ms in its place. At equal times, the changed run's
    // event is the earlier one only if it is one more output of the node that was running.
    private static (TraceEvent? Expected, TraceEvent? Seen) FirstOf(TraceEvent? expected, TraceEvent? seen, string? runningNode)
    {
        if (expected is null || seen is null || (expected.Node, expected.At) == (seen.Node, seen.At)) return (expected, seen);
        bool isSeenFirst = expected.At == seen.At ? seen.Node == runningNode && seen.Is(EventRoles.Output) : seen.At < expected.At;
        return isSeenFirst ? (null, seen) : (expected, null);
    }

    private static TraceEvent? AsOutput(TraceEvent? happened) => happened is not null && happened.Is(EventRoles.Output) ? happened : null;

    private static (TimeSpan, string, EventKind, EventVariant, string?, string) Essence(TraceEvent one) =>
        (one.At, one.Node, one.Event, one.Variant, one.Peer, one.Value ?? one.Text);

    private static List<TraceEvent> Visible(Run run) => [.. run.Trace.Where(NodeHistory.IsVisible)];
}
