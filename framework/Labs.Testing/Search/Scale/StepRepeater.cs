using Labs.Framework;
using Labs.Simulation;
using static Labs.Testing.LargeSteps;

namespace Labs.Testing;

/// <summary>Implements the stress-test step "repeat the last N steps M times", which builds a long history of operations.</summary>
/// <remarks>
/// <para>A randomized trial records its steps as a <i>plan</i>, which can be saved and replayed. The repetitions are not recorded, so they
/// take a single line of the plan. A replay runs this code again, so it must make no random choices.</para>
/// <para>To vary a string argument, the number of the repetition is appended. With <see cref="Change.Values"/>, a put of "x" is repeated
/// with "x#1", "x#2" and so on.</para>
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
        // From now on the trial counts as a stress test: budgets no longer apply, and the cap limits its work.
        cap.MakeLarge(Dimensions.Repetitions);
        var steps = search.Run.Repeatable.Recent.TakeLast(stepCount).ToList();
        // Give the clients' pending operations a chance to finish. If the search has stopped the nodes' clocks, so that only steps fire
        // timers, run only what is ready at this instant.
        search.Time.WaitUntil(search.Time.AreClocksStopped ? TimeSpan.Zero : AnswerWait, () => search.Pending() == 0);
        // Stop as soon as more operations are pending than now. If they piled up, the history would be too hard to check.
        int pendingBefore = search.Pending();
        int done = 0;
        for (; done < times && search.Pending() <= pendingBefore; done++)
        {
            if (!MayRepeat(done))
            {
                // Record that fewer repetitions ran than the plan says. A saved plan that passes like this is run again at full size.
                search.Time.NoteCutShort();
                break;
            }

            RepeatOnce(steps, change, pendingBefore);
        }

        // Extend the later timeouts, because a node may have to catch up on all these operations.
        scale.Grow(done * steps.Count);
    }

    // The cap on work always applies. The lab's limits on repetitions don't apply in a full-size run, which should do all that a saved plan
    // says. If the history is then too long for the lab's checks, the trial is inconclusive.
    private bool MayRepeat(int done) =>
        cap.MayGrow && (search.World.Kernel.Options.IsFullSize || (done < scale.RepetitionsMax && scale.MayRepeat()));

    private void RepeatOnce(List<StepCall> steps, Change change, int pendingBefore)
    {
        _repetitionsInTrial++;
        string suffix = $"#{_repetitionsInTrial}";
        foreach (var step in steps)
        {
            if (change == Change.Clients)
                RestartClientsOf(step);
            step.WithTexts((text, textIndex) => GetsSuffix(textIndex) ? text + suffix : text).Perform();
            if (search.Pending() > pendingBefore && !search.Time.AreClocksStopped)
                search.Time.WaitUntil(AnswerWait, () => search.Pending() <= pendingBefore);
        }

        // WithTexts gives the index FirstText to the value that a write stores, and the other strings are usually keys. So every change
        // except Nothing varies the value, and only KeysAndValues varies the keys too.
        bool GetsSuffix(int textIndex) => change == Change.KeysAndValues || (textIndex == StepCall.FirstText && change != Change.Nothing);
    }

    // Restarts each client among the step's arguments, if the fault model allows it. A crash of zero duration is an immediate restart.
    private void RestartClientsOf(StepCall step)
    {
        var nodes = step.Values.Select(value => (value as NodeHandle)?.Node ?? value as SimulatedNode);
        foreach (var client in nodes.OfType<SimulatedNode>().Where(node => node.IsClient))
            search.Faults.Crash(client, TimeSpan.Zero);
    }
}
