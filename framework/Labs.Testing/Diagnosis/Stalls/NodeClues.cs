using Labs.Simulation;
using static Labs.Testing.PhraseFormatter;

namespace Labs.Testing;

/// <summary>Looks inside one node for the reason why some awaited work never gets done, for the report of a run that made no
/// progress.</summary>
/// <remarks>
/// <para>One activity (logical thread) often hands work to another, as when a handler queues a command for a background loop. There is no
/// remote call to follow then. So this class searches the node's events for three common bugs, in this order: a channel lost an item, other
/// code is blocked, or a loop handles only one item per delay.</para>
/// <para>The simulator records waits and misuses of channels as events, whose <c>Variant</c> says which case it is. A wait whose
/// <c>Wait.Lasted</c> is null had not ended when the run failed. "Long" and "second half" are relative to <i>the stall</i>, the period from
/// <c>run.Begin</c> to the failure.</para>
/// </remarks>
internal sealed class NodeClues(StalledRun run, PhraseFormatter words)
{
    // A loop counts as throttled only after this many evenly spaced calls.
    private const int ThrottledCallsMin = 10;

    /// <summary>Returns a report row on how work was lost or held up inside a node, or null if there is no sign of that.</summary>
    /// <param name="wait">The wait for that work. It is the symptom, so it is never reported as the obstacle.</param>
    public Evidence[]? FindObstacle(string node, TraceEvent wait)
    {
        // Only what the node has done since its latest start matters, and nothing does if it is down or paused.
        var events = run.Events.Where(happened => happened.Node == node && run.InLiveIncarnation(happened)).ToList();
        var otherActivities = events.FindAll(happened => happened.Activity != wait.Activity);
        var clue = LostItem(events, wait) ?? Blocked(otherActivities, wait) ?? ThrottledLoop(otherActivities);
        return clue is null ? null : [clue];
    }

    // A channel can lose an item in two ways: an abandoned read swallows it, or TryWrite refuses it. Of several abandoned reads, prefer one
    // in the waiting activity.
    private Evidence? LostItem(List<TraceEvent> events, TraceEvent wait)
    {
        var secondReads = events.FindAll(note => note.Variant == EventVariant.SecondRead);
        if ((secondReads.Find(note => note.Activity == wait.Activity) ?? secondReads.LastOrDefault()) is { } read)
        {
            const string Text = "reads from a channel while its earlier read is still waiting; "
                + "the earlier read takes the next item, even if no code awaits it any more";
            return new Evidence(Text, read);
        }

        // A write that was refused before both the stall and the wait began is taken to be unrelated.
        var refused = events.Find(note => note.Variant == EventVariant.RefusedItem && (note.At >= run.Begin || note.At >= wait.At));
        if (refused is null)
            return null;
        return new("TryWrite returns false: a channel is full or closed", refused);
    }

    // Finds another activity that has long been waiting for a lock or for room in a full channel, and still is. Waits for an item don't
    // count, because a healthy loop may be idle for any length of time. A wait at the same line as 'wait' is just the same symptom.
    private Evidence? Blocked(List<TraceEvent> otherActivities, TraceEvent wait)
    {
        var blocked = otherActivities.Find(other =>
            other is { Variant: EventVariant.ForRoom or EventVariant.ForLock, Wait.Lasted: null }
            && other.Source != wait.Source && run.LengthOf(other) >= run.LongWaitThreshold && !IsHeldByWaiter(other));
        return blocked is null ? null : new Evidence($"in other code, {words.DescribeWait(blocked)}", blocked);

        // If the waiting activity itself holds the lock, code that queues for the lock is a result of the wait and not its cause.
        // Wait.Event is the ID of the event that took the lock.
        bool IsHeldByWaiter(TraceEvent queued) => run.Index.Find(queued.Wait!.Event)?.Activity == wait.Activity;
    }

    // Finds a loop that passes on exactly one item and then sleeps. If its calls are all the same interval apart, it never finds its queue
    // empty, so it is the bottleneck. These are local calls into the test suite, such as applying a command, and not remote calls.
    private Evidence? ThrottledLoop(List<TraceEvent> otherActivities)
    {
        foreach (var pause in otherActivities.Where(other => other is { Variant: EventVariant.ForDelay, Wait.Lasted: null }))
        {
            var calls = otherActivities.FindAll(other => other.Event == EventKind.Call && other.Activity == pause.Activity
                && run.InSecondHalf(other));
            var intervals = calls.Zip(calls.Skip(1), (one, next) => next.At - one.At).Distinct().ToList();
            // Require a single nonzero interval, and that the unfinished delay began right after the last call.
            if (calls.Count < ThrottledCallsMin || intervals is not [{ Ticks: > 0 } interval] || calls[^1].At != pause.At)
                continue;
            string text = $"in a loop, makes one call every {FormatDuration(interval)}, ending with "
                + $"{FormatMessage(calls[^1])}, and waits for {words.NameWaitTarget(pause)} after each";
            return new Evidence(text, pause);
        }

        return null;
    }
}
