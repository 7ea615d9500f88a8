using Labs.Simulation;
using static Labs.Testing.Wording;

namespace Labs.Testing;

/// <summary>Finds what has gone wrong in the code of a node that should have ended a wait.</summary>
internal sealed class NodeClues(StalledRun run, Wording words)
{
    private const int RoundsMin = 10;

    /// <summary>Describes how work was lost or held up between the activities of a node; null if nothing shows that.</summary>
    /// <param name="wait">The wait for that work, which is not an obstacle itself.</param>
    public Evidence[]? Obstacle(string node, TraceEvent wait)
    {
        var events = run.Events.Where(happened => happened.Node == node && run.InLiveIncarnation(happened)).ToList();
        var others = events.FindAll(happened => happened.Activity != wait.Activity);
        var clue = LostItem(events, wait) ?? Blocked(others, wait) ?? Paced(others);
        return clue is null ? null : [clue];
    }

    private Evidence? LostItem(List<TraceEvent> events, TraceEvent wait)
    {
        var reads = events.FindAll(note => note.Variant == EventVariant.SecondRead);
        if ((reads.Find(note => note.Activity == wait.Activity) ?? reads.LastOrDefault()) is { } read)
        {
            const string Text = "reads from a channel while its earlier read is still waiting; "
                + "the earlier read takes the next item, even if no code awaits it any more";
            return new Evidence(Text, read);
        }

        var refused = events.Find(note => note.Variant == EventVariant.RefusedItem && (note.At >= run.Begin || note.At >= wait.At));
        if (refused is null)
            return null;
        return new("TryWrite returns false: a channel is full or closed", refused);
    }

    // A healthy loop may wait for an item for any time, but not for room or for a lock.
    private Evidence? Blocked(List<TraceEvent> others, TraceEvent wait)
    {
        var blocked = others.Find(other => other is { Variant: EventVariant.ForRoom or EventVariant.ForLock, Wait.Lasted: null }
            && other.Source != wait.Source && run.LengthOf(other) >= run.LongWaitThreshold && !IsHeldByWaiter(other));
        return blocked is null ? null : new Evidence($"in other code, {words.Waits(blocked)}", blocked);

        // Callers that queue behind the waiting code are a result of its wait.
        bool IsHeldByWaiter(TraceEvent queued) => run.Index.Find(queued.Wait!.Event)?.Activity == wait.Activity;
    }

    // A loop that passes on exactly one item in each round, and never finds its queue empty, is the bottleneck.
    private Evidence? Paced(List<TraceEvent> others)
    {
        foreach (var pause in others.Where(other => other is { Variant: EventVariant.ForDelay, Wait.Lasted: null }))
        {
            var calls = others.FindAll(other => other.Event == EventKind.Call && other.Activity == pause.Activity
                && run.InSecondHalf(other));
            var gaps = calls.Zip(calls.Skip(1), (one, next) => next.At - one.At).Distinct().ToList();
            if (calls.Count < RoundsMin || gaps is not [{ Ticks: > 0 } gap] || calls[^1].At != pause.At)
                continue;
            string text = $"in a loop, makes one call every {Span(gap)}, ending with "
                + $"{Message(calls[^1])}, and waits for {words.What(pause)} after each";
            return new Evidence(text, pause);
        }

        return null;
    }
}
