using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Part A: shards move between groups, and clients notice only a pause.</summary>
/// <remarks>Every scenario also checks that the operations of all clients together are linearizable. At the end, it crashes each group's
/// leader; the next leaders must have everything that the clients were told.</remarks>
public sealed class MoveScenarios
{
    private enum KnownLeader { SeesTheMove, MissesTheMove }

    private enum Move { Prompt, Stalled }

    /// <summary>The first group that joins serves all shards, also after its leader has crashed. A clerk remembers who leads, so its puts
    /// with wrong versions are refused without a Maybe.</summary>
    /// <remarks>6.5840: TestInitQuery5A, TestStaticOneShardGroup5A. Usual bugs: the group's first shards exist only in the leader's
    /// memory; the clerk remembers the leader only after some results.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.8.0")]
    public async Task The_first_group_serves_all_shards(ShardCluster cluster)
    {
        var controller = cluster.AddController();
        cluster.Asked = [];
        cluster.AddClients(2);
        cluster.World.Announce("the first group joins, and clients put and get keys of all shards");
        await cluster.JoinAsync(controller, cluster.AddGroup());
        cluster.PatienceRule = Rules.FirstOperation;
        foreach (var key in ShardCluster.Keys)
            await cluster.Clients[0].PutsAsync(key, "first", 0);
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
        var controller = await cluster.StartAsync(1, Shards.Count);
        for (var round = 0; round < 2; round++)
        {
            var joining = cluster.AddGroup();
            await joining.LeaderAsync();
            using var story = cluster.World.Announce($"{joining} joins while clients work; then they get all keys");
            using (var watch = new OperationWatch(cluster, Rules.Operation))
            {
                var load = new KvWorkload(cluster) { PauseMax = 10.Milliseconds() };
                load.Start(cluster.Clients);
                var change = cluster.JoinAsync(controller, joining);
                watch.AllowFor(change);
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
            cluster.Patience = null;
            var gets = cluster.Clients.Select(client => client.GetAsync(ShardCluster.Keys[2 * client.Id])).ToList();
            await cluster.PassAsync(Limits.NoAnswer);
            for (var shard = 0; shard < Shards.Count; shard++)
            {
                cluster.World.NoteLate(gets[shard]);
                CheckAnswer(gets[shard].IsCompleted, shard, configuration.Owners[shard], group);
            }

            group.RestartAll();
            await cluster.FinishAsync("the clients of one group", gets);
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>A group that has left and was shut down can return with its old disks, and join again.</summary>
    /// <remarks>6.5840: TestJoinLeaveBasic5A. Usual bug: the group takes its old data for newer than the data that it gets.</remarks>
    [Scenario(Part = "A")]
    public async Task A_group_that_left_can_come_back(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(2, 3);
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

        await cluster.ConcludeAsync();
    }

    /// <summary>The old owner of a shard refuses clients that don't know the new configuration, because the new owner may have newer
    /// values.</summary>
    /// <remarks>Usual bugs: a group still reads a frozen or deleted shard; it refuses only puts; it reports a missing key; a server
    /// that gets a snapshot keeps the shards that the snapshot lacks.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.13.0")]
    public async Task The_old_owner_refuses_moved_shards(ShardCluster cluster)
    {
        // A snapshot every few commands.
        cluster.LogLimit = 500;
        var controller = await cluster.StartAsync(1, 5);
        var (old, next) = (cluster.Groups[0], cluster.AddGroup());
        foreach (var (round, leader) in Enum.GetValues<KnownLeader>().Index())
        {
            // All clients know now which group has the keys.
            foreach (var client in cluster.Clients)
                await client.GetAsync(ShardCluster.Keys[0]);
            foreach (var client in cluster.Clients.Skip(1))
                client.ReachOnly([], [cluster.Store]);
            var known = leader == KnownLeader.MissesTheMove ? await old.LeaderAsync() : null;
            using var story = cluster.World.Announce(known is null
                ? "a group joins, and a client that knew the old owner gets and puts the keys that have moved"
                : "the old owner's leader is cut off while a group joins, and while a client gets and puts the moved keys");
            if (known is not null)
            {
                old.Isolate(known);
                cluster.PatienceRule = Rules.Rerouted;
            }

            var before = await controller.QueryAsync();
            await cluster.JoinAsync(controller, next, known is null ? Rules.Change : Rules.SlowChange);
            var after = await controller.QueryAsync();
            string[] moved = [.. ShardCluster.Keys.Where(key => before.Owners[Shards.Of(key)] != after.Owners[Shards.Of(key)])];
            var versions = new Dictionary<string, long>();
            foreach (var key in moved)
            {
                versions[key] = (await cluster.Clients[0].GetAsync(key)).Version;
                int index = next.AppliedIndex;
                await cluster.Clients[0].PutsAsync(key, $"at the new owner, {round}", versions[key]);
                next.CheckExecutedPut(key, index);
            }

            if (known is not null)
            {
                // After this long value, the others have only a snapshot of the move.
                var kept = ShardCluster.Keys.Except(moved).First();
                await cluster.Clients[0].PutsAsync(kept, new string('x', 500), (await cluster.Clients[0].GetAsync(kept)).Version);
                cluster.World.Announce("the old owner's former leader returns after a move, and the rest of its group restarts");
                old.Reconnect(known);
                await cluster.PassAsync(500.Milliseconds());
                await old.ElectAsync(known);
            }

            cluster.Patience = null;
            var random = cluster.RandomFor(round);
            cluster.World.Announce("clients that have missed a move, and can't reach the store, get and put the moved keys");
            List<Task> underWay = [.. cluster.Clients.Skip(1).Select(client => AskAsync(client, moved[random.Next(moved.Length)]))];
            await cluster.PassAsync(Limits.NoAnswer);
            cluster.World.Announce("clients that have missed a move reach the store again");
            cluster.EndFaults();
            await cluster.FinishAsync("clients with an old configuration", underWay);
            cluster.PatienceRule = Rules.Operation;
            cluster.World.Announce("the old owner leaves, so that its other shards move, too");
            await cluster.LeaveAsync(controller, old);
            (old, next) = (next, old);

            Task AskAsync(Client client, string key) => client.Id % 2 == 0
                ? client.PutAsync(key, $"by {client}, {round}", versions[key])
                : client.GetAsync(key);
        }

        cluster.World.Announce("a shard moves away, and its move back stalls; clients that have missed a move use its key");
        await FrozenCopy.AskAsync(cluster, controller, old, next, sleeper: cluster.Clients[2]);
        await cluster.ConcludeAsync();
    }

    /// <summary>If the answer to a put is lost and the shard moves before the clerk asks again, the put is neither repeated nor
    /// refused.</summary>
    /// <remarks>Usual bugs: the clerk treats its request as the first one when it changes groups; the versions don't move with the
    /// shard.</remarks>
    [Scenario(Part = "A")]
    public async Task A_put_whose_shard_moves_is_executed_once(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(2, 2);
        Move[] moves = [Move.Prompt, Move.Stalled, Move.Prompt, Move.Stalled, Move.Prompt, Move.Stalled];
        foreach (var (round, move) in moves.Index())
        {
            var random = cluster.RandomFor(round);
            var key = ShardCluster.Keys[random.Next(ShardCluster.Keys.Count)];
            var client = cluster.Clients[0];
            var found = await client.GetAsync(key);
            var owner = (await controller.QueryAsync()).Owners[Shards.Of(key)];
            using var story = cluster.World.Announce(move == Move.Prompt
                ? "the owner's replies to a put are lost, and the key's shard moves to another group"
                : "the owner's replies to a put are lost; they get through again while the shard's move stalls");
            foreach (var server in cluster.Groups[owner - 1].Servers)
                cluster.Network.Cut(server.Node, client.Node);
            cluster.Patience = null;
            var put = client.PutAsync(key, $"round {round}", found.Version);
            await cluster.PassAsync(random.Between(0.Milliseconds(), 50.Milliseconds()));
            var next = cluster.Groups[2 - owner];
            if (move == Move.Prompt)
                await cluster.MoveAsync(controller, Shards.Of(key), next);
            else
            {
                // The old owner has frozen the shard when the client reaches it again, but the new one doesn't have it yet.
                CutOff(next);
                var change = controller.MoveAsync(Shards.Of(key), next);
                await cluster.PassAsync(500.Milliseconds());
                cluster.Network.Heal();
                CutOff(next);
                await cluster.PassAsync(1.Seconds());
                cluster.Network.Heal();
                await cluster.ChangedAsync($"{controller}", change);
            }

            cluster.EndFaults();
            await cluster.FinishAsync("one client", put);
            Rules.Maybe.Check(
                await put is PutResult.Ok or PutResult.Maybe,
                $"a put with the right version returned {await put}, but no other client puts this key: {cluster.History.LastAnswer(client)}");
            cluster.PatienceRule = Rules.Operation;
            var now = await cluster.Clients[1].GetAsync(key);
            Rules.OneCopy.WithHints("done-twice").Check(
                now == new GetReply(GetStatus.Ok, $"round {round}", found.Version + 1),
                $"a client put \"{key}\" once, with version {found.Version}, but now there is {now}");
        }

        await cluster.ConcludeAsync();

        void CutOff(Group group)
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
        var controller = await cluster.StartAsync(2, 5);
        var regulars = cluster.Clients.Take(3).ToList();
        for (var round = 0; round < 2; round++)
        {
            var joining = cluster.AddGroup();
            var now = await controller.QueryAsync();
            var next = now.With(joining.Contract);
            // Each clerk finds the leaders first, for which it has more time.
            cluster.PatienceRule = Rules.FirstOperation;
            foreach (var client in regulars)
            {
                foreach (var key in ShardCluster.Keys)
                    await client.GetAsync(key);
            }

            joining.CrashAll();
            var change = controller.JoinAsync(joining);
            cluster.PatienceRule = Rules.UndisturbedOperation;
            var load = new KvWorkload(cluster)
            {
                Keys = [.. ShardCluster.Keys.Where(key => now.Owners[Shards.Of(key)] == next.Owners[Shards.Of(key)])],
                PauseMax = 40.Milliseconds(),
            };
            load.Start(regulars);
            await cluster.PassAsync(2.Seconds());
            // This clerk begins during the change, so it has to read the configuration, and to find the leader.
            var newcomer = cluster.Clients[regulars.Count + round];
            await cluster.WithinAsync(
                Rules.UndisturbedOperation.Plus(Rules.FirstOperation.Limit - Rules.UndisturbedOperation.Limit),
                "a new clerk's get of a shard that doesn't move",
                $"{newcomer}, while the change waits for {joining}",
                newcomer.LookAsync(load.Keys[0]));
            controller.CheckUnfinished(change, $"{joining} has joined, but its servers are down, so it can't serve its shards");
            joining.RestartAll();
            await cluster.ChangedAsync($"{controller}", change);
            await load.StopAsync();
        }

        await cluster.ConcludeAsync();
    }

    /// <summary>Shards keep their data when leaders crash at any step of a move, and when all servers restart from snapshots.</summary>
    /// <remarks>6.5840: TestShutdown5A. Usual bugs: the snapshot lacks the numbers of the orders; a server answers before its group has
    /// agreed.</remarks>
    [Scenario(Part = "A")]
    public async Task Shards_survive_the_crashes_of_their_groups(ShardCluster cluster)
    {
        cluster.LogLimit = 500;
        var controller = await cluster.StartAsync(2, 3);
        cluster.Patience = null;
        // All clients use the four shards that move.
        var load = new KvWorkload(cluster) { Keys = [.. ShardCluster.Keys.Take(8)] };
        load.Start(cluster.Clients);
        for (var round = 0; round < 8; round++)
        {
            var random = cluster.RandomFor(round);
            int shard = random.Next(4);
            int owner = (await controller.QueryAsync()).Owners[shard];
            var isNewOwnerDown = round % 2 == 0;
            using var story = cluster.World.Announce(isNewOwnerDown
                ? "a shard moves to a group that is down at first; clients work, and other servers may crash"
                : "a shard moves while clients work; leaders or a whole group may crash at any step");
            foreach (var group in cluster.Groups)
                group.Leader?.CrashAt(null, random.Next(1, 60), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            // While the new owner is down, the shard stays frozen, and the old owner gets another leader.
            if (isNewOwnerDown)
                cluster.Groups[2 - owner].CrashAll();
            var change = controller.MoveAsync(shard, cluster.Groups[2 - owner]);
            await cluster.PassAsync(random.Between(20.Milliseconds(), 1000.Milliseconds()));
            if (random.Next(3) == 0)
                cluster.Groups[random.Next(2)].CrashAll();
            cluster.EndFaults();
            await cluster.FinishAsync($"{controller}", change);
        }

        await cluster.ConcludeAsync(load.StopAsync());
    }

    /// <summary>Clients get answers and shards move without long delays while one server of each group, mostly the leader, is cut off
    /// from the others, or from all nodes.</summary>
    /// <remarks>DSLabs: 'Progress with majorities in each group', 'Repeated partitioning of each group', 'Repeated shard movement'. Usual
    /// bugs: a clerk or controller waits for a server that doesn't answer, for the ten seconds that a call takes by default; a leader that
    /// is cut off still answers gets.</remarks>
    [Scenario(Part = "A")]
    public async Task Clients_get_answers_without_a_minority_of_each_group(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(3, 5);
        var watch = new OperationWatch(cluster, Rules.Rerouted);
        // Each key soon has a newer value.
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
                    group.Isolate(victim);
                else
                    group.ConnectOnly(group.Except(victim)); // Clients still reach it, but it can't answer.
            }

            var change = controller.MoveAsync(random.Next(Shards.Count), cluster.Groups[random.Next(3)]);
            watch.AllowFor(change);
            await cluster.ChangedAsync($"{controller}", change, Rules.SlowChange);
            // The first round is longer than the limit, for clerks that wait too long for a server that doesn't answer.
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
        cluster.LogLimit = 4000;
        var controller = await cluster.StartAsync(1, 1);
        var client = cluster.Clients[0];
        await PutAllAsync(1);
        var joining = cluster.AddGroup();
        await joining.LeaderAsync();
        cluster.World.Announce("a second group joins, and takes over six shards with values of 1,000 bytes");
        var (calls, bytes, start) = (cluster.Network.Calls, cluster.Network.Bytes, cluster.World.Now);
        await cluster.JoinAsync(controller, joining);
        var time = cluster.World.Now - start;
        Rules.CallsOfMoveIn(time).Check(cluster.World, cluster.Network.Calls - calls, "requests to move 6 shards");
        Rules.BytesOfMove.Check(cluster.World, cluster.Network.Bytes - bytes, "bytes sent to move 12 values of 1,000 bytes");

        cluster.World.Announce("after a move, a client puts all keys twice, and the test measures the disks");
        // Each server takes a snapshot without the keys that have moved. Gets might not be in the log.
        await PutAllAsync(2);
        await PutAllAsync(3);
        await cluster.PassAsync(Rules.DiskSeconds.Seconds());
        cluster.CheckDisks();

        cluster.World.Announce("a client gets a key whose shard moves to a group that is down for two seconds");
        joining.CrashAll();
        var change = controller.MoveAsync(0, joining);
        await cluster.PassAsync(100.Milliseconds());
        cluster.Patience = null;
        calls = cluster.Network.Calls;
        var get = client.GetAsync(ShardCluster.Keys[0]);
        await cluster.PassAsync(Limits.NoAnswer);
        long waiting = cluster.Network.Calls - calls;
        Rules.CallsOfWaiting.Check(cluster.World, waiting, "requests while a client waits for a moving shard");
        joining.RestartAll();
        await cluster.ChangedAsync($"{controller}", change);
        await cluster.FinishAsync($"{client}", get);

        await cluster.ConcludeAsync();

        async Task PutAllAsync(int version)
        {
            foreach (var key in ShardCluster.Keys)
                await client.PutsAsync(key, new string('x', 1000), version);
        }
    }

    /// <summary>Clients see one copy of the data while eight groups join, and all but one leave again and are shut down.</summary>
    /// <remarks>6.5840: TestManyJoinLeaveReliable5A, TestOneConcurrentClerkReliable5A, TestManyConcurrentClerkReliable5A.</remarks>
    [Scenario(Part = "A", ChangedIn = "1.9.0")]
    public Task Clients_see_one_copy_while_eight_groups_join_and_leave(ShardCluster cluster) =>
        ComeAndGoAsync(cluster, groups: 8, Rules.SlowChange, (_, controller) =>
        {
            // Clients can do something between any two orders.
            foreach (var server in cluster.Groups.SelectMany(group => group.Servers))
                cluster.Network.SetLatency(controller.Node, server.Node, 50.Milliseconds(), 50.Milliseconds());
        });

    /// <summary>Orders that are lost, duplicated or late don't undo newer puts while four groups join and leave. Some shards move away and
    /// back, and then all orders for these moves arrive again.</summary>
    /// <remarks>6.5840: TestManyJoinLeaveUnreliable5A, TestOneConcurrentClerkUnreliable5A, TestManyConcurrentClerkUnreliable5A. Usual
    /// bugs: an order that arrives again, or after the next one, is obeyed; the snapshot lacks the numbers of the orders.</remarks>
    [Scenario(Part = "A", LimitSeconds = 1200, ChangedIn = "1.9.0")]
    public Task Duplicated_and_late_orders_undo_nothing(ShardCluster cluster)
    {
        // A snapshot every few commands.
        cluster.LogLimit = 500;
        return ComeAndGoAsync(cluster, groups: 4, Rules.ChangeWithLateMessages, Worsen, MoveAwayAndBackAsync);

        Task MoveAwayAndBackAsync(Controller controller) => RepeatedOrders.MoveAwayAndBackAsync(cluster, controller);

        void Worsen(Random random, Controller controller) => cluster.Profile = random.Next(3) switch
        {
            0 => cluster.Unreliable,
            1 => cluster.Unreliable.WithLongReordering(),
            _ => cluster.Reliable.WithDuplicatesAndLateMessages(random.Next(100, 500)),
        };
    }

    private static void CheckAnswer(bool isAnswered, int shard, int owner, Group down)
    {
        Rules.OneOwner.Check(owner != down.Id || !isAnswered, $"a get of shard {shard} returned, but {down}, its owner, is down");
        Rules.Operation.Check(
            owner == down.Id || isAnswered,
            $"a get of shard {shard} has no answer after 2 s, but its owner is group {owner}, and only {down} is down");
    }

    private static async Task ComeAndGoAsync(
        ShardCluster cluster, int groups, TimeRule rule, Action<Random, Controller> worsen, Func<Controller, Task>? between = null)
    {
        var controller = await cluster.StartAsync(1, 6);
        cluster.Patience = null;
        var load = new KvWorkload(cluster);
        load.Start(cluster.Clients.SkipLast(1));
        using var story = cluster.World.Announce("groups join, one after the other, while clients work and orders are delayed");
        while (cluster.Groups.Count < groups)
        {
            worsen(cluster.RandomFor(cluster.Groups.Count), controller);
            await cluster.JoinAsync(controller, cluster.AddGroup(), rule);
            await cluster.PassAsync(200.Milliseconds());
        }

        await (between?.Invoke(controller) ?? Task.CompletedTask);
        cluster.World.Announce("groups leave and are shut down, one after the other, while clients work and orders are delayed");
        foreach (var group in cluster.Groups.SkipLast(1))
        {
            worsen(cluster.RandomFor(groups + group.Id), controller);
            await cluster.LeaveAsync(controller, group, rule);
            group.CrashAll();
            await cluster.PassAsync(200.Milliseconds());
        }

        // On a bad network, it takes luck to get enough operations for the check of the history.
        await cluster.PassUntilAsync(Limits.Faults, () => load.Done >= 50);
        cluster.World.Announce("only the last group is up, because all others have left; clients get all keys");
        cluster.Profile = cluster.Reliable;
        await cluster.FinishAsync("all clients, while only the last group is up", load.StopAsync());
        await cluster.GetAllAsync();
        await cluster.ConcludeAsync();
    }
}
