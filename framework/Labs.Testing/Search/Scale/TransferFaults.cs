using Labs.Framework;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Injects faults into bulk transfers, such as a snapshot that is sent in chunks, which a test's ordinary random faults would
/// rarely hit.</summary>
/// <remarks>
/// <para>A transfer has only a few chunks among a trial's many messages. The test doesn't know the solution's protocol, so any large
/// message counts as a <i>chunk</i>. For example, while the test waits for a follower to catch up:</para>
/// <list type="number">
/// <item>Chunk 1 is about to arrive. <see cref="DrawStyle"/> decides how to treat this wait: say, reorder or duplicate each chunk with a
/// chance of 50 %, at most three times.</item>
/// <item>Chunks 1 and 2 are spared. At chunk 3, <see cref="MaybeHarm"/> delivers chunk 1 again, which exposes a receiver that appends
/// blindly.</item>
/// <item>The test's next action gets a new style.</item>
/// </list>
/// <para>A replay runs the recorded actions and faults (the <i>plan</i>) without this class. So inject a fault only through a call that
/// records it, such as <c>Messages.Lose</c> or <c>Faults.Crash</c>. Ask <c>Faults.Allows</c> first. A lab permits faults of messages per
/// calling node, so pass <c>message.Caller</c> even for a reply.</para>
/// <para>Any change in the use of the dice changes the plan that a seed produces. Then raise both <see cref="Release.SamePlansSince"/> and
/// <see cref="Release.SameDeclaredPlansSince"/>. Check a change with <c>TransferFaultTests</c>.</para>
/// </remarks>
internal sealed class TransferFaults(SearchContext search, Dice dice)
{
    // Heartbeats and single short operations are smaller than this.
    private const int ChunkBytesMin = 200;

    // The limit is per type of request, so that frequent types don't use up the faults before a rare type appears.
    private const int FaultsOfTypeMax = 24;

    // A stale chunk is chosen from this many of the latest chunks to the same node.
    private const int RecentChunks = 4;

    private readonly List<SearchMessage> _harmed = [];
    private readonly List<SearchMessage> _chunkRequests = [];
    private Style? _style;

    // The node to restart right after its next effect, such as a save or a send; null if no restart is planned.
    private SimulatedNode? _restartAfterNextEffect;

    /// <summary>May inject a fault just before a message arrives or, if the point has no message, just after a node has sent or saved
    /// something, or had another effect.</summary>
    public void OnPoint(SearchPoint point)
    {
        // Skip a message that another fault has already lost or delayed. Transit is the network's view of the message, which has its size.
        if (point.Message is { IsLostOrHeld: false } message && BelongsToTransfer(message.Transit))
        {
            MaybeHarm(message);
            if (!message.IsReply)
                _chunkRequests.Add(message);
        }
        else if (point.Message is null && point.Node == _restartAfterNextEffect)
        {
            _restartAfterNextEffect = null;
            Restart(point.Node);
        }
    }

    // True if the message is large, or if it is the reply to a large request (an acknowledgement).
    private static bool BelongsToTransfer(InFlightMessage transit) =>
        Math.Max(transit.Bytes, transit.Request.Payload.Length) >= ChunkBytesMin;

    private void MaybeHarm(SearchMessage message)
    {
        // Step numbers the test's action, such as a put or a wait, during which the message arrived. Injected faults don't advance it.
        if (_style is null || _style.Step != message.Step)
            _style = DrawStyle(message.Step);
        bool isWithinLimits = _harmed.Count(other => other.Type == message.Type) < FaultsOfTypeMax
            && _harmed.Count(other => other.Step == message.Step) < _style.FaultsMax;
        // Acknowledgements get half the chance. This is a heuristic, which leaves more of the few faults for the chunks themselves.
        bool isAcknowledgement = message.Transit.Bytes < ChunkBytesMin;
        if (!isWithinLimits || !dice.Chance(isAcknowledgement ? _style.Percent / 2 : _style.Percent))
            return;
        _harmed.Add(message);
        dice.Pick(_style.Harms).Invoke(message);
    }

    // Chooses the faults for one action of the test. A loss or a restart often makes the transfer start over, which would hide the damage
    // done by other faults. So an action gets only a few faults, all from one family: losses, reordering and duplicates, or restarts.
    private Style DrawStyle(int step)
    {
        List<Action<SearchMessage>[]> families = [[Lose], [Delay, Duplicate, RepeatEarlierChunk]];
        if (search.Faults.Allowed.HasFlag(Harm.Crash))
            families.Add([RestartEitherEnd, RestartAfterEffect]);
        return new Style(step, Percent: dice.OneOf(25, 50, 75), FaultsMax: dice.OneOf(1, 3, 10), dice.Pick(families));
    }

    // Messages.Lose, Hold and Duplicate take no message: they act on the one that is about to arrive, which is also the parameter here.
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
        // Only requests can be duplicated. For a reply, ReplyToCopy holds it back and delivers its request again, so that the second reply
        // overtakes the first. ReplyToCopy itself checks that these faults are allowed.
        if (message.IsReply)
            search.RandomFaults.ReplyToCopy(message);
        else if (search.Faults.Allows(Harm.Duplicate, message.Caller, delay))
            search.Messages.Duplicate(delay);
    }

    // Delivers a stale chunk to the callee: a copy of an earlier request, or that request itself if it is still being held back.
    private void RepeatEarlierChunk(SearchMessage message)
    {
        var callee = message.Transit.Request.Target;
        List<SearchMessage> earlier = [.. _chunkRequests.Where(request => request.To == callee).TakeLast(RecentChunks)];
        if (earlier.Count > 0 && search.Faults.Allows(Harm.Duplicate, message.Caller))
            search.Messages.Deliver(dice.Pick(earlier));
    }

    private void RestartEitherEnd(SearchMessage message) => Restart(dice.OneOf(message.From, message.To));

    // Lets the message arrive, and restarts its receiver after that node's next effect, whatever it is. Typically the receiver has then
    // just saved or acknowledged the chunk, or just sent the next one.
    private void RestartAfterEffect(SearchMessage message) => _restartAfterNextEffect = message.To;

    // A crash of zero duration is an immediate restart.
    private void Restart(SimulatedNode node)
    {
        if (search.Faults.Allows(Harm.Crash, node))
            search.Faults.Crash(node, TimeSpan.Zero);
    }

    // A slightly delayed message is overtaken by the next chunks, and a long-delayed message by its own retransmission. Timeout is the time
    // after which a typical solution gives up on another node.
    private TimeSpan DrawDelay() => dice.OneOf(3.Milliseconds(), 40.Milliseconds(), search.RandomFaults.Timeout);

    /// <summary>How transfers are disturbed during one action of the test: the chance of a fault per message, the limit on faults, and the
    /// faults to choose from.</summary>
    private sealed record Style(int Step, int Percent, int FaultsMax, Action<SearchMessage>[] Harms);
}
