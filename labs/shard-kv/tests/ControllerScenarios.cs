namespace Labs.ShardKvLab.Tests;

/// <summary>Tests that shards move safely between groups even if the controller crashes (part B) or competes with others (C).</summary>
/// <remarks>
/// <para>To make a <i>change</i> (a join, a leave or a move), a controller writes its plan to the configuration store. It then moves each
/// shard with three <i>orders</i>: freeze at the old owner, install at the new owner, and delete at the old owner. Finally, it stores the
/// new configuration. If it crashes after a freeze, nobody serves the shard until another controller completes the plan in a
/// <i>recovery</i>. So a typical scenario begins a change, interrupts the controller, has a successor take over, and reads all keys.</para>
/// <para><c>controller.JoinAsync</c> and the like only call the student's code, so they suit a change that will be interrupted.
/// <c>cluster.ChangedAsync</c> adds a time limit to such a call. <c>cluster.JoinAsync</c> and the like also check the new configuration.
/// Each round of a loop, and each helper such as <c>ControllerStops</c>, must begin and end with no change under way.</para>
/// <para>"6.5840" names MIT's matching tests.</para>
/// </remarks>
public sealed class ControllerScenarios
{
    private enum Crash { AtTheEnd, AtRandom }

    /// <summary>A change or a recovery waits while a group that must give or take shards is down, and completes once it is back.</summary>
    /// <remarks>6.5840: TestJoinLeave5B. Usual bugs: the controller gives up, but stores the new configuration anyway; a recovery returns
    /// or drops the plan after a timeout.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.20.0")]
    public async Task A_change_waits_for_a_group_that_is_down(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(groups: 2, clients: 3);
        var (first, second) = (cluster.Groups[0], cluster.Groups[1]);
        (Group Down, bool IsLeaving)[] changes = [(first, true), (first, false), (second, true), (second, false)];
        foreach (var (round, (down, isLeaving)) in changes.Index())
        {
            var otherGroup = down == first ? second : first;
            var before = await controller.QueryAsync();
            // A failure's report quotes the latest announcement. With "using", the previous one is restored at the end of the block.
            using var phase = cluster.World.Announce(
                $"{down} is told to {(isLeaving ? "leave" : "join")} while it is down; later it restarts");
            down.CrashAll();
            var change = isLeaving ? controller.LeaveAsync(down) : controller.JoinAsync(down);
            // The first outage is long enough to expose a controller that limits its retries, or that backs off without a bound.
            await cluster.PassAsync(round == 0 ? 25.Seconds() : Limits.NoAnswer); // The others last just long enough to see the call block.
            var method = isLeaving ? "LeaveAsync" : "JoinAsync";
            controller.CheckUnfinished(change, $"{method} of {down} has returned, but all of its servers were down, so no shard could move");
            var now = await cluster.AddController().QueryAsync();
            Rules.RightConfiguration.Check(
                now.Number == before.Number, $"a controller returns configuration {now.Number}, but the change to it is not complete");
            down.RestartAll();
            await cluster.ChangedToAsync(controller, change, isLeaving ? before.Without(down.Id) : before.With(down.Contract));
            cluster.World.Announce("after a change that had to wait for a group, clients get all keys, and a shard is reassigned");
            await cluster.GetAllAsync();
            await cluster.MoveAsync(controller, cluster.RandomFor(round).Next(Shards.Count), otherGroup);
        }

        // Crashes a controller while it moves a shard to this group, which is down, and demands that a recovery completes the move.
        await InterruptedMove.RecoverAsync(cluster, cluster.Groups[1]);
        cluster.World.Announce("a controller crashes during a change; another one recovers, despite long outages of the store and the groups");
        await LongRecovery.RunAsync(cluster, cluster.RandomFor(round: 4)); // The loop has used the random numbers of rounds 0 to 3.
        await cluster.ConcludeAsync(); // Ends all faults, crashes each group's leader, reads all keys, and checks linearizability.
    }

