namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Part A: checks that the view service chooses the right primary and backup among the servers that ping it, one rule at a time,
/// on a reliable network.</summary>
/// <remarks>
/// <para>Servers ping the view service every 100 ms, and count as dead after 500 ms without a ping. Each choice of a primary and a backup
/// is a numbered <i>view</i>. The primary <i>acknowledges</i> a view by pinging with its number. Until then, the only change allowed is the
/// removal of a dead backup. A restarted server has lost its data, and pings under a new <c>Id</c>: a new <i>life</i>.</para>
/// <para>The tests play the servers. A scenario changes what a server does, and then says what must happen. For example:</para>
/// <list type="number">
/// <item>A and B ping, and become primary and backup. C pings too, but gets no role: it is <i>idle</i>.</item>
/// <item>A crashes. <c>BecomesAsync(B, C)</c> demands a view with primary B and backup C within 3 s (<c>Rules.NextViewAfterStep</c>). That
/// is 500 ms until A counts as dead, plus the 2.5 s that <c>Rules.NextView</c> allows for a change.</item>
/// <item>A restarts. <c>StaysAsync(time, why, Rules.Reason)</c> demands that the view doesn't change for that time. The last argument only
/// selects the rule that a failure cites, here "a view changes only if a member is dead, or to add a missing backup".</item>
/// </list>
/// <para>Meanwhile, <see cref="ViewWatch"/> checks every view against the rules in the lab's README.</para>
/// <para>Before you crash a primary that must be replaced, give it time to acknowledge its view, as <c>AcknowledgedAsync</c> does.</para>
/// </remarks>
public sealed class ViewScenarios
{
    /// <summary>View 0 has no servers, and the first server that pings is the primary of view 1. No other server takes its place if it dies
    /// before it has acknowledged that view.</summary>
    /// <remarks>Usual bugs: view 0 has a primary; a caller that only asks for the view becomes a server; the numbers begin
    /// elsewhere.</remarks>
    [Scenario(Part = "A")]
    public async Task The_first_server_that_pings_is_the_primary(ViewCluster cluster)
    {
        // Announce names the current phase for failure reports.
        cluster.World.Announce("the test asks for the view before any server has pinged");
        await cluster.StaysAsync(1.Seconds(), "no server has pinged", Rules.Reason);
        var view = await cluster.ViewAsync();
        // This rule's usual hints in FAILURES.md are about two views with one number, so WithHints links to a section that fits.
        Rules.ViewNumbers.WithHints("wrong-view").Check(
            view == View.None, $"before the first ping the view is {view} instead of {View.None}");

        cluster.World.Announce("one server pings, but acknowledges no view");
        var first = cluster.Servers[cluster.RandomFor(0).Next(3)];
        // Until Thaw, its pings carry no view number above 0. Like IsPinging, this setting survives a crash.
        first.Freeze(0);
        first.IsPinging = true;
        view = await cluster.BecomesAsync(first, null);
        Rules.ViewNumbers.WithHints("wrong-view").Check(
            view.Number == 1, $"the first view with a primary is {view}, but its number must be 1");
        await cluster.StaysAsync(2.Seconds(), "the primary pings, and no other server does", Rules.Reason);

        cluster.World.Announce("the first primary crashes without having acknowledged its view, and the other servers ping");
        first.Node.Crash();
        foreach (var server in cluster.Servers)
            server.IsPinging = true;
        await cluster.StaysAsync(
            3.Seconds(), "the first primary crashed before it acknowledged the view, and may have answered clients", Rules.Acknowledged);
    }

    /// <summary>The second server that pings becomes the backup, and a third one stays idle.</summary>
    /// <remarks>Usual bugs: the service adds a server only when another one dies; a third server replaces the second one.</remarks>
    [Scenario(Part = "A")]
    public async Task The_second_server_becomes_the_backup(ViewCluster cluster)
    {
        var (primary, backup, idle) = (cluster.Servers[0], cluster.Servers[1], cluster.Servers[2]);
        // StartAsync makes the given servers ping, and waits until they form an acknowledged view.
        await cluster.StartAsync(primary);
        backup.IsPinging = true;
        var view = await cluster.BecomesAsync(primary, backup);
        Rules.ViewNumbers.WithHints("wrong-view").Check(view.Number == 2, $"the second view is {view}, but its number must be 2");
        idle.IsPinging = true;
        await cluster.StaysAsync(2.Seconds(), "primary and backup ping", Rules.Reason);
    }

