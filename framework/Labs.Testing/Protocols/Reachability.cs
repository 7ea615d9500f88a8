using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Tells a lab's check which servers can reach each other during a network partition (a <i>cut</i>).</summary>
/// <remarks>
/// <para>A cut can remove any links, so the servers need not fall into separate sides. If only the link between 0 and 1 is cut, these two
/// are not <i>linked</i>, but they still <i>reach</i> each other through server 2. Servers are identified by their numbers.</para>
/// <para>This is a snapshot from the start of the cut. A stopped, crashed or paused server reaches no server, not even itself. A lab's
/// author gets the snapshot in the check of a property that was declared with <c>WhileCut</c>. <c>MembershipTests</c> has such
/// checks.</para>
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
    /// <remarks>Reading this property has a side effect. Consider the check "every value that was broadcast before <c>Since</c> has reached
    /// all servers". Some trials cut the links in the middle of a broadcast, where even a correct solution would fail it. So in a trial
    /// whose cut may interrupt a request, a false condition is ignored if that run of the check has read this property.</remarks>
    public TimeSpan Since
    {
        get
        {
            _wasSinceRead = true;
            return _since;
        }
    }

    /// <summary>Whether the cut may have interrupted the work on a request.</summary>
    /// <remarks><see cref="PartitionEnding"/> sets it if it has made a request just before the cut, usually by less than a
    /// millisecond.</remarks>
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
            // A server reaches itself exactly if it was up and not paused when the cut began.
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