    /// <summary>A group can leave although it has no shards, having lost them through an interrupted move and then ordinary
    /// moves.</summary>
    /// <remarks>Usual bug: the controller doesn't store a configuration in which all shards have the same owners as before.</remarks>
    [Scenario(Part = "B", AddedIn = "1.5.0", ChangedIn = "1.10.0")]
    public async Task A_group_without_shards_can_leave(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(groups: 2, clients: 1);
        await InterruptedMove.RecoverAsync(cluster, cluster.Groups[0]);
        cluster.World.Announce("all shards are given to group 1, one after the other");
        for (var shard = 0; shard < Shards.Count; shard++)
            await cluster.MoveAsync(controller, shard, cluster.Groups[0]);
        cluster.World.Announce("group 2 leaves, although it has no shards");
        await cluster.LeaveAsync(controller, cluster.Groups[1]);
        await cluster.ConcludeAsync();
    }

    /// <summary>After a controller crashes at any step of a change, a recovery completes the change or finds that it never began.</summary>
    /// <remarks>6.5840: TestRecoverCtrler5B. Usual bugs: the store doesn't say which change the first controller was making; a frozen shard
    /// counts as empty, or is missing in the snapshot; the second controller makes a different plan; a recovery fails if there is no
    /// configuration yet.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.10.0")]
    public async Task Another_controller_completes_an_interrupted_change(ShardCluster cluster)
    {
        cluster.LogLimit = 2000; // Bytes of Raft state at which a server takes a snapshot. It is low, so that restarts use snapshots.
        cluster.World.Announce("a controller recovers before the first change, while the store is empty");
        var early = cluster.AddController();
        await cluster.ChangedAsync($"{early}", early.RecoverAsync());
        cluster.World.Announce(""); // Ends the phase, so that a report doesn't blame it for a later failure.
        await cluster.StartAsync(groups: 2, clients: 4);
        cluster.Patience = null; // Lifts the time limit of client operations, because a frozen shard blocks them until the recovery.
        var load = new KvWorkload(cluster);
        load.Start(cluster.Clients.Take(3));
        Crash[] crashes = [Crash.AtTheEnd, Crash.AtRandom, Crash.AtRandom];
        foreach (var (round, crash) in crashes.Concat(crashes).Index())
        {
            var random = cluster.RandomFor(round);
            var (crashing, successor, group) = (cluster.AddController(), cluster.AddController(), cluster.Groups[1]);
            var before = await successor.QueryAsync();
            var next = before.Groups.Count == 2 ? before.Without(group.Id) : before.With(group.Contract); // Group 2 leaves or joins.
            await cluster.PassAsync(1.Milliseconds());
            using var phase = cluster.World.Announce(crash == Crash.AtTheEnd
                ? "a controller loses contact with the store during a change, and crashes; another one recovers"
                : "a controller crashes at a random step of a change, or after it; another one recovers");
            if (crash == Crash.AtTheEnd)
                await CrashAtTheEndAsync(cluster, crashing, LeaveOrJoinAsync);
            else
            {
                // Crash at the controller's n-th request from now. 24 is an estimate: 18 orders for six shards, plus calls to the store.
                crashing.CrashAt(EffectKind.Send, random.Next(1, 24), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
                await UnlessItCrashesAsync(LeaveOrJoinAsync());
            }

            crashing.Crash();
            if (random.Next(2) == 0)
            {
                cluster.World.Announce("a controller that began a change has crashed; all servers restart, and another one recovers");
                await RestartFromSnapshotsAsync(cluster);
            }

            await cluster.ChangedAsync($"{successor}", successor.RecoverAsync());
            var after = await successor.QueryAsync();
            Rules.RightConfiguration.Check(
                (after.Number == before.Number && after.Owners.SequenceEqual(before.Owners))
                    || (after.Number == next.Number && after.Owners.SequenceEqual(next.Owners)),
                $"a controller crashed during a change, and the recovery left {ShardCluster.Text(after)}, "
                + $"which is neither the old {ShardCluster.Text(before)} nor the new {ShardCluster.Text(next)}");
            // All shards must be served again, and the configuration must not change after the recovery has returned.
            await cluster.GetByLastClientAsync(ShardCluster.Keys); // That client is not part of the workload.
            var later = await successor.QueryAsync();
            Rules.RightConfiguration.Check(
                later.Number == after.Number,
                $"the recovery returned too early: configuration {after.Number} changed to configuration {later.Number} shortly "
                + $"afterwards");

            Task LeaveOrJoinAsync() => before.Groups.Count == 2 ? crashing.LeaveAsync(group) : crashing.JoinAsync(group);
        }

        // Random crashes can miss a narrow window, so also crash a controller before and after each of its calls to the store in turn.
        cluster.World.Announce("a controller crashes at one call to the store after the other, and a second one takes over");
        await ControllerStops.CrashAtEachCallAsync(cluster);
        await cluster.ConcludeAsync(load.StopAsync());
    }

    /// <summary>A crashed controller's orders undo neither newer puts nor later moves, even if they arrive seconds late or
    /// repeatedly.</summary>
    /// <remarks>Usual bugs: a group doesn't compare the configuration numbers in orders, or doesn't save them in its snapshot; a repeated
    /// install replaces values that clients have put since.</remarks>
    [Scenario(Part = "B", ChangedIn = "1.10.0")]
    public async Task Late_orders_of_a_dead_controller_undo_nothing(ShardCluster cluster)
    {
        cluster.LogLimit = 500; // Snapshots are frequent, so a restart exposes a group that leaves something out of them.
        await cluster.StartAsync(groups: 2, clients: 4);
        var observer = cluster.Clients[3]; // The only client outside the workload.
        cluster.Patience = null; // No time limit, because a frozen shard blocks operations until the recovery.
        // The first four keys are in shards 0 and 1, which are the shards that move.
        var load = new KvWorkload(cluster) { Keys = [.. ShardCluster.Keys.Take(4)], PauseMax = 60.Milliseconds() };
        load.Start(cluster.Clients.Take(3));
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            var (crashing, successor) = (cluster.AddController(), cluster.AddController());
            var shard = random.Next(2);
            using var phase = cluster.World.Announce(
                "a controller's orders to one group become seconds late; it crashes, and another one takes over");
            var change = UnlessItCrashesAsync(MoveToOtherGroupAsync(cluster, crashing, shard));
            // Slow down the links to one group at a random moment, so that the freeze, the install or the delete is delayed. The wait is
            // below a random bound, and so usually short: an order takes only 1 ms, unless the controller must look for the leader.
            await cluster.PassAsync(random.Next(random.Next(1, 60)).Milliseconds());
            foreach (var server in cluster.Groups[random.Next(2)].Servers)
                cluster.Network.SetLatency(crashing.Node, server.Node, 1.Seconds(), Limits.LateOrder);
            await cluster.PassAsync(1.Seconds());
            crashing.Crash();
            await change;
            await cluster.ChangedAsync($"{successor}", successor.RecoverAsync());
            // While the order is still in flight, usually move the shard back to its old owner, and usually restart all servers.
            if (random.Next(4) > 0)
                await cluster.ChangedAsync($"{successor}", MoveToOtherGroupAsync(cluster, successor, shard));
            if (random.Next(4) > 0)
                await RestartFromSnapshotsAsync(cluster);
            await cluster.PassAsync(Limits.LateOrder);
            foreach (var key in load.Keys)
                await cluster.WithinAsync(Rules.Rerouted, "a key after a controller's delayed request", key, observer.GetAsync(key));
        }

        // The rounds above may never have needed a recovery: a controller can crash after finishing its move, and the next move can hide
        // that a recovery did nothing. So stage a move that only a recovery can complete.
        await InterruptedMove.RecoverAsync(cluster, cluster.Groups[1]);
        await cluster.FinishAsync("all clients", load.StopAsync()); // Only waits for the pending operations, with a time limit.
        cluster.World.Announce("two shards move, and one moves back; copies of a crashed controller's orders arrive late");
        await DeliverOrdersTwiceAsync(cluster, observer);
        await cluster.ConcludeAsync();
    }

