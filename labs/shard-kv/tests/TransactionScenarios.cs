using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Part D: several keys are changed at one instant, wherever they live.</summary>
/// <remarks>Clients append numbers to lists, and read whole lists. So the lists show the order of everything that was done, and that order
/// must explain what each client was told (strict serializability).</remarks>
public sealed class TransactionScenarios
{
    /// <summary>One key of each shard would be many: conflicts are what the scenarios want.</summary>
    internal static readonly string[] Lists = [.. ShardCluster.Keys.Where((_, i) => i % 4 == 0).Select(key => $"list {key}")];

    private enum Fault { None, LostReplies, LateJoin }

    /// <summary>Without other clients several puts are done if all versions are right. If one is wrong, nothing changes. It doesn't matter
    /// whether the keys live in one group or in three, or whether an answer gets lost. At the end, a second client reads two keys
    /// during their transaction, and never sees only one of its puts.</summary>
    /// <remarks>DSLabs: 'Single group' and 'Multi-group, simple transactional workload'. Usual bugs: a key keeps its lock after a refusal;
    /// the puts before the refused one are done; a key without a new value gets an empty one; a repeated request finds the transaction's
    /// own lock, and gives up; a transaction fails because a shard is moving.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Several_puts_succeed_together_or_not_at_all(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(1, 2);
        var client = cluster.Clients[0];
        var held = Lists.ToDictionary(key => key, _ => new GetReply(GetStatus.NoKey, "", 0));
        Fault[] between = [Fault.LostReplies, Fault.None, Fault.LostReplies];
        Fault[] faults = [Fault.None, .. between, Fault.LateJoin, .. between, Fault.LateJoin, .. between];
        foreach (var (round, fault) in faults.Index())
        {
            using var story = cluster.World.Announce(fault switch
            {
                Fault.LateJoin => "a client makes a transaction while shards move to a group that starts late; then it gets the keys",
                Fault.LostReplies => "a client makes a transaction whose first replies are lost; then it gets the keys",
                _ => "a client makes a transaction without faults; then it gets the keys",
            });
            bool isMoving = fault == Fault.LateJoin;
            var change = isMoving ? cluster.RunAsync(() => JoinLateAsync(cluster, controller)) : Task.CompletedTask;
            if (isMoving)
                await cluster.PassAsync(100.Milliseconds());
            var random = cluster.RandomFor(round);
            var keys = Lists.Where(_ => random.Next(2) == 0).DefaultIfEmpty(Lists[0]).ToList();
            int wrong = !isMoving && random.Next(2) == 0 ? random.Next(keys.Count) : -1;
            List<Put> puts = [.. keys.Select((key, i) => new Put(
                key,
                random.Next(4) switch { 0 => null, 1 => "", _ => $"{round}" },
                held[key].Version + (i == wrong ? random.Next(1, 3) : 0)))];
            var coming = client.PutAllAsync(puts);
            if (fault == Fault.LostReplies)
                await LoseAnswersAsync(cluster, client);
            var limit = fault == Fault.None ? Rules.Operation : Rules.AfterFaults;
            await cluster.WithinAsync(limit, "PutAllAsync to return", $"{client}", coming);
            bool isDone = await coming;
            Rules.AllOrNothing.Check(
                isDone == (wrong < 0),
                $"{client} is the only client, and {(wrong < 0 ? "all versions are right" : $"the version of \"{keys[wrong]}\" is wrong")}, but {(isMoving ? "while a group joins, " : "")}PutAllAsync "
                + $"returned {isDone}");
            await change;
            foreach (var put in puts.Where(put => isDone && put.Value is not null))
                held[put.Key] = new GetReply(GetStatus.Ok, put.Value!, put.Version + 1);
            foreach (var key in Lists)
            {
                var found = await GetAsync(cluster, key, Rules.Operation);
                Rules.AllOrNothing.Check(found == held[key], $"\"{key}\" holds {found} instead of {held[key]}");
            }
        }

        await SlowTransaction.CheckAsync(cluster, new TransactionLog(cluster));
        await cluster.ConcludeAsync();
    }

    /// <summary>One of two groups is down. Transactions on the other group's keys go on; one that needs both waits or fails, but doesn't
    /// succeed until the group is up again. At the end, a client reads two keys during their slow transaction, and never sees only one of
    /// its puts.</summary>
    /// <remarks>DSLabs: 'No progress when groups can't communicate'. Usual bugs: every transaction asks all groups; a group that doesn't
    /// answer counts as consent.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.11.0")]
    public async Task Transactions_need_only_the_groups_of_their_keys(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(2, 2);
        var log = new TransactionLog(cluster);
        var owners = (await controller.QueryAsync()).Owners;
        foreach (var down in cluster.Groups)
        {
            bool IsDown(string key) => owners[Shards.Of(key)] == down.Id;
            string[] reachable = [.. Lists.Where(key => !IsDown(key))];
            foreach (var client in cluster.Clients)
                await log.TransactAsync(client, Lists, _ => true);
            // A clerk may still be releasing its locks.
            await cluster.PassAsync(Rules.Operation.Limit);
            using var story = cluster.World.Announce($"{down} is down; one transaction needs both groups, and ten need only the other one");
            down.CrashAll();
            string[] unused = [.. Enumerable.Range(0, 1000).Select(i => $"{down} {i}")];
            string[] both = [unused.First(IsDown), unused.First(key => !IsDown(key))];
            var common = cluster.Clients[1].PutAllAsync([.. both.Select(key => new Put(key, "both", 0))]);
            for (var i = 0; i < 10; i++)
            {
                bool isAloneDone = await log.TransactAsync(cluster.Clients[0], reachable, _ => true);
                Rules.AllOrNothing.Check(isAloneDone, $"a transaction on the other group's keys failed while {down} was down");
            }

            await cluster.PassAsync(Limits.NoAnswer);
            Rules.AllOrNothing.Check(
                !common.IsCompleted || !await common, $"a transaction on keys of {down} was done, but the group is down");
            cluster.World.Announce($"{down} restarts, after a transaction on both groups has begun; then a client gets its keys");
            down.RestartAll();
            await cluster.FinishAsync("a transaction on both groups", common);
            bool isDone = await common;
            foreach (var key in both)
            {
                var found = await GetAsync(cluster, key, Rules.AfterFaults);
                Rules.AllOrNothing.Check(
                    found.Status == (isDone ? GetStatus.Ok : GetStatus.NoKey),
                    $"PutAllAsync returned {isDone}, but \"{key}\" holds {found}");
            }
        }

        await SlowTransaction.CheckAsync(cluster, log);
        await cluster.ConcludeAsync();
    }

    /// <summary>The lists live in three groups. First, two clients often begin a transaction on the same two lists, and each appends to
    /// those that the other one only checks. Then five clients use all lists.</summary>
    /// <remarks>DSLabs: 'Isolation between MultiPuts and MultiGets', 'Repeated MultiPuts and MultiGets'. Usual bugs: a key is read between
    /// the two phases; only keys that change are locked, or only keys that exist; two transactions wait for each other forever; two of them
    /// check the same key, and the first one to end releases it.</remarks>
    [Scenario(Part = "D")]
    public async Task Transactions_of_many_clients_have_one_order(ShardCluster cluster)
    {
        var log = await StartAsync(cluster);
        cluster.World.Announce("two clients' transactions check the same list; one is slow, and a third client appends to that list");
        await CheckTogetherAsync(cluster, log);
        cluster.World.Announce("two clients begin transactions on the same two lists, while two others read them");
        SlowDown(cluster);
        var start = cluster.World.Now;
        // With 6 s, one known bug shows in only 52 of 60 trials, and the scenario is hardly faster.
        for (var round = 0; cluster.World.Now - start < 10.Seconds(); round++)
            await MeetAsync(cluster, log, round);
        cluster.World.Announce("five clients make transactions on shared lists, over slightly slow links");
        await WorkAsync(cluster, log, least: 15, _ => SlowDown(cluster));
    }

    /// <summary>A client reads two keys while the messages of their transaction are late. Then five clients use all lists while messages
    /// get lost, or come twice or late.</summary>
    /// <remarks>DSLabs: 'Repeated MultiPuts and MultiGets', unreliable. Usual bug: a late message of the first phase locks a key again,
    /// forever.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Transactions_have_one_order_on_an_unreliable_network(ShardCluster cluster)
    {
        var log = await StartAsync(cluster);
        await SlowTransaction.CheckAsync(cluster, log);
        cluster.World.Announce("five clients make transactions while messages are lost, or arrive twice or late");
        await WorkAsync(cluster, log, least: 5, random => cluster.Profile = random.Next(2) == 0
            ? cluster.Unreliable
            : cluster.Reliable.WithDuplicatesAndLateMessages(random.Next(50, 300)));
    }

    /// <summary>Clients crash in the middle of a transaction. It is done or not, as a whole, and the others can use its keys
    /// again.</summary>
    /// <remarks>Usual bugs: the keys stay locked, or only gets release them; the client that finds them decides by itself.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task A_client_that_crashes_leaves_no_half_transaction(ShardCluster cluster)
    {
        var log = await StartAsync(cluster);
        cluster.World.Announce("a client crashes early in a transaction, and a new client makes the same transaction");
        await LockedKeys.UseInTransactionAsync(cluster);
        cluster.World.Announce("the replies to a put are lost until another client has crashed in a transaction on that key");
        await LockedKeys.AskAgainAsync(cluster);
        cluster.World.Announce("a client crashes late in a transaction on two groups, and another client reads both keys");
        await AbandonedTransaction.ReadAsync(cluster, log);
        cluster.World.Announce("five clients make transactions, and crash at random steps");
        await WorkAsync(cluster, log, least: 15, random => CrashClients(cluster, random));
    }

    /// <summary>A client stops in the middle of a transaction. Shards move, and another client uses the keys. Then the first one goes on,
    /// and must learn what became of its transaction. Meanwhile, the other client may have locked the same keys.</summary>
    /// <remarks>Usual bugs: the client commits, although others have given it up; it releases the other client's locks; locks or decisions
    /// stay behind when their shard moves, or are missing in the snapshot; a put overlooks a lock; a lock contains a time, which another
    /// client compares with its own clock.</remarks>
    [Scenario(Part = "D")]
    public async Task A_paused_client_learns_the_decision(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(1, 2);
        var (serving, joining) = (cluster.Groups[0], cluster.AddGroup());
        cluster.Patience = null;
        SlowDown(cluster);
        var log = new TransactionLog(cluster);
        var (slow, other) = (cluster.Clients[0], cluster.Clients[1]);
        // Only its own clock tells a client how long it has waited.
        slow.Node.JumpClock(3600.Seconds());
        for (var round = 0; round < 12; round++)
        {
            var random = cluster.RandomFor(round);
            var called = cluster.World.Now;
            var reads = await log.ReadAsync(slow, Lists);
            var time = cluster.World.Now - called;
            using var story = cluster.World.Announce("a client pauses in a transaction; all shards move, and another client uses its keys");
            var transaction = log.TransactAsync(slow, reads, _ => true);
            // To lock the lists one after the other takes about as long as to read them.
            await cluster.PassAsync(random.Between(TimeSpan.Zero, time));
            slow.Node.Pause();
            await MoveAllAsync();
            var used = reads[random.Next(reads.Count)];
            await UseLockedAsync(cluster, other, log.AppendAsync(other, used));
            bool usesAllKeys = round % 4 == 0;
            if (usesAllKeys)
                await UseLockedAsync(cluster, other, log.TransactAsync(other, Lists, _ => true));
            await MoveAllAsync();
            cluster.World.Announce("a client that paused in a transaction resumes during another client's transaction");
            called = cluster.World.Now;
            var free = await log.ReadAsync(other, usesAllKeys ? Lists : [used.Key]);
            time = cluster.World.Now - called;
            var next = log.TransactAsync(other, free, _ => true);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, time));
            slow.Node.Resume();
            await FinishAmongLocksAsync(cluster, Rules.OldLocks, $"{slow} and {other}", transaction, next);
        }

        // The last group takes a snapshot every few commands.
        cluster.LogLimit = 500;
        joining = cluster.AddGroup();
        await MoveAllAsync();
        var last = log.TransactAsync(slow, await log.ReadAsync(slow, Lists), _ => true);
        cluster.World.Announce("a client pauses in a transaction; another one reads its keys, and tries 100 transactions");
        await cluster.PassAsync(30.Milliseconds());
        slow.Node.Pause();
        await UseLockedAsync(cluster, other, log.ReadAsync(other, Lists));
        string busy = NewKeyAtHome();
        for (var version = 0; version < 100; version++)
        {
            var put = other.PutAllAsync([new Put(busy, "", version)]);
            await UseLockedAsync(cluster, other, put);
            // Only the first one must succeed. A later one may meet the lock of the one before it, and then all others have wrong versions.
            Rules.AllOrNothing.Check(version > 0 || await put, $"no client has used \"{busy}\", but a transaction that creates it failed");
        }

        cluster.World.Announce("after 100 other attempts at a transaction, a group restarts, and a client resumes its paused transaction");
        serving.CrashAll();
        serving.RestartAll();
        slow.Node.Resume();
        await cluster.FinishAsync($"{slow}", last);
        await log.ReadAsync(other, Lists);
        log.Check();
        await cluster.ConcludeAsync();

        async Task MoveAllAsync()
        {
            await cluster.JoinAsync(controller, joining);
            await cluster.LeaveAsync(controller, serving);
            (serving, joining) = (joining, serving);
        }
    }

    /// <summary>A leader crashes right after it has told a decision, and all servers restart between a transaction's two puts. Then
    /// leaders of all groups crash just before or after anything that they do.</summary>
    /// <remarks>Usual bugs: locks or decisions are in the leader's memory alone, or are missing in the snapshot; the decision is told
    /// before the group has agreed.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Transactions_survive_crashes_of_leaders(ShardCluster cluster)
    {
        // A snapshot every few commands.
        cluster.LogLimit = 500;
        var log = await StartAsync(cluster);
        cluster.World.Announce("a leader is set to crash during a transaction, whose client pauses; another client reads the keys");
        await HomeFaults.CrashHomeAsync(cluster, log);
        cluster.World.Announce("a client crashes late in a transaction; all servers restart, and another client reads both keys");
        await AbandonedTransaction.RestartAndReadAsync(cluster, log);
        cluster.World.Announce("five clients make transactions while leaders crash at random steps");
        await WorkAsync(cluster, log, least: 10, random =>
        {
            foreach (var group in cluster.Groups)
            {
                group.RestartAll();
                if (random.Next(2) == 0)
                    group.Leader?.CrashAt(null, random.Next(1, 40), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            }
        });
    }

    /// <summary>Shards move all the time, also while their keys are locked, and some of the clients that have locked them crash.</summary>
    /// <remarks>DSLabs: 'Repeated MultiPuts and MultiGets; constant movement'. Usual bugs: locks or decisions stay behind when their shard
    /// moves; the second phase goes to the old owner; a frozen home still decides.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Transactions_have_one_order_while_shards_move(ShardCluster cluster)
    {
        var controller = cluster.AddController();
        var log = await StartAsync(cluster);
        cluster.World.Announce("a client pauses in a transaction, one of whose shards moves to a group that is down at first");
        await HomeFaults.FreezeHomeAsync(cluster, log, controller);
        cluster.World.Announce("a client crashes in a transaction; one key's move stalls while another client reads the other key");
        await HomeFaults.FreezeDecisionAsync(cluster, log, controller);
        cluster.World.Announce("a client crashes late in a transaction; both shards move, and another client reads both keys");
        await AbandonedTransaction.MoveAndReadAsync(cluster, log, controller);
        cluster.World.Announce("five clients make transactions, and crash at random steps, while shards keep moving");
        var (moves, isOver) = (Task.CompletedTask, false);
        await WorkAsync(
            cluster,
            log,
            least: 15,
            random =>
            {
                CrashClients(cluster, random);
                moves = moves.IsCompleted ? cluster.RunAsync(MoveAsync) : moves;
            },
            () =>
            {
                isOver = true;
                return moves;
            });

        async Task MoveAsync()
        {
            for (var i = 0; !isOver; i++)
            {
                var random = cluster.World.RandomFor("moves", i);
                await controller.MoveAsync(Shards.Of(Lists[random.Next(Lists.Length)]), cluster.Groups[random.Next(3)]);
                await cluster.PassAsync(random.Between(0.Milliseconds(), 100.Milliseconds()));
            }
        }
    }

    /// <summary>Lets a group join that starts only half a second later. Until then, no group serves its shards.</summary>
    private static async Task JoinLateAsync(ShardCluster cluster, Controller controller)
    {
        var joining = cluster.AddGroup();
        joining.CrashAll();
        var change = controller.JoinAsync(joining);
        await cluster.PassAsync(500.Milliseconds());
        joining.RestartAll();
        await cluster.ChangedAsync($"{controller}", change);
    }

    /// <summary>Loses all answers of servers to a client for a moment, so that it has to ask again.</summary>
    private static async Task LoseAnswersAsync(ShardCluster cluster, Client client)
    {
        foreach (var server in cluster.Groups.SelectMany(group => group.Servers))
            cluster.Network.Cut(server.Node, client.Node);
        await cluster.PassAsync(20.Milliseconds());
        cluster.Network.Heal();
    }

    /// <summary>Gets a key that no other client uses.</summary>
    private static async Task<GetReply> GetAsync(ShardCluster cluster, string key, TimeRule within)
    {
        var client = cluster.Clients[0];
        var coming = client.LookAsync(key);
        await cluster.WithinAsync(within, "an operation to return", $"{client} gets \"{key}\"", coming);
        return await coming;
    }

    /// <summary>Waits until a client has used keys that a silent client has locked.</summary>
    internal static Task UseLockedAsync(ShardCluster cluster, Client client, Task use) => cluster.WithinAsync(
        Rules.OldLocks, "access to keys that an unresponsive client has locked", $"{client}", use);

    /// <summary>Waits for the operations of clients that compete for keys, after the end of the faults.</summary>
    private static Task FinishAmongLocksAsync(ShardCluster cluster, TimeRule rule, string of, params IReadOnlyList<Task> underWay) =>
        cluster.WithinAsync(rule, "the pending transactions after all faults", of, Task.WhenAll(underWay));

    /// <summary>Returns an unused key in the shard of a transaction's home. Most clerks take the first key in this order.</summary>
    private static string NewKeyAtHome()
    {
        int home = Shards.Of(Lists.Order(StringComparer.Ordinal).First());
        return Enumerable.Range(0, 1000).Select(i => $"busy {i}").First(key => Shards.Of(key) == home);
    }

    /// <summary>Lets two clients check the same list. When one of them is done, a third client appends to it.</summary>
    private static async Task CheckTogetherAsync(ShardCluster cluster, TransactionLog log)
    {
        var (distant, near, writer) = (cluster.Clients[0], cluster.Clients[1], cluster.Clients[2]);
        // Most clerks lock the keys in this order. These two are in different groups.
        string[] keys = [.. Lists.Order(StringComparer.Ordinal).Take(2)];
        int second = (await cluster.AddController().QueryAsync()).Owners[Shards.Of(keys[1])];
        // Each clerk finds the leaders first.
        await log.ReadAsync(distant, keys);
        await log.ReadAsync(near, keys);
        var reads = await log.ReadAsync(writer, keys);
        foreach (var server in cluster.Groups[second - 1].Servers)
            cluster.Network.SetLatency(distant.Node, server.Node, 50.Milliseconds(), 50.Milliseconds());
        var slow = log.TransactAsync(distant, reads, key => key == keys[1]);
        await cluster.PassAsync(5.Milliseconds());
        await UseLockedAsync(cluster, near, log.TransactAsync(near, reads, _ => false));
        await UseLockedAsync(cluster, writer, log.TransactAsync(writer, reads, key => key == keys[0]));
        await UseLockedAsync(cluster, distant, slow);
        cluster.Network.Heal();
    }

    // Slow enough for transactions to meet each other.
    private static void SlowDown(ShardCluster cluster) =>
        cluster.Profile = cluster.Reliable with { RequestDelay = new(TimeSpan.Zero, 10.Milliseconds()) };

    private static void CrashClients(ShardCluster cluster, Random random)
    {
        foreach (var client in cluster.Clients)
            client.Restart();
        foreach (var client in cluster.Clients.Where(_ => random.Next(3) == 0))
            client.CrashAt(EffectKind.Send, random.Next(1, 20), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
    }

    /// <summary>Lets two clients use the same two lists at about the same time, while two others read them. In every other round, the lists
    /// don't exist yet.</summary>
    private static async Task MeetAsync(ShardCluster cluster, TransactionLog log, int round)
    {
        var random = cluster.World.RandomFor("meetings", round);
        string[] lists = [.. round % 2 == 0 ? Lists : Lists.Select(key => $"{key} of round {round}")];
        random.Shuffle(lists);
        lists = lists[..2];
        var appended = lists.Where(_ => random.Next(2) == 0).ToHashSet();
        var (distant, near) = (cluster.Clients[0], cluster.Clients[1]);
        if (!cluster.World.ShouldInclude(
            distant.Node.Address, () => $"{distant} and {near} use {string.Join(" and ", lists)} at the same time", isNeeded: false))
        {
            await cluster.PassAsync(100.Milliseconds());
            return;
        }

        // One client is far from some groups. So the other one can do a whole transaction between two of its steps.
        foreach (var group in cluster.Groups)
        {
            var way = random.Next(2) == 0 ? TimeSpan.Zero : 50.Milliseconds();
            foreach (var server in group.Servers)
                cluster.Network.SetLatency(distant.Node, server.Node, way, way);
        }

        var reads = await log.ReadAsync(near, lists);
        var first = log.TransactAsync(distant, reads, appended.Contains);
        await cluster.PassAsync(random.Between(0.Milliseconds(), 100.Milliseconds()));
        var both = Task.WhenAll(first, log.TransactAsync(near, reads, key => !appended.Contains(key)));
        var all = Task.WhenAll(both, LookAsync(cluster.Clients[2], lists), LookAsync(cluster.Clients[3], [lists[1], lists[0]]));
        await cluster.WithinAsync(Rules.OldLocks, "two transactions on the same keys to finish", $"{distant} and {near}", all);

        async Task LookAsync(Client client, string[] keys)
        {
            while (!both.IsCompleted)
                await log.ReadAsync(client, keys);
        }
    }

    private static async Task<TransactionLog> StartAsync(ShardCluster cluster)
    {
        await cluster.StartAsync(3, 5);
        cluster.Patience = null;
        return new TransactionLog(cluster);
    }

    private static async Task WorkAsync(
        ShardCluster cluster, TransactionLog log, int least, Action<Random> strike, Func<Task>? stop = null)
    {
        int before = log.Committed;
        var load = new TransactionWorkload(cluster, log) { Keys = Lists };
        load.Start(cluster.Clients);
        var start = cluster.World.Now;
        for (var round = 1; GoesOn(cluster.World.Now - start); round++)
        {
            var random = cluster.RandomFor(round);
            strike(random);
            await cluster.PassAsync(random.Between(100.Milliseconds(), 600.Milliseconds()));
        }

        using var story = cluster.World.Announce("all faults end, and five clients must complete their transactions", line: 0);
        cluster.EndFaults();
        await cluster.PassUntilAsync(Limits.SlowWork, () => log.Committed - before >= least);
        Rules.Transactions.Times(least / Rules.Transactions.Limit)
            .Check(cluster.World, log.Committed - before, "transactions while the clients worked");
        // The clients may wait for the locks of crashed ones, and for the last change.
        var limit = stop is null ? Rules.OldLocks : Rules.OldLocks.Plus(Rules.Change.Limit);
        await FinishAmongLocksAsync(cluster, limit, "all clients", load.StopAsync(), stop?.Invoke() ?? Task.CompletedTask);
        await cluster.ConcludeAsync();
        cluster.World.Announce("after the leader of each group has crashed, a client reads all lists twice", line: 0);
        // The second reads show half a transaction, whichever half is missing.
        foreach (var key in Lists.Concat(Lists))
            await log.ReadAsync(cluster.Clients[0], key);
        log.Check();

        bool GoesOn(TimeSpan time) => time < 3.Seconds() || (log.Committed - before < least && time < Limits.TransactionFaults);
    }
}
