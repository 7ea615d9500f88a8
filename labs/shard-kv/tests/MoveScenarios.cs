using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Tests of part A: shards of the data move between groups of servers, and clients notice nothing but a pause.</summary>
/// <remarks>
/// <para>A controller moves a shard with three <i>orders</i>: freeze at the old owner, install at the new owner, and delete at the old
/// owner. It then writes the new configuration to the <i>store</i>, where each client's <i>clerk</i> (client library) reads it.</para>
/// <para>Most scenarios have three steps. First, <c>StartAsync</c> joins the groups, and puts two keys in each shard, at version 1. (A put
/// names the version that it replaces.) Second, shards move while clients work and faults strike; each get and put is checked as it
/// returns. Third, <c>ConcludeAsync</c> ends the faults, crashes each leader, gets all keys, and checks all results together for
/// linearizability.</para>
/// <para><c>cluster.MoveAsync</c> waits for a move and checks it. To strike during a move, a scenario calls <c>controller.MoveAsync</c>
/// instead, and waits for it later. Short fixed waits are heuristics that let a typical solution reach the step under test.</para>
/// <para>"6.5840" and "DSLabs" name other courses' matching tests.</para>
/// </remarks>
public sealed class MoveScenarios
{
    // The two cases for the old owner's leader, which the clerks remember from before a move.
    private enum KnownLeader { SeesTheMove, MissesTheMove }

    private enum Move { Prompt, Stalled }

    /// <summary>The first group to join serves all shards, even after its leader has crashed, and a clerk remembers who leads.</summary>
    /// <remarks>6.5840: TestInitQuery5A, TestStaticOneShardGroup5A. Usual bugs: the group's first shards exist only in the leader's memory;
    /// the clerk remembers the leader only after some results, so a put with a wrong version returns Maybe.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.8.0")]
    public async Task The_first_group_serves_all_shards(ShardCluster cluster)
    {
        var controller = cluster.AddController();
        cluster.Asked = []; // Turns on the recording of the servers that client 0 asks, which shows if its clerk forgets the leader.
        cluster.AddClients(2);
        // A failure's report quotes the current phase. A phase lasts until the next Announce or, with "using", to the end of its block.
        cluster.World.Announce("the first group joins, and clients put and get keys of all shards");
        await cluster.JoinAsync(controller, cluster.AddGroup());
        cluster.PatienceRule = Rules.FirstOperation; // The time limit for each get and put from now on.
        foreach (var key in ShardCluster.Keys)
            await cluster.Clients[0].PutsAsync(key, "first", version: 0); // Unlike PutAsync, this demands the result Ok.
        await cluster.GetAllAsync();
        cluster.World.Announce("a client puts with a wrong version after each kind of result, and after a crash of the leader");
        await LeaderMemory.CheckAfterEachResultAsync(cluster);
        await cluster.ConcludeAsync();
    }