    /// <summary>The old owner removes moved shards from its disks, even if the controller that moved them has crashed.</summary>
    /// <remarks>Usual bugs: the controller deletes only after it has stored the new configuration, so a recovery finds nothing to do; a
    /// recovery skips a shard that the new owner already has.</remarks>
    [Scenario(Part = "B", AddedIn = "1.4.0", ChangedIn = "1.10.0")]
    public async Task A_recovery_removes_moved_content(ShardCluster cluster)
    {
        cluster.LogLimit = 4000; // Don't change this or the values' length alone: the disk size that CheckDisks allows assumes both.
        var crashing = await cluster.StartAsync(groups: 1, clients: 1);
        var (oldOwner, joining, random) = (cluster.Groups[0], cluster.AddGroup(), cluster.RandomFor(round: 0));
        await PutLongValuesAsync(version: 1);
        cluster.World.Announce("a group is down when it is told to join; it restarts, and the controller crashes");
        // While the new owner is down, the controller can only freeze the shards.
        joining.CrashAll();
        var change = UnlessItCrashesAsync(crashing.JoinAsync(joining));
        await cluster.PassAsync(1.Seconds());
        // Then the controller is either cut off from the old owner, so that it can install but not delete, or crashes at a random send.
        bool isCutOff = random.Next(3) > 0;
        foreach (var server in oldOwner.Servers.Where(_ => isCutOff))
            cluster.Network.Cut(crashing.Node, server.Node);
        joining.RestartAll();
        await joining.LeaderAsync();
        if (!isCutOff)
            crashing.CrashAt(EffectKind.Send, random.Next(1, 18), Boundary.Before); // An estimate: six shards take 18 orders in all.
        await cluster.PassAsync(2.Seconds());
        crashing.Crash();
        await change;

        cluster.World.Announce(isCutOff
            ? "a controller lost contact with the old owner during a join, and crashed; another one recovers"
            : "a controller has crashed at a random step of a join, or after it; another one recovers");
        var successor = cluster.AddController();
        await cluster.ChangedAsync($"{successor}", successor.RecoverAsync());
        if ((await successor.QueryAsync()).Groups.Count == 1)
        {
            // The change has not begun, so the old owner must still serve all shards.
            await cluster.GetAllAsync();
            await cluster.JoinAsync(successor, joining);
        }

        cluster.World.Announce("after the recovery of a join, a client puts all keys twice, and the test measures the disks");
        // Grow the logs until each server has taken a new snapshot, which should no longer contain the moved keys.
        await PutLongValuesAsync(version: 2);
        await PutLongValuesAsync(version: 3);
        await cluster.PassAsync(Rules.DiskSeconds.Seconds());
        cluster.CheckDisks();
        await cluster.ConcludeAsync();

        // PutsAsync fails the trial unless the put succeeds, so the version must be the keys' current version.
        async Task PutLongValuesAsync(int version)
        {
            cluster.PatienceRule = Rules.FirstOperation;
            foreach (var key in ShardCluster.Keys)
                await cluster.Clients[0].PutsAsync(key, new string('x', 1000), version);
        }
    }

