namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Part A: checks that the view service, which chooses a primary and a backup among the servers that ping it, copes with lost,
/// late and duplicated pings, and with links that fail in one direction.</summary>
/// <remarks>
/// <para>Servers ping the view service every 100 ms, and count as dead after 500 ms without a ping. Each choice of a primary and a backup
/// is a numbered <i>view</i>. The primary <i>acknowledges</i> a view by pinging with its number. Until then, the only change allowed is the
/// removal of a dead backup. A restarted server has lost its data, and pings under a new <c>Id</c>: a new <i>life</i>.</para>
/// <para>The tests play the servers. A scenario injects a fault, and then says what must happen. For example, with primary A and backup
/// B:</para>
/// <list type="bullet">
/// <item>Cut the replies to A. Its pings still arrive, so <c>StaysAsync</c> demands that the view doesn't change for a while.</item>
/// <item>Cut A's pings instead. <c>BecomesAsync(B, null)</c> demands a view with primary B and no backup within 3 s: 500 ms until A counts
/// as dead, plus the 2.5 s that <c>Rules.NextView</c> allows for a change.</item>
/// </list>
/// <para>Meanwhile, <see cref="ViewWatch"/> checks every view against the rules in the lab's README.</para>
/// <para>A late ping makes a dead server look alive, so let such pings arrive before you demand a change.</para>
/// </remarks>
public sealed class ViewFaultScenarios
{
    // The time limit for reaching a stable view after late pings. They can make a dead server look alive for a moment, so one view change
    // can make up to two more necessary.
    private static readonly TimeRule ThreeViewChanges = Rules.NextView.Plus(2 * Rules.NextView.Limit);

    /// <summary>A primary that can't hear the view service stays the primary as long as its pings arrive, and a view that it can't
    /// acknowledge stays the current view.</summary>
    /// <remarks>Each announced phase continues from the view that the previous phase has left. Usual bugs:
    /// <list type="bullet">
    /// <item>The view service takes a late ping with view 0 for a restart.</item>
    /// <item>A ping with the number of an older view counts as an acknowledgement.</item>
    /// <item>The view service changes the view just because time has passed.</item>
    /// <item>The view service picks the next view's servers while it waits for an acknowledgement, and doesn't check that this choice is
    /// still right when the acknowledgement arrives.</item>
    /// <item>A late ping with an older number takes the acknowledgement back.</item>
    /// </list>
    /// </remarks>
    [Scenario(Part = "A", ChangedIn = "1.12.0")]
    public async Task A_primary_stays_while_its_pings_arrive(ViewCluster cluster)
    {
        var (primary, backup, idle) = (cluster.Servers[0], cluster.Servers[1], cluster.Servers[2]);
        cluster.World.Announce("two servers start, and their first pings, with view 0, arrive seconds after later ones");
        await DeliverFirstPingsLateAsync(cluster, primary, backup);
        cluster.World.Announce("the backup stops pinging");
        backup.IsPinging = false;
        await cluster.BecomesAsync(primary, null);
        // This checks nothing. It only gives the primary time to acknowledge the view.
        await cluster.AcknowledgedAsync();
        for (var round = 0; round < 3; round++)
        {
            cluster.World.Announce("the primary's pings arrive, but get no replies; then two other servers begin to ping");
            // Only the replies are cut. So the primary stays alive, but never learns of the next view, and can't acknowledge it.
            cluster.Network.Cut(cluster.ViewService, primary.Node);
            await cluster.StaysAsync(1.Seconds(), "the primary's pings arrive", Rules.Reason);
            backup.IsPinging = idle.IsPinging = true;
            var view = await cluster.UntilAsync(
                Rules.NextViewAfterStep, "a view with a backup", cluster.ViewAsync, view => view.Backup is not null);
            await cluster.StaysAsync(2.Seconds(), "the primary has not acknowledged the view", Rules.Acknowledged);
            cluster.World.Announce("the primary gets replies again; then the other two servers stop pinging");
            cluster.Network.Join(cluster.ViewService, primary.Node);
            await cluster.AcknowledgedAsync();
            backup.IsPinging = idle.IsPinging = false;
            await cluster.BecomesAsync(primary, null);
            await cluster.AcknowledgedAsync();
        }

        cluster.World.Announce("the primary doesn't acknowledge the view with a new backup, falls silent, and pings again");
        // Until Thaw, the primary's pings carry no view number above the current one.
        primary.Freeze((await cluster.ViewAsync()).Number);
        backup.IsPinging = true;
        await cluster.BecomesAsync(primary, backup);
        primary.IsPinging = false;
        await cluster.StaysAsync(Rules.NextView.Limit, "the primary has not acknowledged the view", Rules.Acknowledged);
        primary.IsPinging = true;
        await cluster.StaysAsync(Rules.NextView.Limit, "the primary has not acknowledged the view", Rules.Acknowledged);
        cluster.World.Announce("the primary, which was silent earlier, acknowledges its view while two older pings are delayed");
        // The last two phases make outdated pings the last that the view service hears from the primary. Counting from now:
        // 0 s: The primary is still frozen, and sends two pings with the older view number. They take 3.5 s.
        // 0.2 s: It thaws, and acknowledges the view. StaysAsync watches the view until 2.7 s.
        // 3.4 s: It falls silent. PassUntilAsync waits at most 1 s, which must suffice to get here from 2.7 s.
        // 3.5 to 3.7 s: The two pings arrive. They don't undo the acknowledgement, so the backup must take over.
        var earliestArrival = await DelayPingsAsync(cluster, primary, Rules.NextView.Limit + 1.Seconds());
        primary.Thaw();
        await cluster.StaysAsync(Rules.NextView.Limit, "the primary has been pinging again for seconds", Rules.Reason);

        cluster.World.Announce("the primary falls silent, and its last pings to arrive are from before its acknowledgement");
        await cluster.PassUntilAsync(1.Seconds(), () => cluster.World.Now >= earliestArrival - Pace.Ping);
        primary.IsPinging = false;
        // The delayed pings keep the primary alive, so let both arrive before the time limit of BecomesAsync starts.
        await cluster.PassAsync(3 * Pace.Ping);
        await cluster.BecomesAsync(backup, null);
    }

