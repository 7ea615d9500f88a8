namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Part A: the view service with links that fail in one direction, messages that are lost, late or duplicated, and all of it
/// together.</summary>
/// <remarks>Every scenario also checks each view that a server or the observer is told against the rules (<see
/// cref="ViewWatch"/>).</remarks>
public sealed class ViewFaultScenarios
{
    // Late pings can keep a dead server alive for a moment. Then one change can make up to two more necessary.
    private static readonly TimeRule ThreeViews = Rules.NextView.Plus(2 * Rules.NextView.Limit);

    /// <summary>A primary that can't hear the view service stays in office as long as its pings arrive, and no view follows one that it
    /// can't acknowledge.</summary>
    /// <remarks>Usual bugs: a ping with the number of an older view counts as an acknowledgement; the service changes the view because time
    /// has passed; it plans the next view while it waits for an acknowledgement, and doesn't look again when that arrives; it takes a late
    /// ping with view 0 for a restart; a late ping with an older number takes the acknowledgement back.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.12.0")]
    public async Task A_primary_stays_while_its_pings_arrive(ViewCluster cluster)
    {
        var (primary, backup, idle) = (cluster.Servers[0], cluster.Servers[1], cluster.Servers[2]);
        cluster.World.Announce("two servers start, and their first pings, with view 0, arrive seconds after later ones");
        await DeliverFirstPingsLateAsync(cluster, primary, backup);
        cluster.World.Announce("the backup stops pinging");
        backup.IsPinging = false;
        await cluster.BecomesAsync(primary, null);
        await cluster.AcknowledgedAsync();
        for (var round = 0; round < 3; round++)
        {
            cluster.World.Announce("the primary's pings arrive, but get no replies; then two other servers begin to ping");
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
        primary.Freeze((await cluster.ViewAsync()).Number);
        backup.IsPinging = true;
        await cluster.BecomesAsync(primary, backup);
        primary.IsPinging = false;
        await cluster.StaysAsync(Rules.NextView.Limit, "the primary has not acknowledged the view", Rules.Acknowledged);
        primary.IsPinging = true;
        await cluster.StaysAsync(Rules.NextView.Limit, "the primary has not acknowledged the view", Rules.Acknowledged);
        cluster.World.Announce("the primary, which was silent earlier, acknowledges its view while two older pings are delayed");
        var arrival = await DelayPingsAsync(cluster, primary, Rules.NextView.Limit + 1.Seconds());
        primary.Thaw();
        await cluster.StaysAsync(Rules.NextView.Limit, "the primary has been pinging again for seconds", Rules.Reason);

        cluster.World.Announce("the primary falls silent, and its last pings to arrive are from before its acknowledgement");
        await cluster.PassUntilAsync(1.Seconds(), () => cluster.World.Now >= arrival - Pace.Ping);
        primary.IsPinging = false;
        await cluster.PassAsync(3 * Pace.Ping);
        await cluster.BecomesAsync(backup, null);
    }

    /// <summary>A primary whose pings don't arrive counts as dead, and becomes the backup when it is heard again.</summary>
    /// <remarks>It can hear the view service all the time. Usual bug: a former primary becomes the primary again.</remarks>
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
            await cluster.PassAsync(cluster.RandomFor(round).Between(TimeSpan.Zero, 1.Seconds()));
            cluster.Network.Join(first.Node, cluster.ViewService);
            await cluster.BecomesAsync(second, first);
            (first, second) = (second, first);
        }
    }

    /// <summary>Late pings of a server that has since restarted don't change the view for long, and not at all while both servers of the
    /// view ping.</summary>
    /// <remarks>Usual bugs: an old acknowledgement counts for a newer view; a view contains a server's earlier life, and the service waits
    /// until the primary has sent it the data; each ping ends the server's other life, even if that is the newer one.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.13.0")]
    public async Task Pings_from_before_a_restart_do_no_harm(ViewCluster cluster)
    {
        var order = cluster.Servers.ToArray();
        await cluster.StartAsync(order[0], order[1]);
        order[2].IsPinging = true;
        for (var round = 0; round < 6; round++)
        {
            var random = cluster.RandomFor(round);
            cluster.World.Announce("a server restarts while messages arrive twice or late");
            cluster.Profile = Networks.TwiceAndLate;
            await cluster.PassAsync(random.Between(100.Milliseconds(), 1.Seconds()));
            order[random.Next(3)].Restart();
            await cluster.PassAsync(random.Between(500.Milliseconds(), 2.Seconds()));
            cluster.World.Announce("the network is reliable again after a server's restart, but late pings can still arrive");
            cluster.Profile = cluster.Reliable;
            // All late pings have arrived, and the service knows which servers are dead.
            await cluster.PassAsync(Durations.LateMessages);
            var view = await FinalViewAsync(cluster);
            await cluster.StaysAsync(1.Seconds(), "all servers ping", Rules.Reason);
            if (IsStuck(cluster, view))
                return;
            var primary = cluster.Servers.Single(server => server.Id == view.Primary);
            var backup = cluster.Servers.Single(server => server.Id == view.Backup);
            order = [primary, backup, cluster.Servers.Single(server => server != primary && server != backup)];
        }

        cluster.World.Announce("the idle server falls silent; then the backup restarts, and its earlier pings arrive seconds late");
        order[2].IsPinging = false;
        await cluster.PassAsync(1.Seconds());
        cluster.Network.SetLatency(order[1].Node, cluster.ViewService, 4.Seconds(), 5.Seconds());
        await cluster.PassAsync(Durations.Silence);
        order[1].Restart();
        cluster.Network.Heal();
        await cluster.BecomesAsync(order[0], order[1]);
        await cluster.StaysAsync(5.Seconds(), "primary and backup ping, and only pings of an earlier life are late", Rules.Reason);
    }

    /// <summary>The rules hold in a random mix of lost messages, silent and crashed servers, one-way cuts and pauses of the view service,
    /// and afterwards two living servers are in the view, and the backup can take over.</summary>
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
                    await StopViewServiceAsync(cluster, random);
                    break;
                default:
                    await RestartOneOfTheOthersAsync(cluster, server);
                    break;
            }

            await cluster.PassAsync(random.Between(10.Milliseconds(), 900.Milliseconds()));
        }

        cluster.World.Announce("the faults end, and all servers ping");
        Calm(cluster);
        await cluster.PassAsync(Durations.LateMessages);
        var last = await FinalViewAsync(cluster);
        await cluster.StaysAsync(2.Seconds(), "all servers ping", Rules.Reason);
        if (IsStuck(cluster, last))
            return;
        cluster.World.Announce("the primary crashes after the end of all other faults");
        cluster.Servers.Single(server => server.Id == last.Primary).Node.Crash();
        await cluster.UntilAsync(
            Rules.NextViewAfterStep, "the backup to become the primary", cluster.ViewAsync, view => view.Primary == last.Backup);
    }

    // The first pings of both servers, with view 0, arrive when the servers are in an acknowledged view.
    private static async Task DeliverFirstPingsLateAsync(ViewCluster cluster, Pinger primary, Pinger backup)
    {
        var delay = (2 * Rules.NextView.Limit) + Pace.Death;
        cluster.Network.SetLatency(primary.Node, cluster.ViewService, delay, delay);
        cluster.Network.SetLatency(backup.Node, cluster.ViewService, delay, delay);
        primary.IsPinging = backup.IsPinging = true;
        await cluster.PassAsync(2 * Pace.Ping);
        var arrived = cluster.World.Now + delay;
        backup.IsPinging = false;
        cluster.Network.Heal();
        var before = await cluster.StartAsync(primary, backup);
        await cluster.PassAsync(arrived + Rules.NextView.Limit - cluster.World.Now);
        var after = await cluster.ViewAsync();
        Rules.Reason.Check(
            after == before, $"{ViewWatch.Name(before)} changed to {ViewWatch.Name(after)}, although only the first pings were late");
    }

    // Delays the next two pings of a server, and returns the time from which they can arrive.
    private static async Task<TimeSpan> DelayPingsAsync(ViewCluster cluster, Pinger server, TimeSpan delay)
    {
        var arrival = cluster.World.Now + delay;
        cluster.Network.SetLatency(server.Node, cluster.ViewService, delay, delay);
        await cluster.PassAsync(2 * Pace.Ping);
        cluster.Network.Heal();
        return arrival;
    }

    // Waits until the service has made each change that the rules allow.
    private static Task<View> FinalViewAsync(ViewCluster cluster) => cluster.UntilAsync(
        ThreeViews, "a view of servers that are alive", cluster.ViewAsync, view => IsAlive(cluster, view) || IsStuck(cluster, view));

    private static bool IsAlive(ViewCluster cluster, View view) => view is { Primary: not null, Backup: not null }
        && IsPresent(cluster, view.Primary) && IsPresent(cluster, view.Backup);

    // While its late pings arrive, a server's earlier life may become part of a view. If it becomes the primary, no server can acknowledge
    // that view, and the rules allow the service no other.
    private static bool IsStuck(ViewCluster cluster, View view) =>
        view.Primary is not null && !IsPresent(cluster, view.Primary) && !cluster.Watch.IsAcknowledged(view);

    private static bool IsPresent(ViewCluster cluster, ServerId id) => cluster.Servers.Any(server => server.Id == id);

    private static async Task StopViewServiceAsync(ViewCluster cluster, Random random)
    {
        cluster.ViewService.Pause();
        await cluster.PassAsync(random.Between(100.Milliseconds(), 2.Seconds()));
        cluster.ViewService.Resume();
    }

    // Crashes no server of the view, because the data would be lost and the service would have to stop. That can still happen if the view
    // service has recently heard the server's earlier life, and adds it to a view.
    private static async Task RestartOneOfTheOthersAsync(ViewCluster cluster, Pinger server)
    {
        var view = await cluster.ViewAsync();
        if (server.Id != view.Primary && server.Id != view.Backup)
            server.Restart();
    }

    private static void Calm(ViewCluster cluster)
    {
        cluster.Profile = cluster.Reliable;
        cluster.Network.Heal();
        foreach (var server in cluster.Servers)
            server.IsPinging = true;
    }
}
