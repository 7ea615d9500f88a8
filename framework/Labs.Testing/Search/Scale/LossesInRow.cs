using Labs.Framework;

namespace Labs.Testing;

/// <summary>Loses a long run of consecutive messages on one link, to stress a solution's retries.</summary>
/// <remarks>
/// <para>A randomized test (a <i>search</i>) records what it does as a <i>plan</i>, a replayable list of steps. A step for each loss would
/// make the plan thousands of lines long, so two steps stand for all of them:</para>
/// <list type="number">
/// <item><see cref="Begin"/> loses one message and sets a counter. From then on, every arriving message is offered to
/// <see cref="TryLose"/>, which drops those with the same sender and receiver.</item>
/// <item><see cref="AwaitEnd"/> lets time pass, so that those messages get sent.</item>
/// </list>
/// <para>Only one run of losses is active at a time. This code also runs in a replay, so it must make no random choices.</para>
/// </remarks>
internal sealed class LossesInRow(SearchContext search, WorkCap cap)
{
    // How long to wait for the next message. It exceeds the default timeout of a call, after which a caller resends at the latest.
    private static readonly TimeSpan ResendWait = 12.Seconds();

    // The message that began the run of losses, and so identifies the link; null before Begin and after AwaitEnd.
    private SearchMessage? _firstLost;
    private int _lossesLeft;

    // The one entry for all these losses in the search's log of faults; null if the trial keeps no such log.
    private FaultLogEntry? _faultLogEntry;

    /// <summary>Loses the message that is about to arrive, and schedules the loss of <paramref name="further"/> more on its link.</summary>
    /// <remarks>It does nothing if there is no such message, if another step has already lost or held it, or if the fault model forbids the
    /// loss.</remarks>
    public void Begin(int further)
    {
        // Point is the moment at which the search has interrupted the run. Messages.Lose below acts on the message of that point.
        if (search.Run.Point?.Message is not { IsLostOrHeld: false } message || !search.Faults.Allows(Harm.Lose, message.Caller))
            return;
        // From now on the trial counts as a stress test: budgets no longer apply, and the cap limits its work.
        cap.MakeLarge(Dimensions.Losses);
        search.Messages.Lose();
        (_firstLost, _lossesLeft) = (message, further);
        _faultLogEntry = search.Faults.FaultLog?.FindLast(entry => entry.Harm == Harm.Lose);
    }

    /// <summary>Loses an arriving message if it belongs to the run of losses, and returns whether it did.</summary>
    public bool TryLose(SearchMessage message)
    {
        bool isPlanned = _lossesLeft > 0 && (message.From, message.To) == (_firstLost!.From, _firstLost.To);
        if (!isPlanned || !search.Faults.Allows(Harm.Lose, message.Caller))
            return false;

        _lossesLeft--;
        _faultLogEntry?.Amount += 1;
        _faultLogEntry?.End = search.World.Now;
        // Unlike Lose, LoseNow adds no step to the plan. SuiteCode.Run executes it as test code, so an exception ends the run.
        search.World.SuiteCode.Run(() => search.Messages.LoseNow(message));
        return true;
    }

    /// <summary>Lets time pass until all scheduled messages are lost, the link goes quiet, or the trial has done too much work. Then it
    /// cancels any remaining losses.</summary>
    public void AwaitEnd()
    {
        // A search may stop the nodes' clocks, so that only steps fire timers. Then TimeOut fires the caller's timers until it sends a
        // request, and Exchange lets the messages between the link's two ends arrive. The caller may send its request to another node, so
        // allow a few waits without a loss.
        int waitsMax = search.Time.AreClocksStopped ? 3 : 1;
        for (int waitsWithoutLoss = 0; _lossesLeft > 0 && cap.MayGrow && waitsWithoutLoss < waitsMax;)
        {
            int leftBefore = _lossesLeft;
            if (search.Time.AreClocksStopped)
                search.Messages.Exchange([_firstLost!.From, _firstLost.To], () => search.Time.TimeOut(_firstLost.Caller, ResendWait));
            else
                search.Time.WaitUntil(ResendWait, () => _lossesLeft < leftBefore);
            waitsWithoutLoss = _lossesLeft < leftBefore ? 0 : waitsWithoutLoss + 1;
        }

        (_firstLost, _lossesLeft) = (null, 0);
    }
}
