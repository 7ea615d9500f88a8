using Labs.Framework;
using Labs.Simulation;
using static Labs.Testing.LargeSteps;

namespace Labs.Testing;

/// <summary>Implements the stress-test step "repeat the last N steps M times", which builds a long history from a single line of a
/// plan.</summary>
/// <remarks>
/// <para>To vary a string argument, it appends the number of the repetition. With new values, a put of "x" is repeated with "x#1", "x#2"
/// and so on.</para>
/// <para>The repetitions end early if operations stop returning, if the trial has done too much work, or at the lab's limit.</para>
/// </remarks>
internal sealed class StepRepeater(SearchContext search, SearchScale scale, WorkCap cap)
{
    // If a repeated operation hasn't returned after this time, the repetitions stop. It must not depend on the settings that a trial
    // chooses at random while it generates its plan, because a replay doesn't have them.
    private static readonly TimeSpan AnswerWait = 3.Seconds();

    // Counts across all of the trial's repeat steps, so that no suffix is used twice.
    private int _repetitionsInTrial;

    public void Repeat(int stepCount, int times, Change change)
    {
        cap.MakeLarge(Dimensions.Repetitions);
        var calls = search.Run.Repeatable.Recent.TakeLast(stepCount).ToList();
        // Give earlier operations a chance to finish. If the search has stopped the clocks, run only what is ready at this instant.
        search.Time.WaitUntil(search.Time.AreClocksStopped ? TimeSpan.Zero : AnswerWait, () => search.Pending() == 0);
        // Stop as soon as more operations are pending than now. If they piled up, the history would be too hard to check.
        int pendingBefore = search.Pending();
        int done = 0;
        for (; done < times && search.Pending() <= pendingBefore; done++)
        {
            if (!MayRepeat(done))
            {
                // Record that the step did less than its text says, so that a saved plan can't pass on this run alone.
                search.Time.NoteCutShort();
                break;
            }

            RepeatOnce(calls, change, pendingBefore);
        }

        // Extend the later timeouts, because a node may have to catch up on all these operations.
        scale.Grow(done * calls.Count);
    }

    // A full-size run replays a saved plan exactly as written, so it ignores the lab's limits on repetitions. If the history is then too
    // long for the lab's checks, the trial is inconclusive.
    private bool MayRepeat(int done) =>
        cap.MayGrow && (search.World.Kernel.Options.IsFullSize || (done < scale.RepetitionsMax && scale.MayRepeat()));

    private void RepeatOnce(List<StepCall> calls, Change change, int pendingBefore)
    {
        _repetitionsInTrial++;
        string suffix = $"#{_repetitionsInTrial}";
        foreach (var call in calls)
        {
            if (change == Change.Clients)
                RestartClientsOf(call);
            call.WithTexts((text, textIndex) => GetsSuffix(textIndex) ? text + suffix : text).Perform();
            if (search.Pending() > pendingBefore && !search.Time.AreClocksStopped)
                search.Time.WaitUntil(AnswerWait, () => search.Pending() <= pendingBefore);
        }

        // In a write, the first string is the stored value, and the others are usually keys.
        bool GetsSuffix(int textIndex) => change == Change.KeysAndValues || (textIndex == StepCall.FirstText && change != Change.Nothing);
    }

    // Restarts each client among the step's arguments, if the fault model allows it. A crash of zero duration is an immediate restart.
    private void RestartClientsOf(StepCall call)
    {
        var nodes = call.Values.Select(value => (value as NodeHandle)?.Node ?? value as SimulatedNode);
        foreach (var client in nodes.OfType<SimulatedNode>().Where(node => node.IsClient))
            search.Faults.Crash(client, TimeSpan.Zero);
    }
}
