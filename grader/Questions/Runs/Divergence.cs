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
        var (expected, seen) = (Visible(original), Visible(changed));
        int same = Agreement(original, changed);
        var (one, other) = (expected.ElementAtOrDefault(same), seen.ElementAtOrDefault(same));
        if (one is not null && other is not null && (one.Node, one.At) != (other.Node, other.At))
        {
            // Only one of them is the difference. The other is what comes next anyway.
            string? running = seen.ElementAtOrDefault(same - 1)?.Node;
            if (one.At == other.At ? other.Node == running && other.Is(EventRoles.Output) : other.At < one.At) one = null;
            else other = null;
        }

        (one, other) = (AsOutput(one), AsOutput(other));
        if ((other ?? one) is not { } first) return null;
        // If the suite has ended the run, the node had no chance to go on.
        if (same == seen.Count && first.At >= changed.Result.Run.VirtualTime) return null;
        var before = seen.Take(same).LastOrDefault(happened => happened.Node == first.Node);
        return before is null ? null : new Divergence(one, other, before);
    }

    /// <summary>Counts the visible events at the beginning that two runs have in common.</summary>
    public static int Agreement(Run one, Run other) => Visible(one).Zip(Visible(other))
        .TakeWhile(pair => Essence(pair.First) == Essence(pair.Second))
        .Count();

    /// <summary>Whether a sheet may show both events.</summary>
    public bool IsShown(StudentCode code) => new[] { Expected, Seen }.All(one => one is null || NodeHistory.IsShown(one, code));

    /// <summary>Says what the two versions do, in a sentence.</summary>
    public string Tell(Wording wording) => $"At {Wording.Time(At)} ms, {wording.NameOf(Node)} " + (Expected, Seen) switch
    {
        (null, _) => $"{wording.Action(Seen!)}. The unchanged code does not.",
        (_, null) => $"does nothing more. The unchanged code {wording.Action(Expected)}.",
        _ => $"{wording.Action(Seen)}. The unchanged code {wording.Action(Expected)}.",
    };

    private static TraceEvent? AsOutput(TraceEvent? happened) => happened is not null && happened.Is(EventRoles.Output) ? happened : null;

    private static (TimeSpan, string, EventKind, EventVariant, string?, string) Essence(TraceEvent one) =>
        (one.At, one.Node, one.Event, one.Variant, one.Peer, one.Value ?? one.Text);

    private static List<TraceEvent> Visible(Run run) => [.. run.Trace.Where(NodeHistory.IsVisible)];
}
