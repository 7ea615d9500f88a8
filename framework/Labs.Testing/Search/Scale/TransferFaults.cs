using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Aims faults at the calls that carry much data, in a trial whose data has a middling size.</summary>
/// <remarks>A transfer has only a few chunks, so the faults at all points would hardly ever hit one.</remarks>
internal sealed class TransferFaults(SearchParts search, Dice dice)
{
    // A heartbeat or a single short operation has fewer bytes.
    private const int ChunkBytesMin = 200;

    // Each type of request has its own limit, so that frequent types leave faults for rare ones.
    private const int FaultsOfTypeMax = 24;
    private const int RecentChunks = 4;

    private readonly List<SearchMessage> _harmed = [];
    private readonly List<SearchMessage> _requests = [];
    private Style? _style;

    // The receiver of a chunk, if it restarts right after its next effect.
    private SimulatedNode? _victim;

    /// <summary>Draws whether a fault happens at a point.</summary>
    public void At(SearchPoint point)
    {
        if (point.Message is { IsTaken: false } message && CarriesChunk(message.Transit))
        {
            MaybeHarm(message);
            if (!message.IsReply)
                _requests.Add(message);
        }
        else if (point.Message is null && point.Node == _victim)
        {
            _victim = null;
            Restart(point.Node);
        }
    }

    private static bool CarriesChunk(Transit message) => Math.Max(message.Bytes, message.Request.Payload.Length) >= ChunkBytesMin;

    private void MaybeHarm(SearchMessage message)
    {
        if (_style is null || _style.Step != message.Step)
            _style = DrawStyle(message.Step);
        bool hasRoom = _harmed.Count(other => other.Type == message.Type) < FaultsOfTypeMax
            && _harmed.Count(other => other.Step == message.Step) < _style.FaultsMax;
        bool isAcknowledgement = message.Transit.Bytes < ChunkBytesMin;
        if (!hasRoom || !dice.Chance(isAcknowledgement ? _style.Percent / 2 : _style.Percent))
            return;
        _harmed.Add(message);
        dice.Pick(_style.Harms).Invoke(message);
    }

    // A loss or a restart often begins the transfer anew, which repairs the damage of other faults. So a step has few, of one kind.
    private Style DrawStyle(int step)
    {
        List<Action<SearchMessage>[]> kinds = [[Lose], [Delay, Duplicate, RepeatEarlierChunk]];
        if (search.Faults.Allowed.HasFlag(Harm.Crash))
            kinds.Add([RestartEitherEnd, RestartAfterEffect]);
        return new Style(step, Percent: dice.OneOf(25, 50, 75), FaultsMax: dice.OneOf(1, 3, 10), dice.Pick(kinds));
    }

    private void Lose(SearchMessage message)
    {
        if (search.Faults.Allows(Harm.Lose, message.Caller))
            search.Messages.Lose();
    }

    private void Delay(SearchMessage message)
    {
        var delay = DrawDelay();
        if (search.Faults.Allows(Harm.Hold, message.Caller, delay))
            search.Messages.Hold(delay);
    }

    private void Duplicate(SearchMessage message)
    {
        var delay = DrawDelay();
        if (message.IsReply)
            search.RandomFaults.ReplyToCopy(message);
        else if (search.Faults.Allows(Harm.Duplicate, message.Caller, delay))
            search.Messages.Duplicate(delay);
    }

    private void RepeatEarlierChunk(SearchMessage message)
    {
        var callee = message.Transit.Request.Target;
        List<SearchMessage> earlier = [.. _requests.Where(request => request.To == callee).TakeLast(RecentChunks)];
        if (earlier.Count > 0 && search.Faults.Allows(Harm.Duplicate, message.Caller))
            search.Messages.Deliver(dice.Pick(earlier));
    }

    private void RestartEitherEnd(SearchMessage message) => Restart(dice.OneOf(message.From, message.To));

    private void RestartAfterEffect(SearchMessage message) => _victim = message.To;

    private void Restart(SimulatedNode node)
    {
        if (search.Faults.Allows(Harm.Crash, node))
            search.Faults.Crash(node, TimeSpan.Zero);
    }

    // The next chunks overtake a message that is a little late, and a resend overtakes one that is very late.
    private TimeSpan DrawDelay() => dice.OneOf(3.Milliseconds(), 40.Milliseconds(), search.RandomFaults.Timeout);

    /// <summary>The faults during one step of the plan.</summary>
    private sealed record Style(int Step, int Percent, int FaultsMax, Action<SearchMessage>[] Harms);
}