    /// <summary>A primary whose pings don't arrive counts as dead, and becomes the backup when it is heard again.</summary>
    /// <remarks>Only the link to the view service is cut, not the reverse. Usual bug: a former primary becomes the primary again.</remarks>
    [Scenario(Part = "A")]
    public async Task A_primary_whose_pings_are_lost_is_replaced(ViewCluster cluster)
    {
        var (first, second) = (cluster.Servers[0], cluster.Servers[1]);
        await cluster.StartAsync(first, second);
        for (var round = 0; round < 4; round++)
        {
            await cluster.PassAsync(cluster.RandomFor(round).Between(300.Milliseconds(), 1.Seconds()));
            cluster.Network.Cut(first.Node, cluster.ViewService);
            await cluster.BecomesAsync(second, null);
            // RandomFor(round) repeats its numbers at each call, so a long wait above means a long wait here.
            await cluster.PassAsync(cluster.RandomFor(round).Between(TimeSpan.Zero, 1.Seconds()));
            cluster.Network.Join(first.Node, cluster.ViewService);
            await cluster.BecomesAsync(second, first);
            (first, second) = (second, first);
        }
    }

    /// <summary>Late pings from before a server's restart never displace a server that keeps pinging, and the view recovers afterwards if
    /// the rules allow it.</summary>
    /// <remarks>Usual bugs:
    /// <list type="bullet">
    /// <item>An old acknowledgement counts for a newer view.</item>
    /// <item>The backup of a view is a server's earlier life, and the view service waits for an acknowledgement that can't come.</item>
    /// <item>A late ping from a server's earlier life makes the view service forget its current life.</item>
    /// </list>
    /// </remarks>
    [Scenario(Part = "A", ChangedIn = "1.13.0")]
    public async Task Pings_from_before_a_restart_do_no_harm(ViewCluster cluster)
    {
        // The servers by their current role: primary, backup, idle.
        var byRole = cluster.Servers.ToArray();
        await cluster.StartAsync(byRole[0], byRole[1]);
        byRole[2].IsPinging = true;
        for (var round = 0; round < 6; round++)
        {
            var random = cluster.RandomFor(round);
            cluster.World.Announce("a server restarts while messages arrive twice or late");
            cluster.Profile = Networks.TwiceAndLate;
            await cluster.PassAsync(random.Between(100.Milliseconds(), 1.Seconds()));
            byRole[random.Next(3)].Restart();
            await cluster.PassAsync(random.Between(500.Milliseconds(), 2.Seconds()));
            cluster.World.Announce("the network is reliable again after a server's restart, but late pings can still arrive");
            cluster.Profile = cluster.Reliable;
            // Wait until all late pings have arrived, so that the view service can tell which servers are dead.
            await cluster.PassAsync(Durations.LateMessages);
            var view = await WaitForFinalViewAsync(cluster);
            await cluster.StaysAsync(1.Seconds(), "all servers ping", Rules.Reason);
            // Late pings can leave even a correct view service stuck for good. Then nothing is left to test.
            if (IsStuck(cluster, view))
                return;
            var primary = cluster.Servers.Single(server => server.Id == view.Primary);
            var backup = cluster.Servers.Single(server => server.Id == view.Backup);
            byRole = [primary, backup, cluster.Servers.Single(server => server != primary && server != backup)];
        }

        cluster.World.Announce("the idle server falls silent; then the backup restarts, and its earlier pings arrive seconds late");
        byRole[2].IsPinging = false;
        await cluster.PassAsync(1.Seconds());
        // The last pings of the backup's old life are delayed until its new life is in the view. They must not displace the new life. The
        // delay must exceed the time limit of BecomesAsync, and end during the StaysAsync that follows.
        cluster.Network.SetLatency(byRole[1].Node, cluster.ViewService, 4.Seconds(), 5.Seconds());
        // Let the old life send three such pings (Durations.Silence is three ping intervals). Heal ends the delay for the new life.
        await cluster.PassAsync(Durations.Silence);
        byRole[1].Restart();
        cluster.Network.Heal();
        await cluster.BecomesAsync(byRole[0], byRole[1]);
        await cluster.StaysAsync(5.Seconds(), "primary and backup ping, and only pings of an earlier life are late", Rules.Reason);
    }

