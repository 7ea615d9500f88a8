using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Lets a randomized test inject a fault at an exact moment, such as between a server's save and its reply, and find that moment
/// again in a replay.</summary>
/// <remarks>
/// <para>Such a moment is a <i>point</i>. There is one just before a message arrives, and one just after an <i>effect</i> of a node, such
/// as a send or a save. This class names each point, and lets <see cref="PlanRun"/> run faults there. When A sends a request to B, the
/// simulator calls:</para>
/// <list type="number">
/// <item><see cref="Sent"/>, which notes whether the request repeats an earlier one;</item>
/// <item><see cref="AfterEffect"/> for A's send, where a fault could crash A;</item>
/// <item><see cref="Admits"/> when the request is due, where a fault could lose it, or restart B first.</item>
/// </list>
/// <para>Most messages are heartbeats and polls, at which a fault changes little. So a message is <i>idle</i> if it repeats an earlier one:
/// it has the same sender, receiver and content, and a reply also answers an equal request. The points of an idle message rarely get
/// faults.</para>
/// <para>Points are numbered within the test's current step, as in 'the 2nd save of raft/1', and saved runs (<i>plans</i>) refer to them by
/// these names. So a change in what is counted moves the faults of those plans. <c>SavedPlanTests</c> replays plans of earlier
/// releases.</para>
/// </remarks>
internal sealed class SearchInterceptor(World world, PlanRun run) : IInterceptor
{
    /// <summary>The names of the effects in plans: one for each <see cref="EffectKind"/>, in the order of that enum, and then
    /// "read".</summary>
    /// <remarks>Some labs give their nodes a common file system. Reading it changes nothing, so it has no EffectKind, but it gets a
    /// point.</remarks>
    public static readonly string[] EffectNames = ["request", "reply", "save", "callback", "start", "write", "rename", "read"];

    private readonly HashSet<ulong> _sentHashes = [];

    // How often ResetRepeats was called for each node. The count goes into the hash of each message from or to the node, so raising it
    // makes the earlier hashes stop matching.
    private readonly Dictionary<SimulatedNode, ulong> _resetCounts = [];

    // Whether Sent found the last message idle, for the AfterEffect call that follows.
    private bool _isLastSentIdle;

    /// <summary>A filter that <see cref="Admits"/> asks first, for holding or losing messages wholesale instead of by a fault at a
    /// point.</summary>
    /// <remarks>It returns false if it has held or lost the message. No faults then run at that message's point.</remarks>
    public Func<SearchMessage, bool> TryAdmit { get; set; } = _ => true;

    /// <summary>Whether no message counts as idle. For example, it is set if the nodes' clocks are stopped, because steps then cause all
    /// messages.</summary>
    public bool IsEveryMessageNew { get; set; }

    /// <summary>The number of effects so far, not counting idle ones.</summary>
    public int EffectCount { get; private set; }

    /// <summary>Makes the next messages from and to a node count as new, even if they repeat earlier ones.</summary>
    /// <remarks>Call it when a repeat is more than a heartbeat, as when the node recovers from a fault or begins an operation.</remarks>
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

    /// <summary>Runs the faults at the point before a message arrives, and returns whether the network should deliver the message
    /// now.</summary>
    /// <remarks>False doesn't mean that the message is lost: it may also have been held, or queued again.</remarks>
    public bool Admits(InFlightMessage message)
    {
        // A message that nobody can use gets no point: its receiver is down, or the caller no longer waits for this reply.
        if (!message.To.IsRunning || (message.IsReply && !message.IsAwaited))
            return true;
        // CountPoint returns the name with the next ordinal filled in. A reply is named after the type of its request.
        var name = run.CountPoint(new(message.Request.Type.Name, message.To, message.From, message.IsReply));
        var searchMessage = new SearchMessage(message, name, run.StepNumber)
        {
            // In a replay, count the message under a second name as well, such as 'the 3rd request' of any type. A plan can use that name
            // without knowing the solution's message types.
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

    /// <summary>Runs the faults at the point after an effect, or after a read of the common file system if the effect is null.</summary>
    public void AfterEffect(SimulatedNode node, EffectKind? effect)
    {
        bool hasSentIdleMessage = effect is EffectKind.Send or EffectKind.Reply && _isLastSentIdle;
        ReachPoint(node, effect is { } kind ? EffectNames[(int)kind] : EffectNames[^1], hasSentIdleMessage);
    }

    /// <summary>Runs the faults at a point in a node's running code, which plans call <paramref name="what"/>, such as
    /// <c>save</c>.</summary>
    public void ReachPoint(SimulatedNode node, string what, bool isIdle)
    {
        EffectCount += isIdle ? 0 : 1;
        run.RunStepsAt(new SearchPoint(run.CountPoint(new(what, node, From: null, IsReply: false)), isIdle, message: null));
    }
}
