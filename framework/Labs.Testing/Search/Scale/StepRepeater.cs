using Labs.Framework;
using Labs.Simulation;
using static Labs.Testing.LargeSteps;

namespace Labs.Testing;

/// <summary>Does the large step that repeats the last steps of the plan.</summary>
/// <remarks>A new text is the old one with the repetition's number. With new values, a put of "x" is repeated with "x#1", "x#2" and so
/// on.</remarks>
internal sealed class StepRepeater(SearchParts search, SearchScale scale, WorkCap cap)
{
    // If a repeated operation has no answer by then, the repetitions stop. It can't depend on the drawn style, which a saved plan lacks.
    private static readonly TimeSpan AnswerWait = 3.Seconds();

    private int _repetitionsInTrial;

    public void Repeat(int stepCount, int times, Change change)
    {
        cap.MakeLarge(Dimensions.Repetitions);
        var calls = search.Run.Repeatable.Recent.TakeLast(stepCount).ToList();
        search.Time.WaitUntil(search.Time.AreClocksStopped ? TimeSpan.Zero : AnswerWait, () => search.Pending() == 0);
        // Operations that pile up would make the history too hard to check.
        int pendingBefore = search.Pending();
        int done = 0;
        for (; done < times && search.Pending() <= pendingBefore; done++)
        {
            if (!MayRepeat(done))
            {
                search.Time.NoteCutShort();
                break;
            }

            RepeatOnce(calls, change, pendingBefore);
        }

        scale.Grow(done * calls.Count);
    }

    // At full size, a plan's steps do all that they say, so they ignore the lab's limits on repetitions. If the history is then too long
    // for the lab's checks, the trial stays unchecked.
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
            call.WithTexts((text, place) => IsNew(place) ? text + suffix : text).Perform();
            if (search.Pending() > pendingBefore && !search.Time.AreClocksStopped)
                search.Time.WaitUntil(AnswerWait, () => search.Pending() <= pendingBefore);
        }

        bool IsNew(int place) => change == Change.KeysAndValues || (place == StepCall.FirstText && change != Change.Nothing);
    }

    private void RestartClientsOf(StepCall call)
    {
        var nodes = call.Values.Select(value => (value as NodeHandle)?.Node ?? value as SimulatedNode);
        foreach (var client in nodes.OfType<SimulatedNode>().Where(node => node.IsClient))
            search.Faults.Crash(client, TimeSpan.Zero);
    }
}