    /// <summary>The rules hold in a random mix of lost messages, silent and crashed servers, one-way cuts and pauses of the view service.
    /// Afterwards, the view has two live servers, and the backup can take over.</summary>
    [Scenario(Part = "A", Servers = 4, ChangedIn = "1.9.0")]
    public async Task The_rules_hold_in_a_storm(ViewCluster cluster)
    {
        await cluster.StartAsync(cluster.Servers[0], cluster.Servers[1]);
        cluster.Servers[2].IsPinging = cluster.Servers[3].IsPinging = true;
        cluster.World.Announce("servers, links and the view service suffer a random mix of faults");
        for (var round = 0; round < 40; round++)
        {
            var random = cluster.RandomFor(round);
            var server = cluster.Servers[random.Next(4)];
            switch (random.Next(7))
            {
                case 0:
                    cluster.Profile = random.Next(2) == 0 ? cluster.Unreliable : Networks.TwiceAndLate;
                    break;
                case 1:
                    server.IsPinging = !server.IsPinging;
                    break;
                case 2:
                    cluster.Network.Cut(server.Node, cluster.ViewService);
                    break;
                case 3:
                    cluster.Network.Cut(cluster.ViewService, server.Node);
                    break;
                case 4:
                    cluster.Network.Heal();
                    break;
                case 5:
                    await PauseViewServiceAsync(cluster, random);
                    break;
                default:
                    await RestartUnlessInViewAsync(cluster, server);
                    break;
            }

            await cluster.PassAsync(random.Between(10.Milliseconds(), 900.Milliseconds()));
        }

        cluster.World.Announce("the faults end, and all servers ping");
        EndFaultsAndResumePings(cluster);
        await cluster.PassAsync(Durations.LateMessages);
        var finalView = await WaitForFinalViewAsync(cluster);
        await cluster.StaysAsync(2.Seconds(), "all servers ping", Rules.Reason);
        if (IsStuck(cluster, finalView))
            return;
        cluster.World.Announce("the primary crashes after the end of all other faults");
        cluster.Servers.Single(server => server.Id == finalView.Primary).Node.Crash();
        await cluster.UntilAsync(
            Rules.NextViewAfterStep, "the backup to become the primary", cluster.ViewAsync, view => view.Primary == finalView.Backup);
    }