    /// <summary>Four controllers that let different groups join and leave at the same time all succeed.</summary>
    /// <remarks>6.5840: TestConcurrentReliable5C, TestAcquireLockConcurrentUnreliable5C. Usual bugs: the second plan overwrites the first;
    /// a controller returns although another controller's plan was chosen.</remarks>
    [Scenario(Part = "C")]
    public async Task Controllers_with_different_plans_all_succeed(ShardCluster cluster)
    {
        cluster.World.Announce("two controllers each let a group join at the same time, before there is any configuration");
        Group[] founders = [cluster.AddGroup(), cluster.AddGroup()];
        List<Task> joins = [.. founders.Select(group => cluster.RunAsync(() => JoinAsync(cluster.AddController(), group)))];
        await cluster.WithinAsync(Rules.SlowChange, what: "the first two joins", of: "at the same time", Task.WhenAll(joins));
        cluster.World.Announce("");
        await cluster.StartAsync(groups: 0, clients: 3); // The two founders are the only groups so far.
        cluster.Patience = null; // No time limit, because operations may have to wait for many changes.
        if (cluster.RandomFor(round: 0).Next(2) == 0)
            cluster.Profile = cluster.Unreliable;
        cluster.World.Announce("four controllers let different groups join and leave at the same time, while clients work");
        var load = new KvWorkload(cluster);
        load.Start(cluster.Clients);
        var groups = Enumerable.Range(0, 4).Select(_ => cluster.AddGroup()).ToList();
        List<Task> changes = [.. groups.Select(group => cluster.RunAsync(() => JoinAndLeaveAsync(cluster, group)))];
        await cluster.WithinAsync(
            Rules.SlowChange, what: "the changes of four controllers", of: "that work at once", Task.WhenAll(changes));
        await cluster.ConcludeAsync(load.StopAsync());
    }

