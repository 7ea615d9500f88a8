namespace Labs.EventualLab.Tests;

/// <summary>A moment at which a server crashes while a change passes between that server and one peer.</summary>
/// <remarks>
/// <para>A random crash seldom falls between a message and the save that should have come first, or between two saves that belong together.
/// So a scenario repeats its story for each point of <see cref="Draw"/>. Just before a save, the server has sent as much as it can
/// without that save. Just after a save, its disk may have only half of a change.</para>
/// <para>A correct server may save more often than these points assume, or not at all. It then crashes at a harmless moment, so a story
/// must not rely on whether the change was saved.</para>
/// </remarks>
internal sealed class CrashPoint
{
    private readonly EventualCluster _cluster;

    // Which of the victim's next saves is hit. Null means that the victim crashes as soon as the change has arrived, which catches a server
    // that saves by a timer.
    private readonly (int Ordinal, Boundary Boundary)? _save;

    private CrashPoint(EventualCluster cluster, Server[] servers, (int, Boundary)? save)
    {
        (_cluster, _save) = (cluster, save);
        (Victim, Peer, Bystander) = (servers[0], servers[1], servers[2]);
    }

    /// <summary>The server that crashes.</summary>
    public Server Victim { get; }

    /// <summary>The only server that the victim can reach.</summary>
    public Server Peer { get; }

    /// <summary>A server that stays cut off, because it could pass on a change that the other two have lost between them.</summary>
    public Server Bystander { get; }

    /// <summary>Returns the points of one trial, each with a random choice of servers.</summary>
    public static IReadOnlyList<CrashPoint> Draw(EventualCluster cluster)
    {
        var random = cluster.World.RandomFor("crash points");
        // Few bugs need one of the last two points, so each trial has only one of them, which saves time.
        (int, Boundary)?[] saves =
            [(1, Boundary.Before), (1, Boundary.After), (2, Boundary.Before), random.Next(2) == 0 ? (2, Boundary.After) : null];
        return [.. saves.Select(save => new CrashPoint(cluster, cluster.Shuffled(random), save))];
    }

    /// <summary>Plans the victim's crash, and leaves only its link with the peer.</summary>
    public void Plan()
    {
        if (_save is var (ordinal, boundary))
            Victim.CrashAt(EffectKind.Save, ordinal, boundary);
        _cluster.ConnectOnly(Victim, Peer);
    }

    /// <summary>Lets the two servers exchange the change. Afterwards, the victim may still be up.</summary>
    public async Task PassAsync(Func<bool> hasArrived)
    {
        // A victim that puts off its first save may confirm the change only in a later call, so wait for that save even after the arrival.
        bool waitsForSave = _save is { Ordinal: 1 };
        var end = _cluster.World.Now + Limits.Link;
        do
        {
            await _cluster.PassAsync(10.Milliseconds());
        }
        while (Victim.IsUp && _cluster.World.Now < end && (waitsForSave || !hasArrived()));
    }

    /// <summary>Cuts all links, crashes the victim if it is still up, and restarts it.</summary>
    public void Restart()
    {
        _cluster.ConnectOnly();
        Victim.Crash();
        Victim.Restart();
    }

    /// <summary>Connects the victim with the peer again, and fails the trial unless each gets the other's data in time.</summary>
    /// <param name="expected">What they must reach, as in "the same set".</param>
    /// <param name="stateName">The name under which <see cref="ShownState"/> displays that data.</param>
    /// <param name="findLack">Says what the first server lacks, compared with the second; null if it lacks nothing.</param>
    public Task AgreeAsync(TimeRule rule, string expected, string stateName, Func<Server, Server, string?> findLack)
    {
        _cluster.ConnectOnly(Victim, Peer);
        return _cluster.UntilNoneLacksAsync(
            rule,
            $"a restarted server and its peer to have {expected}",
            [Victim, Peer],
            stateName,
            server => findLack(server, server == Victim ? Peer : Victim));
    }

    /// <summary>Says when the victim crashes, for the announcement of a phase.</summary>
    public override string ToString() => _save is var (ordinal, boundary)
        ? $"at the latest just {(boundary == Boundary.Before ? "before" : "after")} its {(ordinal == 1 ? "next" : "second")} save"
        : "as soon as two servers have the change";
}