    // Starts both servers, but delays their first pings, which carry view 0, until the two are primary and backup of an acknowledged view.
    // Checks that those pings don't change the view.
    private static async Task DeliverFirstPingsLateAsync(ViewCluster cluster, Pinger primary, Pinger backup)
    {
        // Long enough for StartAsync below, which needs two view changes and an acknowledgement.
        var delay = (2 * Rules.NextView.Limit) + Pace.Death;
        cluster.Network.SetLatency(primary.Node, cluster.ViewService, delay, delay);
        cluster.Network.SetLatency(backup.Node, cluster.ViewService, delay, delay);
        primary.IsPinging = backup.IsPinging = true;
        await cluster.PassAsync(2 * Pace.Ping);
        var latestArrival = cluster.World.Now + delay;
        // The backup is silent until StartAsync turns it on again, so that the intended primary is heard first.
        backup.IsPinging = false;
        cluster.Network.Heal();
        var before = await cluster.StartAsync(primary, backup);
        await cluster.PassAsync(latestArrival + Rules.NextView.Limit - cluster.World.Now);
        var after = await cluster.ViewAsync();
        Rules.Reason.Check(
            after == before, $"{ViewWatch.Name(before)} changed to {ViewWatch.Name(after)}, although only the first pings were late");
    }

    // Delays the next two pings of a server, and returns the earliest time at which they can arrive.
    private static async Task<TimeSpan> DelayPingsAsync(ViewCluster cluster, Pinger server, TimeSpan delay)
    {
        var earliestArrival = cluster.World.Now + delay;
        cluster.Network.SetLatency(server.Node, cluster.ViewService, delay, delay);
        await cluster.PassAsync(2 * Pace.Ping);
        cluster.Network.Heal();
        return earliestArrival;
    }

    // Waits until the view service has made every change that the rules call for. All servers must be running and pinging.
    private static Task<View> WaitForFinalViewAsync(ViewCluster cluster) => cluster.UntilAsync(
        ThreeViewChanges,
        "a view of servers that are alive",
        cluster.ViewAsync,
        view => HasLivePrimaryAndBackup(cluster, view) || IsStuck(cluster, view));

    private static bool HasLivePrimaryAndBackup(ViewCluster cluster, View view) => view is { Primary: not null, Backup: not null }
        && IsCurrentLife(cluster, view.Primary) && IsCurrentLife(cluster, view.Backup);

    // Whether the primary is a server's earlier life that never acknowledged the view. Late pings can bring such a life into a view, and
    // get it promoted. Its acknowledgement can't come anymore, so the rules allow no further view, and the scenarios accept that. In
    // contrast, a primary that acknowledged the view before it restarted is an ordinary dead primary, and must be replaced.
    private static bool IsStuck(ViewCluster cluster, View view) =>
        view.Primary is not null && !IsCurrentLife(cluster, view.Primary) && !cluster.Watch.IsAcknowledged(view);

    private static bool IsCurrentLife(ViewCluster cluster, ServerId id) => cluster.Servers.Any(server => server.Id == id);

    private static async Task PauseViewServiceAsync(ViewCluster cluster, Random random)
    {
        cluster.ViewService.Pause();
        await cluster.PassAsync(random.Between(100.Milliseconds(), 2.Seconds()));
        cluster.ViewService.Resume();
    }

    // Spares the primary and the backup, because no further view is allowed once their data is lost. The view can still get stuck
    // (IsStuck): the restarted server's earlier life counts as alive for a while, and may be added to a view.
    private static async Task RestartUnlessInViewAsync(ViewCluster cluster, Pinger server)
    {
        var view = await cluster.ViewAsync();
        if (server.Id != view.Primary && server.Id != view.Backup)
            server.Restart();
    }

    private static void EndFaultsAndResumePings(ViewCluster cluster)
    {
        cluster.Profile = cluster.Reliable;
        cluster.Network.Heal();
        foreach (var server in cluster.Servers)
            server.IsPinging = true;
    }
}