    /// <summary>A controller that was paused or cut off during a change does no harm when it resumes, although a successor has completed
    /// that change and made further changes.</summary>
    /// <remarks>6.5840: TestPartitionControllerJoin5C, TestPartitionRecovery...5C (four tests). Usual bugs: the old controller overwrites
    /// newer configurations; a group obeys its outdated orders; a controller carries out a plan that may not be in the store, because its
    /// put returned <c>Maybe</c> (outcome unknown).</remarks>
    [Scenario(Part = "C", ChangedIn = "1.13.0")]
    public async Task An_old_controller_that_resumes_does_no_harm(ShardCluster cluster)
    {
        await cluster.StartAsync(groups: 2, clients: 4);
        cluster.Patience = null; // No time limit, because a frozen shard blocks operations until a successor takes over.
        // At each of a controller's calls to the store in turn: it pauses, a rival begins a move and crashes, and the first controller
        // resumes and loses its next request. It must then complete the rival's move, and not mistake the rival's plan for its own.
        cluster.World.Announce("a controller pauses while another begins a move and crashes; then it loses a request to the store");
        await ControllerStops.OvertakeAtEachCallAsync(cluster);
        cluster.World.Announce("");
        var load = new KvWorkload(cluster) { PauseMax = 50.Milliseconds() };
        load.Start(cluster.Clients.Take(3));
        for (var round = 0; round < 5; round++)
        {
            var random = cluster.RandomFor(round);
            var (old, successor) = (cluster.AddController(), cluster.AddController());
            var joining = cluster.AddGroup();
            // If the joining group is down, the old controller gets stuck in the middle of the join. Otherwise, it is stopped at a random
            // moment in the first 12 ms, a heuristic bound: with a longer one, more joins would be over before the fault.
            var isGroupDown = random.Next(2) == 0;
            if (isGroupDown)
                joining.CrashAll();
            else
                await joining.LeaderAsync();
            var change = old.JoinAsync(joining);
            await cluster.PassAsync(isGroupDown ? 1.Seconds() : random.Between(0.Milliseconds(), 12.Milliseconds()));
            var isPaused = random.Next(2) == 0;
            var faultText = isPaused ? "paused" : "cut off";
            using var phase = cluster.World.Announce(isGroupDown
                ? $"a controller is {faultText} during the join of a group that is down; another one takes over, and moves shards"
                : $"a controller is {faultText} just after it has begun a join; another one recovers, and moves shards");
            if (isPaused)
                old.Node.Pause();
            else
                cluster.Network.Isolate(old.Node);
            // If the group is down, the successor asks for the same join instead of recovering, and must wait for the group, too.
            var completion = isGroupDown ? successor.JoinAsync(joining) : successor.RecoverAsync();
            if (isGroupDown)
            {
                await cluster.PassAsync(100.Milliseconds());
                successor.CheckUnfinished(completion, $"{successor} says that {joining} has joined, but all of its servers are down");
            }

            joining.RestartAll();
            await cluster.WithinAsync(
                isGroupDown ? Rules.TakesOver : Rules.Change,
                what: "another controller's change to finish",
                of: $"{successor}, after {old}",
                completion);
            // If the old controller was stopped before it stored its plan, the new group has not joined, and can't get a shard.
            var recovered = await successor.QueryAsync();
            var members = cluster.Groups.Where(group => group != joining || recovered.Groups.Any(member => member.Id == group.Id)).ToList();
            for (var i = 0; i < 6; i++)
            {
                var newOwner = members[random.Next(members.Count)];
                await cluster.ChangedAsync($"{successor}", successor.MoveAsync(random.Next(Shards.Count), newOwner));
            }

            cluster.World.Announce($"the controller that was {faultText} goes on, after another one has moved shards");
            cluster.EndFaults();
            await cluster.FinishAsync($"{old}", change);
            var current = await successor.QueryAsync();
            Rules.RightConfiguration.Check(
                current.Groups.Any(group => group.Id == joining.Id),
                $"{old} says that {joining} has joined, but configuration {current.Number} doesn't have it");
        }

        // Pause a controller before and after each of its calls to the store in turn. This needs a third group, which the loop has added.
        cluster.World.Announce("a controller is paused at one call to the store after the other, while a second one takes over");
        await ControllerStops.PauseAtEachCallAsync(cluster);
        await cluster.ConcludeAsync(load.StopAsync());
    }

