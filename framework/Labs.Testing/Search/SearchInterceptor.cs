using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Turns messages and effects into the points of a plan.</summary>
internal sealed class SearchInterceptor(World world, PlanRun run) : IInterceptor
{
    /// <summary>The names of the effects in plans: those of each <see cref="EffectKind"/>, and a read of the shared folder.</summary>
    public static readonly string[] Effects = ["request", "reply", "save", "callback", "start", "write", "rename", "read"];

    private readonly HashSet<ulong> _seen = [];
    private readonly Dictionary<SimulatedNode, ulong> _changes = [];
    private bool _isLastIdle;

    /// <summary>The callback that notes a message, and returns whether it may go on to its point.</summary>
    public Func<SearchMessage, bool> Passes { get; set; } = _ => true;

    /// <summary>Whether no message counts as idle, because steps cause them all.</summary>
    public bool IsEveryMessageNew { get; set; }

    /// <summary>The number of effects so far, without idle ones.</summary>
    public int Activity { get; private set; }

    /// <summary>Makes the next messages of a node count as new, even if they repeat earlier ones, because something has changed.</summary>
    public void Stir(SimulatedNode node) => _changes[node] = _changes.GetValueOrDefault(node) + 1;

    public void Sent(Transit message)
    {
        if (IsEveryMessageNew)
            return;
        ulong ends = KeyedRandom.Combine(End(message.From), End(message.To));
        message.IsIdle = _isLastIdle = !_seen.Add(KeyedRandom.Combine(KeyedRandom.Combine(ends, message.Request.Content), message.Content));

        ulong End(SimulatedNode node) => KeyedRandom.Combine((ulong)node.Index, _changes.GetValueOrDefault(node));
    }

    public bool Admits(Transit message)
    {
        if (!message.To.IsRunning || (message.IsReply && !message.IsAwaited))
            return true;
        var name = run.Count(new(message.Request.Type.Name, message.To, message.From, message.IsReply));
        var seen = new SearchMessage(message, name, run.Step)
        {
            NameWithoutType = run.IsGiven ? run.Count(name with { What = PointName.AnyType, Ordinal = 0 }) : null,
        };
        if (!Passes(seen))
            return false;
        if (!run.Reach(new SearchPoint(name, message.IsIdle, seen)))
            return true;
        // The steps may have restarted the receiver, whose constructor must run first.
        if (!seen.IsTaken)
            world.Network.Deliver(message);
        return false;
    }

    public void AfterEffect(SimulatedNode node, EffectKind? effect) =>
        Reach(node, effect is { } kind ? Effects[(int)kind] : Effects[^1], effect is EffectKind.Send or EffectKind.Reply && _isLastIdle);

    public void Reach(SimulatedNode node, string what, bool isIdle)
    {
        Activity += isIdle ? 0 : 1;
        run.Reach(new SearchPoint(run.Count(new(what, node, null, IsReply: false)), isIdle, null));
    }
}
