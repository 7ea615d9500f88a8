using Labs.Framework;

namespace Labs.Testing;

/// <summary>Does the large steps that lose many messages in a row on one link.</summary>
internal sealed class LossesInRow(SearchParts search, WorkCap cap)
{
    // A caller sends again after the default timeout of a call at the latest.
    private static readonly TimeSpan ResendWait = 12.Seconds();

    // The message that began the losses, and how many more on its link are lost. The timeline has one entry for them all.
    private SearchMessage? _first;
    private int _left;
    private TimelineEntry? _entry;

    /// <summary>Loses the message of the current point, and plans the loss of further ones.</summary>
    public void Begin(int further)
    {
        if (search.Run.Point?.Message is not { IsTaken: false } message || !search.Faults.Allows(Harm.Lose, message.Caller))
            return;
        cap.MakeLarge(Dimensions.Losses);
        search.Messages.Lose();
        (_first, _left) = (message, further);
        _entry = search.Faults.Timeline?.FindLast(entry => entry.Harm == Harm.Lose);
    }

    /// <summary>Loses a new message if it is one of the planned ones, and returns whether it has done so.</summary>
    public bool TryLose(SearchMessage message)
    {
        bool isPlanned = _left > 0 && (message.From, message.To) == (_first!.From, _first.To);
        if (!isPlanned || !search.Faults.Allows(Harm.Lose, message.Caller))
            return false;

        _left--;
        _entry?.Amount += 1;
        _entry?.End = search.World.Now;
        search.World.SuiteCode.Run(() => search.Messages.LoseNow(message));
        return true;
    }

    /// <summary>Waits while the losses go on, and then cancels the remaining ones.</summary>
    public void AwaitEnd()
    {
        // While the clocks stand still, a timeout may send to another node first.
        int waitsMax = search.Time.AreClocksStopped ? 3 : 1;
        for (int waitsWithoutLoss = 0; _left > 0 && cap.MayGrow && waitsWithoutLoss < waitsMax;)
        {
            int leftBefore = _left;
            if (search.Time.AreClocksStopped)
                search.Messages.Exchange([_first!.From, _first.To], () => search.Time.TimeOut(_first.Caller, ResendWait));
            else
                search.Time.WaitUntil(ResendWait, () => _left < leftBefore);
            waitsWithoutLoss = _left < leftBefore ? 0 : waitsWithoutLoss + 1;
        }

        (_first, _left) = (null, 0);
    }
}
