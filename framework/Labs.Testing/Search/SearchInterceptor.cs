using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns messages and effects into the points of a plan.</summary>
/// <remarks>A message is <i>idle</i> if it repeats an earlier one, as a heartbeat does: it has the same sender, receiver and content, and
/// a reply also the same request. Its points are idle, too. Faults are rarely drawn there, and they don't count as activity.</remarks>
internal sealed class SearchInterceptor(World world, PlanRun run) : IInterceptor
{
    /// <summary>The names of the effects in plans: one for each <see cref="EffectKind"/>, in the order of that enum, and last a read of the
    /// shared folder.</summary>
    public static readonly string[] Effects = ["request", "reply", "save", "callback", "start", "write", "rename", "read"];

    private readonly HashSet<ulong> _sentHashes = [];

    // The number of calls of ResetRepeats for each node. It is a part of the hash of the node's messages.
    private readonly Dictionary<SimulatedNode, ulong> _resets = [];
    private bool _isLastSentIdle;

    /// <summary>The callback that notes a message, and returns whether it may go on to its point. If not, the callback has held or lost
    /// it.</summary>
    public Func<SearchMessage, bool> TryAdmit { get; set; } = _ => true;

    /// <summary>Whether no message counts as idle, because steps cause them all.</summary>
    public bool IsEveryMessageNew { get; set; }

    /// <summary>The number of effects so far, without idle ones.</summary>
    public int Activity { get; private set; }

    /// <summary>Makes the next messages of a node count as new, even if they repeat earlier ones, because something has changed.</summary>
    public void ResetRepeats(SimulatedNode node) => _resets[node] = _resets.GetValueOrDefault(node) + 1;

    public void Sent(Transit message)
    {
        if (IsEveryMessageNew)
            return;
        ulong ends = KeyedRandom.Combine(End(message.From), End(message.To));
        ulong hash = KeyedRandom.Combine(KeyedRandom.Combine(ends, message.Request.Content), message.Content);
        _isLastSentIdle = !_sentHashes.Add(hash);
        message.IsIdle = _isLastSentIdle;

        ulong End(SimulatedNode node) => KeyedRandom.Combine((ulong)node.Index, _resets.GetValueOrDefault(node));
    }

    /// <summary>Reaches the point before a message arrives. Returns false if the search takes over its delivery.</summary>
    public bool Admits(Transit message)
    {
        if (!message.To.IsRunning || (message.IsReply && !message.IsAwaited))
            return true;
        var name = run.Count(new(message.Request.Type.Name, message.To, message.From, message.IsReply));
        var seen = new SearchMessage(message, name, run.StepNumber)
        {
            NameWithoutType = run.ReplayAt is null ? null : run.Count(name with { What = PointName.AnyType, Ordinal = 0 }),
        };
        if (!TryAdmit(seen))
            return false;
        bool hasDoneSteps = run.Reach(new SearchPoint(name, message.IsIdle, seen));
        if (!hasDoneSteps)
            return true;
        // The steps may have restarted the receiver, whose constructor must run first. So the message is delivered anew.
        if (!seen.IsTaken)
            world.Network.Deliver(message);
        return false;
    }

    /// <summary>Reaches the point after an effect. The effect null is a read of the shared folder.</summary>
    public void AfterEffect(SimulatedNode node, EffectKind? effect)
    {
        bool hasSentIdleMessage = effect is EffectKind.Send or EffectKind.Reply && _isLastSentIdle;
        Reach(node, effect is { } kind ? Effects[(int)kind] : Effects[^1], hasSentIdleMessage);
    }

    public void Reach(SimulatedNode node, string what, bool isIdle)
    {
        Activity += isIdle ? 0 : 1;
        run.Reach(new SearchPoint(run.Count(new(what, node, null, IsReply: false)), isIdle, null));
    }
}
