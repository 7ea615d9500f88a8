using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tells a lab's check which servers can reach each other during a network partition (a <i>cut</i>).</summary>
/// <remarks>
/// <para>A cut can remove any links, so the servers need not fall into separate sides. If only the link between 0 and 1 is cut, these two
/// are not <i>linked</i>, but they still <i>reach</i> each other through server 2. Servers are identified by their numbers.</para>
/// <para>This is a snapshot from the start of the cut. A stopped, crashed or paused server reaches no server, not even itself. A lab's
/// author gets the snapshot in the check of a property that was declared with <c>WhileCut</c>.</para>
/// </remarks>
public sealed class Reachability
{
    private const int ListedServersMax = 6;

    // By server number: the servers that it is linked to, and its connected component. Both include the server itself, if it is working.
    private readonly IReadOnlyList<int>[] _neighbors;
    private readonly IReadOnlyList<int>[] _groups;
    private readonly TimeSpan _since;

    // Whether the running check has read Since; see RunCheck.
    private bool _wasSinceRead;

    internal Reachability(World world, IReadOnlyList<SimulatedNode> servers)
    {
        _since = world.Now;
        _neighbors = [.. servers.Select(NeighborsOf)];
        _groups = [.. servers.Select(server => FindGroup(server.Id))];

        IReadOnlyList<int> NeighborsOf(SimulatedNode server) =>
            [.. servers.Where(other => IsLink(server, other)).Select(other => other.Id)];

        bool IsLink(SimulatedNode one, SimulatedNode other) =>
            Works(one) && Works(other) && (one == other || world.Network.IsConnected(one, other));

        static bool Works(SimulatedNode server) => server.IsUp && !server.IsPaused;
    }

    /// <summary>The virtual time at which the cut began. Compare it with the <see cref="ProtocolEvent.Time"/> of an event.</summary>
    /// <remarks>Reading this property has a side effect. A check that tells events before the cut from events during it may assume that all
    /// earlier work had ended when the cut began. That is false if the cut has interrupted a request. So in such a trial, a check that has
    /// read this property can't fail.</remarks>
    public TimeSpan Since
    {
        get
        {
            _wasSinceRead = true;
            return _since;
        }
    }

    /// <summary>Whether a request came so shortly before the cut that its work may still have been under way.</summary>
    internal bool InterruptsWork { get; init; }

    /// <summary>Whether the link between two servers works in both directions.</summary>
    public bool AreLinked(int server, int other) => _neighbors[server].Contains(other);

    /// <summary>Whether two servers reach each other, directly or through others.</summary>
    public bool CanReach(int server, int other) => _groups[server].Contains(other);

    /// <summary>Returns a server and all servers that it reaches, directly or through others, in the order of their numbers.</summary>
    public IReadOnlyList<int> GroupOf(int server) => _groups[server];

    /// <summary>Runs a lab's check for one server, unless that server is down or paused.</summary>
    internal void RunCheck(Action<int, Reachability> check, int server)
    {
        _wasSinceRead = false;
        try
        {
            if (CanReach(server, server))
                check(server, this);
        }
        catch (BreachException) when (InterruptsWork && _wasSinceRead)
        {
            // The check has found a false condition, but may have assumed that no work was under way at the cut. See Since.
        }
    }

    /// <summary>Names the other servers that a server reaches, for the message of a failure.</summary>
    internal string Describe(int server)
    {
        int[] direct = [.. _neighbors[server].Where(other => other != server)];
        int[] indirect = [.. _groups[server].Except(_neighbors[server])];
        if (direct.Length == 0)
            return "no other server";
        return indirect.Length == 0 ? Names(direct) : $"{Names(direct)} directly and {Names(indirect)} through others";
    }

    private static string Names(int[] servers) => servers.Length switch
    {
        1 => $"server {servers[0]}",
        <= ListedServersMax => $"servers {TraceText.List([.. servers.Select(server => $"{server}")], "and")}",
        _ => $"{servers.Length} servers",
    };

    // Finds the server's connected component by breadth-first search. The list doubles as the queue.
    private IReadOnlyList<int> FindGroup(int server)
    {
        List<int> group = [.. _neighbors[server]];
        for (int i = 0; i < group.Count; i++)
        {
            int[] further = [.. _neighbors[group[i]].Except(group)];
            group.AddRange(further);
        }

        return [.. group.Order()];
    }
}
