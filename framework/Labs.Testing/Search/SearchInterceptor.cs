using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lets a search (a scenario with random steps) inject faults in the middle of a step, by turning what the simulator reports into
/// <i>points</i> at which <see cref="PlanRun"/> can run further steps.</summary>
/// <remarks>
/// <para>There is a point just before a message arrives, and just after an <i>effect</i> of a node, such as a send or a save. For each
/// message, the simulator calls <see cref="Sent"/> and then <see cref="AfterEffect"/> during the send, and <see cref="Admits"/> when the
/// message is due.</para>
/// <para>Points are numbered within their step, as in 'the 2nd save of raft/1'. Saved lists of steps (<i>plans</i>) refer to points by
/// these names, so a change in what is counted changes the meaning of those plans.</para>
/// <para>Most messages are heartbeats and polls, at which a fault changes little. So a message counts as <i>idle</i> if it repeats an
/// earlier one: it has the same sender, receiver and content, and a reply also answers an equal request. The points of an idle message
/// rarely get faults, and don't add to <see cref="EffectCount"/>.</para>
/// </remarks>
internal sealed class SearchInterceptor(World world, PlanRun run) : IInterceptor
{
    /// <summary>The names of the effects in plans: one for each <see cref="EffectKind"/>, in the order of that enum, and last a read of the
    /// shared folder.</summary>
    public static readonly string[] EffectNames = ["request", "reply", "save", "callback", "start", "write", "rename", "read"];

    private readonly HashSet<ulong> _sentHashes = [];

    // How often ResetRepeats was called for each node. The count goes into the hash of each message from or to the node, so raising it
    // makes the earlier hashes stop matching.
    private readonly Dictionary<SimulatedNode, ulong> _resetCounts = [];

    // Whether Sent found the last message idle, for the AfterEffect call that follows.
    private bool _isLastSentIdle;

    /// <summary>A filter that sees each message before its point. It returns false if it has held or lost the message, which then gets no
    /// point.</summary>
    public Func<SearchMessage, bool> TryAdmit { get; set; } = _ => true;

    /// <summary>Whether no message counts as idle. For example, it is set if the nodes' clocks are stopped, because steps then cause all
    /// messages.</summary>
    public bool IsEveryMessageNew { get; set; }

    /// <summary>The number of effects so far, not counting idle ones.</summary>
    public int EffectCount { get; private set; }

    /// <summary>Makes the next messages from and to a node count as new, even if they repeat earlier ones.</summary>
    public void ResetRepeats(SimulatedNode node) => _resetCounts[node] = _resetCounts.GetValueOrDefault(node) + 1;

    public void Sent(InFlightMessage message)
    {
        if (IsEveryMessageNew)
            return;
        ulong endpoints = KeyedRandom.Combine(HashEndpoint(message.From), HashEndpoint(message.To));
        ulong hash = KeyedRandom.Combine(KeyedRandom.Combine(endpoints, message.Request.PayloadHash), message.Content);
        _isLastSentIdle = !_sentHashes.Add(hash);
        message.IsIdle = _isLastSentIdle;

        ulong HashEndpoint(SimulatedNode node) => KeyedRandom.Combine((ulong)node.Index, _resetCounts.GetValueOrDefault(node));
    }

    /// <summary>Reaches the point before a message arrives. Returns true if the network should deliver the message as usual, and false if
    /// the search takes over its delivery.</summary>
    public bool Admits(InFlightMessage message)
    {
        // A message that nobody can use gets no point: its receiver is down, or the caller no longer waits for this reply.
        if (!message.To.IsRunning || (message.IsReply && !message.IsAwaited))
            return true;
        // CountPoint returns the name with the next ordinal filled in. A reply is named after the type of its request.
        var name = run.CountPoint(new(message.Request.Type.Name, message.To, message.From, message.IsReply));
        var searchMessage = new SearchMessage(message, name, run.StepNumber)
        {
            // A saved plan may also count all types together, as in 'the 3rd request'. ReplayAt is set only while a plan is replayed.
            NameWithoutType = run.ReplayAt is null ? null : run.CountPoint(name with { What = PointName.AnyType, Ordinal = 0 }),
        };
        if (!TryAdmit(searchMessage))
            return false;
        bool hasRunSteps = run.RunStepsAt(new SearchPoint(name, message.IsIdle, searchMessage));
        if (!hasRunSteps)
            return true;
        // The steps may have restarted the receiver, whose constructor must run first. So unless a step has lost or held the message, queue
        // it again. It then arrives without a second point.
        if (!searchMessage.IsLostOrHeld)
            world.Network.Deliver(message);
        return false;
    }

    /// <summary>Reaches the point after an effect. A null effect stands for a read of the shared folder.</summary>
    public void AfterEffect(SimulatedNode node, EffectKind? effect)
    {
        bool hasSentIdleMessage = effect is EffectKind.Send or EffectKind.Reply && _isLastSentIdle;
        ReachPoint(node, effect is { } kind ? EffectNames[(int)kind] : EffectNames[^1], hasSentIdleMessage);
    }

    /// <summary>Reaches a point in a node's running code. Plans call it by the name <paramref name="what"/>, such as <c>save</c>.</summary>
    public void ReachPoint(SimulatedNode node, string what, bool isIdle)
    {
        EffectCount += isIdle ? 0 : 1;
        run.RunStepsAt(new SearchPoint(run.CountPoint(new(what, node, From: null, IsReply: false)), isIdle, message: null));
    }
}