    /// <summary>When the primary crashes, the backup takes its place, but not right after the first missing ping.</summary>
    /// <remarks>Usual bugs: the service doesn't notice a crash; the backup takes over after a single missing ping.</remarks>
    [Scenario(Part = "A")]
    public async Task The_backup_takes_over_when_the_primary_dies(ViewCluster cluster)
    {
        var (primary, backup) = (cluster.Servers[0], cluster.Servers[1]);
        await cluster.StartAsync(primary, backup);
        await cluster.PassAsync(cluster.RandomFor(0).Between(TimeSpan.Zero, 3.Seconds()));
        primary.Node.Crash();
        await cluster.BecomesAsync(backup, null);
        await cluster.StaysAsync(2.Seconds(), "only the new primary pings", Rules.Reason);
    }

    /// <summary>A former primary that returns becomes the backup, and not the primary.</summary>
    /// <remarks>Usual bugs: a former primary becomes the primary again; a server that was dead once is never added again.</remarks>
    [Scenario(Part = "A")]
    public async Task A_returning_server_becomes_the_backup(ViewCluster cluster)
    {
        var (first, second) = (cluster.Servers[0], cluster.Servers[1]);
        await cluster.StartAsync(first, second);
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            var crashes = random.Next(2) == 0;
            if (crashes)
                first.Node.Crash();
            else
                first.IsPinging = false;
            await cluster.BecomesAsync(second, null);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, 2.Seconds()));
            if (crashes)
                first.Node.Start();
            else
                first.IsPinging = true;
            await cluster.BecomesAsync(second, first);
            await cluster.StaysAsync(1.Seconds(), "both ping", Rules.Reason);
            (first, second) = (second, first);
        }
    }

    /// <summary>If the primary crashes while a third server is idle, a single new view contains the right primary and the right backup. A
    /// crashed backup may be removed in one view, and replaced in the next.</summary>
    /// <remarks>Usual bug: the service promotes the backup in one view and adds the idle server in the next. For a while there is no
    /// backup, and two views must be acknowledged.</remarks>
    [Scenario(Part = "A")]
    public async Task An_idle_server_joins_in_the_same_view_change(ViewCluster cluster)
    {
        // The servers by their current role: primary, backup, idle.
        var byRole = cluster.Servers.ToArray();
        await cluster.StartAsync(byRole[0], byRole[1]);
        byRole[2].IsPinging = true;
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            await cluster.PassAsync(random.Between(300.Milliseconds(), 1.Seconds()));
            var before = await cluster.ViewAsync();
            var hitsPrimary = random.Next(2) == 0;
            var victim = byRole[hitsPrimary ? 0 : 1];
            victim.Node.Crash();
            byRole = hitsPrimary ? [byRole[1], byRole[2], victim] : [byRole[0], byRole[2], victim];
            var view = await cluster.BecomesAsync(byRole[0], byRole[1]);
            Rules.NextServers.Check(
                view.Number <= before.Number + (hitsPrimary ? 1 : 2),
                $"{ViewWatch.Name(before)} changed to {ViewWatch.Name(view)}, but one new view was enough, because a server was idle");
            victim.Node.Start();
            await cluster.StaysAsync(500.Milliseconds(), "all servers ping", Rules.Reason);
        }
    }

    /// <summary>A server that restarts within milliseconds counts as dead, because it has lost its data even if it missed no
    /// ping.</summary>
    /// <remarks>Usual bug: the service identifies a server only by its address, so the pings after the restart keep its earlier life in the
    /// view.</remarks>
    [Scenario(Part = "A")]
    public async Task A_server_that_restarts_immediately_counts_as_dead(ViewCluster cluster)
    {
        // The servers by their current role: primary, backup, idle.
        var byRole = cluster.Servers.ToArray();
        await cluster.StartAsync(byRole[0], byRole[1]);
        byRole[2].IsPinging = true;
        for (var round = 0; round < 4; round++)
        {
            await cluster.PassAsync(cluster.RandomFor(round).Between(300.Milliseconds(), 1.Seconds()));
            // RandomFor(round) repeats its numbers at each call, so the wait above determines this choice. The check doesn't need that, but
            // making the two independent would change the trials of existing seeds.
            var hitsPrimary = cluster.RandomFor(round).Next(2) == 0;
            var victim = byRole[hitsPrimary ? 0 : 1];
            // To simplify a failed trial, the framework reruns it with some faults left out. If it leaves out this crash, Restart returns
            // false, and no view change is due. A plain Crash needs no such guard: while the node should be down but isn't, a failed check
            // only makes the rerun inconclusive. After Restart, the node should be up, so a failed check would count.
            if (!victim.Restart())
                continue;
            // The third server and the restarted server are both alive and idle, so the view service may choose either as the backup.
            var (primary, third) = (byRole[hitsPrimary ? 1 : 0], byRole[2]);
            var view = await cluster.UntilAsync(
                Rules.NextViewAfterStep,
                "a view in which the restarted server counts as a new one",
                cluster.ViewAsync,
                now => now.Primary == primary.Id && (now.Backup == third.Id || now.Backup == victim.Id));
            byRole = view.Backup == third.Id ? [primary, third, victim] : [primary, victim, third];
            await cluster.StaysAsync(1.Seconds(), "all servers ping, and the restarted one counts as new", Rules.Reason);
        }
    }

    /// <summary>A dead backup is removed from the view, even if no idle server can replace it.</summary>
    /// <remarks>Usual bug: the service checks only the primary.</remarks>
    [Scenario(Part = "A")]
    public async Task A_dead_backup_is_removed(ViewCluster cluster)
    {
        var (primary, backup, idle) = (cluster.Servers[0], cluster.Servers[1], cluster.Servers[2]);
        await cluster.StartAsync(primary, backup);
        await cluster.PassAsync(cluster.RandomFor(0).Between(TimeSpan.Zero, 1.Seconds()));
        backup.Node.Crash();
        await cluster.BecomesAsync(primary, null);
        await cluster.StaysAsync(1.Seconds(), "only the primary pings", Rules.Reason);
        idle.IsPinging = true;
        await cluster.BecomesAsync(primary, idle);
    }

    /// <summary>Until the primary has pinged with the current view's number, the service promotes and adds no server.</summary>
    /// <remarks>Usual bugs: any ping of the primary counts as an acknowledgement; the acknowledgement of an earlier view counts for the
    /// current one; only promotions wait for it.</remarks>
    [Scenario(Part = "A")]
    public async Task A_view_changes_only_after_its_primary_has_acknowledged_it(ViewCluster cluster)
    {
        var (primary, backup, idle) = (cluster.Servers[0], cluster.Servers[1], cluster.Servers[2]);
        cluster.World.Announce("the first server pings, but acknowledges no view; then a second server pings");
        primary.Freeze(0);
        primary.IsPinging = true;
        await cluster.BecomesAsync(primary, null);
        backup.IsPinging = true;
        await cluster.StaysAsync(2.Seconds(), "the primary has not acknowledged the first view", Rules.Acknowledged);
        cluster.World.Announce("the primary acknowledges view 1, but no later one, while other servers ping");
        primary.Freeze(1);
        await cluster.BecomesAsync(primary, backup);

        idle.IsPinging = true;
        await cluster.PassAsync(1.Seconds());
        cluster.World.Announce("the primary crashes without having acknowledged the view with its backup");
        primary.Node.Crash();
        await cluster.StaysAsync(
            3.Seconds(), "the primary crashed before it acknowledged the view, so its backup may have no data", Rules.Acknowledged);
        // Waiting is no substitute for the acknowledgement, not even for over a minute. The other servers keep pinging meanwhile, so a
        // wrong view would be noticed.
        await cluster.PassAsync(70.Seconds());
        cluster.World.Announce("the primary, which crashed before it acknowledged the view, restarts after more than a minute");
        // After its restart, the primary counts as another server, so its pings acknowledge nothing.
        primary.Thaw();
        primary.Node.Start();
        await cluster.StaysAsync(
            2.Seconds(), "the primary has restarted without data, and can't acknowledge the view of its earlier life", Rules.Acknowledged);
        cluster.World.Announce("the backup crashes, too, in a view that its primary never acknowledged");
        // A dead backup may be removed from an unacknowledged view, but only while the primary is alive.
        backup.Node.Crash();
        await cluster.StaysAsync(2.Seconds(), "primary and backup have both crashed", Rules.Reason);
    }

    /// <summary>A backup that dies before the primary has acknowledged the view is removed, and the new view must be acknowledged,
    /// too.</summary>
    /// <remarks>A real primary can't acknowledge a view until its backup has the data, so it never would if that backup is dead. Usual
    /// bugs: the service waits for that acknowledgement anyway; a view without a backup counts as acknowledged because the previous one
    /// was.</remarks>
    [Scenario(Part = "A")]
    public async Task A_backup_that_dies_before_the_acknowledgement_is_removed(ViewCluster cluster)
    {
        var (primary, backup, idle) = (cluster.Servers[0], cluster.Servers[1], cluster.Servers[2]);
        var view = await cluster.StartAsync(primary);
        for (var round = 0; round < 3; round++)
        {
            cluster.World.Announce("a backup joins and falls silent again, while the primary acknowledges no new view");
            primary.Freeze(view.Number);
            backup.IsPinging = true;
            view = await cluster.BecomesAsync(primary, backup);
            await cluster.PassAsync(cluster.RandomFor(round).Between(TimeSpan.Zero, 800.Milliseconds()));
            // The backup returns in the next round, in the same life or in a new one (the same random number chose the wait above).
            // Restart's result doesn't matter, because the backup falls silent and must be removed either way.
            if (cluster.RandomFor(round).Next(2) == 0)
                backup.Restart();
            backup.IsPinging = false;
            view = await cluster.BecomesAsync(primary, null);
            cluster.World.Announce("only the primary pings, and it acknowledges views again");
            primary.Thaw();
            await cluster.AcknowledgedAsync();
            await cluster.StaysAsync(500.Milliseconds(), "only the primary pings", Rules.Reason);
        }

        cluster.World.Announce("another server begins to ping, and the primary acknowledges views");
        idle.IsPinging = true;
        view = await cluster.BecomesAsync(primary, idle);
        await cluster.AcknowledgedAsync();
        cluster.World.Announce("the backup falls silent; then another server pings, while the primary acknowledges no new view");
        // The acknowledgement of this view must not count for the next one.
        primary.Freeze(view.Number);
        idle.IsPinging = false;
        await cluster.BecomesAsync(primary, null);
        backup.IsPinging = true;
        await cluster.StaysAsync(2.Seconds(), "the primary has not acknowledged the view without a backup", Rules.Acknowledged);
        cluster.World.Announce("the primary acknowledges the view without a backup, while another server pings");
        primary.Thaw();
        await cluster.BecomesAsync(primary, backup);
    }

    /// <summary>If primary and backup are dead, no idle server becomes the primary, because it is empty (has no data). The service
    /// continues when one of the two is heard again.</summary>
    /// <remarks>Usual bug: the service makes any living server the primary.</remarks>
    [Scenario(Part = "A", Servers = 4)]
    public async Task An_empty_server_never_becomes_primary(ViewCluster cluster)
    {
        var (primary, backup) = (cluster.Servers[0], cluster.Servers[1]);
        await cluster.StartAsync(primary, backup);
        var random = cluster.RandomFor(0);
        cluster.World.Announce("primary and backup both fall silent; then two empty servers begin to ping");
        primary.IsPinging = false;
        backup.IsPinging = false;
        await cluster.PassAsync(Rules.NextView.Limit);
        // Choose the server that will ping again later, which must still be in the view. If the view service noticed one death before the
        // other, the view has only a primary left. Otherwise it still has both servers.
        var remainingView = await cluster.ViewAsync();
        var returning = remainingView.Backup is null
            ? cluster.Servers.Single(server => server.Id == remainingView.Primary)
            : cluster.Servers[random.Next(2)];
        cluster.Servers[2].IsPinging = true;
        await cluster.PassAsync(random.Between(TimeSpan.Zero, 2.Seconds()));
        cluster.Servers[3].IsPinging = true;
        // If the view has only the dead primary left, the view service may add a backup, but change nothing else. That does no harm,
        // because this backup can't take over until the primary has returned and acknowledged the view.
        await cluster.StaysAsync(3.Seconds(), "the servers that have the data don't ping", Rules.NextServers, mayAddBackup: true);
        cluster.World.Announce("one of the two silent servers, which still has the data, pings again");
        returning.IsPinging = true;
        await cluster.UntilAsync(
            Rules.NextViewAfterStep,
            "the server that pings again to be the primary",
            cluster.ViewAsync,
            view => view.Primary == returning.Id);

        await cluster.AcknowledgedAsync();
        await cluster.PassAsync(1.Seconds());
        cluster.World.Announce("all four servers crash, and restart without data");
        foreach (var server in cluster.Servers)
            server.Node.Crash();
        await cluster.PassAsync(2.Seconds());
        foreach (var server in cluster.Servers)
            server.Node.Start();
        await cluster.StaysAsync(
            3.Seconds(), "all servers crashed, and those that came back have no data", Rules.NextServers, mayAddBackup: true);
        // The view service must not start afresh after a long time either. The answers to the servers' pings are checked meanwhile.
        await cluster.PassAsync(70.Seconds());
    }

    /// <summary>An idle server that has died doesn't become the backup.</summary>
    /// <remarks>Usual bug: the service remembers idle servers without checking that they are alive.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.8.0")]
    public async Task A_dead_idle_server_does_not_become_the_backup(ViewCluster cluster)
    {
        var (primary, backup, idle) = (cluster.Servers[0], cluster.Servers[1], cluster.Servers[2]);
        await cluster.StartAsync(primary, backup);
        for (var round = 0; round < 3; round++)
        {
            var random = cluster.RandomFor(round);
            cluster.World.Announce("the idle server pings and crashes; a second or two later, the backup crashes");
            idle.IsPinging = true;
            await cluster.PassAsync(random.Between(1.Seconds(), 2.Seconds()));
            idle.Node.Crash();
            await cluster.PassAsync(random.Between(1.Seconds(), 2.Seconds()));
            backup.Node.Crash();
            await cluster.BecomesAsync(primary, null);
            await cluster.StaysAsync(1.Seconds(), "only the primary is running", Rules.Reason);
            cluster.World.Announce("the crashed backup restarts, and then the idle server does");
            backup.Node.Start();
            await cluster.BecomesAsync(primary, backup);
            await cluster.AcknowledgedAsync();
            idle.Node.Start();
        }

        cluster.World.Announce("the idle server falls silent; then the backup crashes, and the primary acknowledges no new view");
        idle.IsPinging = false;
        await cluster.PassAsync(Rules.NextView.Limit);
        primary.Freeze((await cluster.ViewAsync()).Number);
        backup.Node.Crash();
        await cluster.BecomesAsync(primary, null);
        cluster.World.Announce("an idle server pings and crashes; only then does the primary acknowledge its view without a backup");
        // The idle server is alive only while the view may not change. A view service that picks its next backup now, and doesn't check
        // that choice at the acknowledgement, adds a dead server.
        idle.IsPinging = true;
        await cluster.PassAsync(Rules.NextView.Limit);
        idle.Node.Crash();
        await cluster.PassAsync(Rules.NextView.Limit);
        primary.Thaw();
        await cluster.StaysAsync(Rules.NextView.Limit, "only the primary is running", Rules.Reason);
    }

    /// <summary>Up to three missing pings in a row don't change the view, but a longer silence does.</summary>
    /// <remarks>Usual bugs: a server counts as dead after one missing ping; each ping creates a view; the service measures the silence by
    /// the time of day.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.8.0")]
    public async Task Three_lost_pings_do_not_change_the_view(ViewCluster cluster)
    {
        var (primary, backup) = (cluster.Servers[0], cluster.Servers[1]);
        await cluster.StartAsync(primary, backup);
        cluster.Servers[2].IsPinging = true;
        cluster.World.Announce("primary and backup miss up to three pings in a row, and the view service's clock jumps");
        // This check runs in the background, and must outlast the rounds below: 12 rounds of at most 800 ms take 9.6 s.
        var viewStays = cluster.RunAsync(() => cluster.StaysAsync(
            10.Seconds(), "every server pinged at least every half second", Rules.Reason));
        for (var round = 0; round < 12; round++)
        {
            var random = cluster.RandomFor(round);
            // Jump by up to 5,000 s (83 minutes) either way. This changes the time of day, but not the time since the last ping.
            cluster.ViewService.JumpClock(random.Between(-5.Seconds(), 5.Seconds()) * 1000);
            foreach (var server in cluster.Servers.Take(2))
                server.IsPinging = random.Next(2) == 0;
            // 300 ms, or three missed pings. Even with message delays, the gap between two pings stays below the 500 ms that mean death.
            await cluster.PassAsync(Durations.Silence);
            foreach (var server in cluster.Servers)
                server.IsPinging = true;
            await cluster.PassAsync(random.Between(200.Milliseconds(), 500.Milliseconds()));
        }

        await viewStays;
        cluster.World.Announce("the primary stops pinging for good, while a third server is idle");
        primary.IsPinging = false;
        await cluster.BecomesAsync(backup, cluster.Servers[2]);
    }
}