    /// <summary>A controller that was paused during a change returns when it resumes, even if a group of that change has left and was shut
    /// down meanwhile.</summary>
    /// <remarks>Usual bug: the controller repeats its order until the group answers, and never reads the store again.</remarks>
    [Scenario(Part = "C", AddedIn = "1.4.0")]
    public async Task An_old_controller_needs_no_group_that_has_left(ShardCluster cluster)
    {
        var successor = await cluster.StartAsync(groups: 2, clients: 1);
        var (leaving, staying) = (cluster.Groups[0], cluster.Groups[1]);
        // The group that is down decides where the old controller gets stuck: first at the freeze, and then at the install.
        foreach (var down in new[] { leaving, staying })
        {
            cluster.World.Announce($"{leaving} is told to leave while {down} is down; the controller pauses, and another takes over");
            var old = cluster.AddController();
            down.CrashAll();
            var change = old.LeaveAsync(leaving);
            await cluster.PassAsync(1.Seconds());
            old.Node.Pause();
            down.RestartAll();
            await cluster.ChangedAsync($"{successor}", successor.RecoverAsync());
            await cluster.LeaveAsync(successor, leaving); // Changes nothing, unless the old controller hadn't stored its plan yet.
            cluster.World.Announce($"{leaving} has left and is shut down; the paused controller that began this change resumes");
            leaving.CrashAll();
            old.Node.Resume();
            // If this times out, the report points to the hints on stuck changes, instead of those on stuck client operations.
            await cluster.WithinAsync(
                Rules.AfterFaults.WithHints("no-change"), "a completed change to return", $"{old}; {leaving} has left", change);
            cluster.World.Announce($"{leaving} restarts, and joins again");
            leaving.RestartAll();
            await cluster.JoinAsync(successor, leaving);
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>Moves two shards, and delivers a copy of each order after the controller has crashed, when both shards have newer values
    /// and one shard has moved back.</summary>
    /// <remarks>Call this last in a scenario, because it weakens later checks: once the network has duplicated requests, the history of
    /// operations must assume that a put may have been executed even if it returned <c>VersionMismatch</c>.</remarks>
    private static async Task DeliverOrdersTwiceAsync(ShardCluster cluster, Client client)
    {
        var (crashing, successor) = (cluster.AddController(), cluster.AddController());
        string[] keys = [.. ShardCluster.Keys.DistinctBy(Shards.Of).Take(2)];
        var copyDelay = 1500.Milliseconds(); // The copies should arrive only after the move back and the puts below.
        cluster.Profile = cluster.Reliable with { DuplicateRequestPerMille = 1000, DuplicateDelay = new(copyDelay, copyDelay) };
        foreach (var key in keys)
            await cluster.ChangedAsync($"{crashing}", MoveToOtherGroupAsync(cluster, crashing, Shards.Of(key)));
        cluster.Profile = cluster.Reliable;
        crashing.Crash();

        await cluster.ChangedAsync($"{successor}", successor.RecoverAsync());
        await cluster.ChangedAsync($"{successor}", MoveToOtherGroupAsync(cluster, successor, Shards.Of(keys[0])));
        cluster.PatienceRule = Rules.AfterFaults;
        foreach (var key in keys)
            await client.PutAsync(key, "after the move", (await client.GetAsync(key)).Version);

        await cluster.PassAsync(copyDelay);
        cluster.Patience = null;
        foreach (var key in keys)
            await cluster.WithinAsync(Rules.Rerouted, "a key after a controller's delayed request", key, client.GetAsync(key));
    }

    /// <summary>Moves a shard to whichever of groups 1 and 2 doesn't own it.</summary>
    private static async Task MoveToOtherGroupAsync(ShardCluster cluster, Controller controller, int shard)
    {
        var owner = (await controller.QueryAsync()).Owners[shard];
        await controller.MoveAsync(shard, cluster.Groups[2 - owner]); // Owner 1 gives Groups[1], which is group 2, and vice versa.
    }

    /// <summary>Begins a change, and crashes its controller when it has sent all orders, but hasn't stored the new configuration.</summary>
    /// <remarks>The two waits are heuristics. A controller that needs longer simply crashes at an earlier step.</remarks>
    private static async Task CrashAtTheEndAsync(ShardCluster cluster, Controller controller, Func<Task> beginChange)
    {
        // First, the controller reaches only the store, so that it can record its plan but send no order.
        Cut([.. cluster.Groups.SelectMany(group => group.Servers).Select(server => server.Node)]);
        var change = UnlessItCrashesAsync(beginChange());
        await cluster.PassAsync(100.Milliseconds());
        cluster.Network.Heal();
        // Then it reaches only the groups, so that it can move the shards but not record the result.
        Cut([cluster.Store]);
        await cluster.PassAsync(2.Seconds());
        controller.Crash();
        cluster.Network.Heal();
        await change;

        void Cut(IReadOnlyList<SimulatedNode> others)
        {
            foreach (var other in others)
            {
                cluster.Network.Cut(controller.Node, other);
                cluster.Network.Cut(other, controller.Node);
            }
        }
    }

    /// <summary>Gives the running workload time to trigger new snapshots, and then crashes and restarts all servers.</summary>
    private static async Task RestartFromSnapshotsAsync(ShardCluster cluster)
    {
        await cluster.PassAsync(500.Milliseconds());
        foreach (var group in cluster.Groups)
        {
            group.CrashAll();
            group.RestartAll();
        }
    }

    private static async Task JoinAsync(Controller controller, Group group)
    {
        await controller.JoinAsync(group);
        await CheckMembershipAsync(controller, group, isMember: true);
    }

    private static async Task JoinAndLeaveAsync(ShardCluster cluster, Group group)
    {
        for (var i = 0; i < 3; i++)
        {
            var controller = cluster.AddController();
            await controller.RecoverAsync(); // Unlike in part B, this recovery can overlap the changes of live controllers.
            await controller.JoinAsync(group);
            await CheckMembershipAsync(controller, group, isMember: true);
            await controller.LeaveAsync(group);
            await CheckMembershipAsync(controller, group, isMember: false);
        }
    }

    private static async Task CheckMembershipAsync(Controller controller, Group group, bool isMember)
    {
        var current = await controller.QueryAsync();
        Rules.RightConfiguration.Check(
            current.Groups.Any(member => member.Id == group.Id) == isMember,
            $"{controller} says that {group} has {(isMember ? "joined" : "left")}, but configuration {current.Number} {(isMember ? "doesn't have" : "still has")} "
            + $"it");
    }

    /// <summary>Waits for a call on a controller or a client, and returns normally if that node crashes during the call.</summary>
    internal static async Task UnlessItCrashesAsync(Task change)
    {
        try
        {
            await change;
        }
        catch (NodeDownException)
        {
            // The call may still take effect, because requests that the node has already sent can still arrive.
        }
    }
}