    /// <summary>Each group that joins serves its share of the shards, and only the keys of a group that is down have to wait.</summary>
    /// <remarks>6.5840: TestJoinBasic5A. Usual bugs: the new owner's shards are empty; the old owner still serves them; a shard moves
    /// although its owner stays the same.</remarks>
    [Scenario(Part = "A")]
    public async Task A_group_that_joins_serves_its_share(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(groups: 1, clients: Shards.Count);
        for (var round = 0; round < 2; round++)
        {
            var joining = cluster.AddGroup();
            await joining.LeaderAsync();
            using var phase = cluster.World.Announce($"{joining} joins while clients work; then they get all keys");
            using (var watch = new OperationWatch(cluster, Rules.Operation))
            {
                var load = new KvWorkload(cluster) { PauseMax = 10.Milliseconds() }; // Random gets and puts in the background.
                load.Start(cluster.Clients);
                var change = cluster.JoinAsync(controller, joining);
                watch.AllowFor(change); // The watch times each operation like PatienceRule, but starts over when the change returns.
                await change;
                await load.StopAsync();
            }

            await cluster.GetAllAsync();
        }

        var configuration = await controller.QueryAsync();
        foreach (var group in cluster.Groups)
        {
            cluster.World.Announce($"clients get a key of each shard while {group} is down for two seconds");
            group.CrashAll();
            cluster.Patience = null; // Lifts the time limit, because some gets must block.
            // Client i gets a key of shard i. Exactly the gets whose owner is up must return.
            var gets = cluster.Clients.Select(client => client.GetAsync(ShardCluster.Keys[2 * client.Id])).ToList();
            await cluster.PassAsync(Limits.NoAnswer);
            for (var shard = 0; shard < Shards.Count; shard++)
            {
                cluster.World.NoteLate(gets[shard]); // If the check fails, the report shows the requests of this get.
                CheckGetDuringOutage(gets[shard].IsCompleted, shard, configuration.Owners[shard], group);
            }

            group.RestartAll();
            await cluster.FinishAsync("the clients of one group", gets);
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>A group that has left and was shut down can return with its old disks, and join again.</summary>
    /// <remarks>6.5840: TestJoinLeaveBasic5A. Usual bug: the group keeps its stale data instead of the data that is installed.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.20.0")]
    public async Task A_group_that_left_can_come_back(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(groups: 2, clients: 3);
        for (var round = 0; round < 3; round++)
        {
            var (leaving, staying) = (cluster.Groups[round % 2], cluster.Groups[(round + 1) % 2]);
            await cluster.LeaveAsync(controller, leaving);
            leaving.CrashAll();
            foreach (var key in ShardCluster.Keys)
                await cluster.Clients[0].PutsAsync(key, $"round {round}", round + 1);
            leaving.RestartAll();
            await cluster.JoinAsync(controller, leaving);
            await cluster.GetAllAsync();
            await cluster.MoveAsync(controller, cluster.RandomFor(round).Next(Shards.Count), staying);
        }

        await SlowStore.MissChangesAsync(cluster, controller); // Catches a controller or a clerk that relies on an outdated memory.
        await cluster.ConcludeAsync();
    }

    /// <summary>A shard's old owner refuses clients with an outdated configuration, because the new owner may have newer values.</summary>
    /// <remarks>In each round: (1) a group joins, unnoticed by clients 1 to 4; (2) client 0 overwrites the moved keys; (3) the other
    /// clients ask the old owner for them; (4) the groups swap roles. In the second round, the old owner's leader also misses the move,
    /// catches up from a snapshot, and usually leads again. Usual bugs: a group still reads a frozen or deleted shard; it refuses only
    /// puts; it reports a missing key; a server that receives a snapshot keeps the shards that the snapshot lacks.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.13.0")]
    public async Task The_old_owner_refuses_moved_shards(ShardCluster cluster)
    {
        cluster.LogLimit = 500; // Servers take a snapshot every few commands.
        var controller = await cluster.StartAsync(groups: 1, clients: 5);
        var (oldOwner, newOwner) = (cluster.Groups[0], cluster.AddGroup());
        foreach (var (round, leaderCase) in Enum.GetValues<KnownLeader>().Index())
        {
            // (1) Every clerk learns the current owner. Then all but client 0 are cut off from the store, so that they miss the move.
            foreach (var client in cluster.Clients)
                await client.GetAsync(ShardCluster.Keys[0]);
            foreach (var client in cluster.Clients.Skip(1))
                client.ReachOnly(reached: [], among: [cluster.Store]);
            var cutOffLeader = leaderCase == KnownLeader.MissesTheMove ? await oldOwner.LeaderAsync() : null;
            using var phase = cluster.World.Announce(cutOffLeader is null
                ? "a group joins, and a client that knew the old owner gets and puts the keys that have moved"
                : "the old owner's leader is cut off while a group joins, and while a client gets and puts the moved keys");
            if (cutOffLeader is not null)
            {
                oldOwner.Isolate(cutOffLeader);
                cluster.PatienceRule = Rules.Rerouted;
            }

            var before = await controller.QueryAsync();
            await cluster.JoinAsync(controller, newOwner, cutOffLeader is null ? Rules.Change : Rules.SlowChange);
            var after = await controller.QueryAsync();
            string[] moved = [.. ShardCluster.Keys.Where(key => before.Owners[Shards.Of(key)] != after.Owners[Shards.Of(key)])];
            var versions = new Dictionary<string, long>(); // (2) Overwrite the moved keys, and keep their versions from before.
            foreach (var key in moved)
            {
                versions[key] = (await cluster.Clients[0].GetAsync(key)).Version;
                int indexBeforePut = newOwner.AppliedIndex;
                await cluster.Clients[0].PutsAsync(key, $"at the new owner, {round}", versions[key]);
                newOwner.CheckExecutedPut(key, indexBeforePut); // The put must have gone through the new owner's log.
            }

            if (cutOffLeader is not null)
            {
                // This long value makes the rest of the old group compact their logs, so that the move survives only in a snapshot.
                var unmoved = ShardCluster.Keys.Except(moved).First();
                await cluster.Clients[0].PutsAsync(unmoved, new string('x', 500), (await cluster.Clients[0].GetAsync(unmoved)).Version);
                cluster.World.Announce("the old owner's former leader returns after a move, and the rest of its group restarts");
                oldOwner.Reconnect(cutOffLeader);
                await cluster.PassAsync(500.Milliseconds()); // Time to receive the snapshot.
                await oldOwner.ElectAsync(cutOffLeader); // Restarts the other servers with a delay, so that this one usually wins.
            }

            // (3) The cluster's history fails the trial if the old owner returns a stale value, or accepts a put.
            cluster.Patience = null;
            var random = cluster.RandomFor(round);
            cluster.World.Announce("clients that have missed a move, and can't reach the store, get and put the moved keys");
            List<Task> pending = [.. cluster.Clients.Skip(1).Select(client => UseKeyAsync(client, moved[random.Next(moved.Length)]))];
            await cluster.PassAsync(Limits.NoAnswer);
            cluster.World.Announce("clients that have missed a move reach the store again");
            cluster.EndFaults();
            await cluster.FinishAsync("clients with an old configuration", pending);
            cluster.PatienceRule = Rules.Operation;
            cluster.World.Announce("the old owner leaves, so that its other shards move, too");
            await cluster.LeaveAsync(controller, oldOwner);
            (oldOwner, newOwner) = (newOwner, oldOwner); // (4) One group owns all shards again.

            Task UseKeyAsync(Client client, string key) => client.Id % 2 == 0
                ? client.PutAsync(key, $"by {client}, {round}", versions[key]) // This version is outdated, except in the old owner's copy.
                : client.GetAsync(key);
        }

        cluster.World.Announce("a shard moves away, and its move back stalls; clients that have missed a move use its key");
        // A frozen shard that is not yet deleted must refuse gets, too. The sleeper is paused during a put, so that it misses the moves.
        await FrozenCopy.AskAsync(cluster, controller, oldOwner, newOwner, sleeper: cluster.Clients[2]);
        await cluster.ConcludeAsync();
    }

    /// <summary>A put whose reply is lost is neither repeated nor refused, even if its shard moves before the clerk retries.</summary>
    /// <remarks>Usual bugs: the clerk forgets its unanswered request when it switches groups; versions don't move with the shard.</remarks>
    [Scenario(Part = "A")]
    public async Task A_put_whose_shard_moves_is_executed_once(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(groups: 2, clients: 2);
        Move[] moves = [Move.Prompt, Move.Stalled, Move.Prompt, Move.Stalled, Move.Prompt, Move.Stalled];
        foreach (var (round, move) in moves.Index())
        {
            var random = cluster.RandomFor(round);
            var key = ShardCluster.Keys[random.Next(ShardCluster.Keys.Count)];
            var client = cluster.Clients[0];
            var beforePut = await client.GetAsync(key);
            var owner = (await controller.QueryAsync()).Owners[Shards.Of(key)];
            using var phase = cluster.World.Announce(move == Move.Prompt
                ? "the owner's replies to a put are lost, and the key's shard moves to another group"
                : "the owner's replies to a put are lost; they get through again while the shard's move stalls");
            foreach (var server in cluster.Groups[owner - 1].Servers)
                cluster.Network.Cut(server.Node, client.Node);
            cluster.Patience = null;
            var put = client.PutAsync(key, $"round {round}", beforePut.Version);
            await cluster.PassAsync(random.Between(0.Milliseconds(), 50.Milliseconds())); // The put may or may not be executed by then.
            var newOwner = cluster.Groups[2 - owner]; // The other group: for owner 1, index 1 (group 2); for owner 2, index 0 (group 1).
            if (move == Move.Prompt)
                await cluster.MoveAsync(controller, Shards.Of(key), newOwner);
            else
            {
                // Stall the move after the freeze. The client then reaches the old owner again, while no group serves the shard.
                CutControllerOffFrom(newOwner);
                var change = controller.MoveAsync(Shards.Of(key), newOwner);
                await cluster.PassAsync(500.Milliseconds());
                cluster.Network.Heal(); // This restores all links, so the controller's must be cut again.
                CutControllerOffFrom(newOwner);
                await cluster.PassAsync(1.Seconds()); // The clerk retries, and the old owner refuses.
                cluster.Network.Heal();
                await cluster.ChangedAsync($"{controller}", change);
            }

            cluster.EndFaults();
            await cluster.FinishAsync("one client", put);
            Rules.Maybe.Check(
                await put is PutResult.Ok or PutResult.Maybe,
                $"a put with the right version returned {await put}, but no other client puts this key: {cluster.History.LastAnswer(client)}");
            cluster.PatienceRule = Rules.Operation;
            var afterPut = await cluster.Clients[1].GetAsync(key);
            Rules.OneCopy.WithHints("done-twice").Check(
                afterPut == new GetReply(GetStatus.Ok, $"round {round}", beforePut.Version + 1),
                $"a client put \"{key}\" once, with version {beforePut.Version}, but now there is {afterPut}");
        }

        await cluster.ConcludeAsync();

        void CutControllerOffFrom(Group group)
        {
            foreach (var server in group.Servers)
                cluster.Network.Cut(controller.Node, server.Node);
        }
    }

    /// <summary>While a change waits for a group that is down, clients can use the shards that don't move without any delay.</summary>
    /// <remarks>6.5840: TestProgressShutdown5A, TestProgressJoin5A. Usual bugs: a group serves no requests while it hands over a shard; the
    /// controller freezes more than the shards that move; a clerk that needs the configuration waits for the end of the change.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.8.0")]
    public async Task Shards_that_stay_are_served_all_the_time(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(groups: 2, clients: 5);
        var workingClients = cluster.Clients.Take(3).ToList();
        for (var round = 0; round < 2; round++)
        {
            var joining = cluster.AddGroup();
            var current = await controller.QueryAsync();
            var next = current.With(joining.Contract); // The configuration that the join will produce.
            // Warm up: each clerk finds all leaders under a longer time limit, before the strict limit applies.
            cluster.PatienceRule = Rules.FirstOperation;
            foreach (var client in workingClients)
            {
                foreach (var key in ShardCluster.Keys)
                    await client.GetAsync(key);
            }

            joining.CrashAll();
            var change = controller.JoinAsync(joining);
            cluster.PatienceRule = Rules.UndisturbedOperation;
            var load = new KvWorkload(cluster)
            {
                Keys = [.. ShardCluster.Keys.Where(key => current.Owners[Shards.Of(key)] == next.Owners[Shards.Of(key)])],
                PauseMax = 40.Milliseconds(),
            };
            load.Start(workingClients);
            await cluster.PassAsync(2.Seconds()); // Outlasts the strict limit, so an operation that waits for the change fails.
            // This clerk must first read the configuration and find the leader, so the same rule applies with a longer limit.
            var newcomer = cluster.Clients[workingClients.Count + round];
            await cluster.WithinAsync(
                Rules.UndisturbedOperation.Plus(Rules.FirstOperation.Limit - Rules.UndisturbedOperation.Limit), // FirstOperation's limit.
                "a new clerk's get of a shard that doesn't move",
                $"{newcomer}, while the change waits for {joining}",
                newcomer.LookAsync(load.Keys[0])); // A get that bypasses PatienceRule and the checks of the history.
            controller.CheckUnfinished(change, $"{joining} has joined, but its servers are down, so it can't serve its shards");
            joining.RestartAll();
            await cluster.ChangedAsync($"{controller}", change);
            await load.StopAsync();
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>Shards keep their data when leaders crash at any step of a move, and when all servers restart from snapshots.</summary>
    /// <remarks>6.5840: TestShutdown5A. Usual bugs: the snapshot lacks the configuration numbers of the orders, if only for shards that
    /// have moved away; a server replies before its group has committed the command.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.20.0")]
    public async Task Shards_survive_the_crashes_of_their_groups(ShardCluster cluster)
    {
        cluster.LogLimit = 500; // Servers take a snapshot every few commands.
        var controller = await cluster.StartAsync(groups: 2, clients: 3);
        cluster.Patience = null;
        // The first eight keys are in shards 0 to 3, which are the shards that move.
        var load = new KvWorkload(cluster) { Keys = [.. ShardCluster.Keys.Take(8)] };
        load.Start(cluster.Clients);
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            int shard = random.Next(4);
            int owner = (await controller.QueryAsync()).Owners[shard]; // Group 1 or 2, at index 0 or 1, so Groups[2 - owner] is the other.
            var isNewOwnerDown = round % 2 == 0;
            using var phase = cluster.World.Announce(isNewOwnerDown
                ? "a shard moves to a group that is down at first; clients work, and other servers may crash"
                : "a shard moves while clients work; leaders or a whole group may crash at any step");
            // Plan a crash of each leader before or after its nth action from now. With null, any kind counts, such as a send or a save.
            foreach (var group in cluster.Groups)
                group.Leader?.CrashAt(null, random.Next(1, 60), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            // While the new owner is down, the shard stays frozen, and must survive a change of the old owner's leader.
            if (isNewOwnerDown)
                cluster.Groups[2 - owner].CrashAll();
            var change = controller.MoveAsync(shard, cluster.Groups[2 - owner]);
            await cluster.PassAsync(random.Between(20.Milliseconds(), 1000.Milliseconds()));
            if (random.Next(3) == 0)
                cluster.Groups[random.Next(2)].CrashAll();
            cluster.EndFaults();
            await cluster.FinishAsync($"{controller}", change);
        }

        await cluster.FinishAsync("all clients", load.StopAsync());
        await OrdersAfterRestart.RunAsync(cluster, controller);
        await cluster.ConcludeAsync();
    }

    /// <summary>Operations and moves have no long delays while one server of each group, usually the leader, is cut off.</summary>
    /// <remarks>DSLabs: 'Progress with majorities in each group', 'Repeated partitioning of each group', 'Repeated shard movement'. Usual
    /// bugs: a clerk or controller waits the default ten seconds for a silent server; a cut-off leader still answers gets.</remarks>
    [Scenario(Part = "A")]
    public async Task Clients_get_answers_without_a_minority_of_each_group(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(groups: 3, clients: 5);
        var watch = new OperationWatch(cluster, Rules.Rerouted); // Times each operation until it is disposed.
        // With only a few keys, each is overwritten often, so a stale read is soon noticed.
        var load = new KvWorkload(cluster) { Keys = [.. ShardCluster.Keys.Where((_, i) => i % 4 == 0)] };
        load.Start(cluster.Clients);
        for (var round = 0; round < 4; round++)
        {
            var random = cluster.RandomFor(round);
            cluster.Network.Heal();
            foreach (var group in cluster.Groups)
            {
                var victim = group.Leader is { } leader && random.Next(4) > 0 ? leader : group.Draw(random, 1)[0];
                if (random.Next(2) == 0)
                    group.Isolate(victim); // No node reaches the victim.
                else
                    group.ConnectOnly(group.Except(victim)); // Clients still reach the victim, but it can't commit anything.
            }

            var change = controller.MoveAsync(random.Next(Shards.Count), cluster.Groups[random.Next(3)]);
            watch.AllowFor(change);
            await cluster.ChangedAsync($"{controller}", change, Rules.SlowChange);
            // The first round outlasts the time limit, to expose clerks that wait too long for a silent server.
            var time = round == 0 ? Rules.Rerouted.Limit + 500.Milliseconds() : random.Between(500.Milliseconds(), 2000.Milliseconds());
            await cluster.PassAsync(time);
        }

        watch.Dispose();
        await cluster.ConcludeAsync(load.StopAsync());
    }

    /// <summary>A move sends little more than the data themselves, and the old owner soon removes them from its disks.</summary>
    /// <remarks>6.5840: TestDeleteBasic5A. Usual bugs: the old owner keeps shards that have moved; the controller asks for the same data
    /// several times; all shards move.</remarks>
    [Scenario(Part = "A")]
    public async Task A_move_sends_little_more_than_its_data(ShardCluster cluster)
    {
        // The budgets in Rules assume these sizes: this log limit, and a move of 6 of the 12 shards, with two 1,000-byte values each.
        cluster.LogLimit = 4000;
        var controller = await cluster.StartAsync(groups: 1, clients: 1);
        var client = cluster.Clients[0];
        await PutLongValuesAsync(1);
        var joining = cluster.AddGroup();
        await joining.LeaderAsync();
        cluster.World.Announce("a second group joins, and takes over six shards with values of 1,000 bytes");
        var (callsBefore, bytesBefore, start) = (cluster.Network.Calls, cluster.Network.Bytes, cluster.World.Now);
        await cluster.JoinAsync(controller, joining);
        var moveTime = cluster.World.Now - start;
        Rules.CallsOfMoveIn(moveTime).Check(cluster.World, cluster.Network.Calls - callsBefore, "requests to move 6 shards");
        Rules.BytesOfMove.Check(cluster.World, cluster.Network.Bytes - bytesBefore, "bytes sent to move 12 values of 1,000 bytes");

        cluster.World.Announce("after a move, a client puts all keys twice, and the test measures the disks");
        // Grow the logs until each server has taken a snapshot without the moved keys. Gets wouldn't do, as they may bypass the log.
        await PutLongValuesAsync(2);
        await PutLongValuesAsync(3);
        await cluster.PassAsync(Rules.DiskSeconds.Seconds());
        cluster.CheckDisks(); // Applies Rules.DiskAfterMove to each server.

        cluster.World.Announce("a client gets a key whose shard moves to a group that is down for two seconds");
        joining.CrashAll();
        var change = controller.MoveAsync(0, joining);
        await cluster.PassAsync(100.Milliseconds()); // Time for the old owner to freeze the shard.
        cluster.Patience = null;
        callsBefore = cluster.Network.Calls;
        var get = client.GetAsync(ShardCluster.Keys[0]);
        await cluster.PassAsync(Limits.NoAnswer);
        long callsWhileWaiting = cluster.Network.Calls - callsBefore;
        Rules.CallsOfWaiting.Check(cluster.World, callsWhileWaiting, "requests while a client waits for a moving shard");
        joining.RestartAll();
        await cluster.ChangedAsync($"{controller}", change);
        await cluster.FinishAsync($"{client}", get);

        await cluster.ConcludeAsync();

        async Task PutLongValuesAsync(int version)
        {
            foreach (var key in ShardCluster.Keys)
                await client.PutsAsync(key, new string('x', 1000), version);
        }
    }

    /// <summary>Operations stay linearizable while eight groups join, and all but the last leave again and are shut down.</summary>
    /// <remarks>6.5840: TestManyJoinLeaveReliable5A, TestOneConcurrentClerkReliable5A, TestManyConcurrentClerkReliable5A.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.9.0")]
    public Task Clients_see_one_copy_while_eight_groups_join_and_leave(ShardCluster cluster) =>
        JoinThenLeaveAsync(cluster, groups: 8, Rules.SlowChange, (_, controller) =>
        {
            // Slow down the controller, so that client operations fit between any two of its orders.
            foreach (var server in cluster.Groups.SelectMany(group => group.Servers))
                cluster.Network.SetLatency(controller.Node, server.Node, 50.Milliseconds(), 50.Milliseconds());
        });

    /// <summary>Orders that are lost, duplicated or late don't undo newer puts while four groups join and leave.</summary>
    /// <remarks>Between the joins and the leaves, shards move away and back, and then all orders for these moves arrive again.
    /// 6.5840: TestManyJoinLeaveUnreliable5A, TestOneConcurrentClerkUnreliable5A, TestManyConcurrentClerkUnreliable5A. Usual bugs: a group
    /// obeys a repeated or outdated order; the snapshot lacks the configuration numbers of the orders.</remarks>
    [Scenario(Part = "A", LimitSeconds = 1200, ChangedIn = "1.9.0")]
    public Task Duplicated_and_late_orders_undo_nothing(ShardCluster cluster)
    {
        cluster.LogLimit = 500; // Servers take a snapshot every few commands.
        return JoinThenLeaveAsync(cluster, groups: 4, Rules.ChangeWithLateMessages, DegradeNetwork, MoveAwayAndBackAsync);

        Task MoveAwayAndBackAsync(Controller controller) => RepeatedOrders.MoveAwayAndBackAsync(cluster, controller);

        void DegradeNetwork(Random random, Controller controller) => cluster.Profile = random.Next(3) switch
        {
            0 => cluster.Unreliable,
            1 => cluster.Unreliable.WithLongReordering(),
            _ => cluster.Reliable.WithDuplicatesAndLateMessages(random.Next(100, 500)),
        };
    }

    private static void CheckGetDuringOutage(bool isAnswered, int shard, int owner, Group down)
    {
        Rules.OneOwner.Check(owner != down.Id || !isAnswered, $"a get of shard {shard} returned, but {down}, its owner, is down");
        Rules.Operation.Check(
            owner == down.Id || isAnswered,
            $"a get of shard {shard} has no answer after 2 s, but its owner is group {owner}, and only {down} is down");
    }

    /// <summary>Runs a whole scenario in which groups join one by one while clients work, and then all but the last leave.</summary>
    /// <remarks><paramref name="degradeNetwork"/> runs before each join and each leave.</remarks>
    private static async Task JoinThenLeaveAsync(
        ShardCluster cluster, int groups, TimeRule changeRule, Action<Random, Controller> degradeNetwork,
        Func<Controller, Task>? afterJoins = null)
    {
        var controller = await cluster.StartAsync(groups: 1, clients: 6);
        cluster.Patience = null;
        var load = new KvWorkload(cluster);
        load.Start(cluster.Clients.SkipLast(1)); // The last client stays idle, for afterJoins to use.
        using var phase = cluster.World.Announce("groups join, one after the other, while clients work and orders are delayed");
        while (cluster.Groups.Count < groups)
        {
            degradeNetwork(cluster.RandomFor(cluster.Groups.Count), controller);
            await cluster.JoinAsync(controller, cluster.AddGroup(), changeRule);
            await cluster.PassAsync(200.Milliseconds()); // Lets clients work in each configuration.
        }

        await (afterJoins?.Invoke(controller) ?? Task.CompletedTask);
        cluster.World.Announce("groups leave and are shut down, one after the other, while clients work and orders are delayed");
        foreach (var group in cluster.Groups.SkipLast(1))
        {
            degradeNetwork(cluster.RandomFor(groups + group.Id), controller);
            await cluster.LeaveAsync(controller, group, changeRule);
            group.CrashAll();
            await cluster.PassAsync(200.Milliseconds());
        }

        // On a bad network, few operations may have completed so far. Wait for enough to make the linearizability check meaningful.
        await cluster.PassUntilAsync(Limits.Faults, () => load.Done >= 50); // Running out of time is no failure.
        cluster.World.Announce("only the last group is up, because all others have left; clients get all keys");
        cluster.Profile = cluster.Reliable;
        await cluster.FinishAsync("all clients, while only the last group is up", load.StopAsync());
        await cluster.GetAllAsync();
        await cluster.ConcludeAsync();
    }
}
