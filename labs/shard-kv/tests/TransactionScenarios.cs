using Labs.KvRaftLab;

namespace Labs.ShardKvLab.Tests;

/// <summary>Tests of part D: a transaction changes several keys at one instant, even if different groups of servers hold them.</summary>
/// <remarks>
/// <para>The student's <i>clerk</i> (client library) locks the keys, has the decision recorded by the group of one key, the <i>home</i>,
/// and then releases the keys. Most scenarios stage a few races in this two-phase commit, and then run random transactions under faults.
/// A helper class that stages a race expects idle clients and no faults. It ends its own faults, but leaves moved shards in place.</para>
/// <para>To expose wrong results, a <see cref="TransactionLog"/> keeps a list of unique numbers in each key. Suppose that a transaction
/// appends 7 to the lists a and b. If a client finds 7 in a, and afterwards not in b, no order of the operations explains that, and
/// <c>log.Check</c> fails. That check also runs when the trial ends, so reads through the log need no assertion of their own.</para>
/// <para>"DSLabs" names that course's tests.</para>
/// </remarks>
public sealed class TransactionScenarios
{
    /// <summary>The keys of the six lists that clients share, which are few so that transactions often conflict.</summary>
    /// <remarks>Staged races assume, without checking, that the first two keys in ordinal order are in different groups.</remarks>
    internal static readonly string[] Lists = [.. ShardCluster.Keys.Where((_, i) => i % 4 == 0).Select(key => $"list {key}")];

    private enum Fault { None, LostReplies, LateJoin }

    /// <summary>A lone client's transaction executes all its puts if all versions are right, and none if a version is wrong.</summary>
    /// <remarks>This holds for keys in one group or in three, and if replies are lost. DSLabs: 'Single group' and 'Multi-group, simple
    /// transactional workload'. Usual bugs: a key keeps its lock after a refusal; the puts before the refused put are executed; a key
    /// without a new value gets an empty value; a repeated request finds the transaction's own lock, and gives up; a transaction fails
    /// because a shard is moving.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Several_puts_succeed_together_or_not_at_all(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(groups: 1, clients: 2);
        var client = cluster.Clients[0];
        var expected = Lists.ToDictionary(key => key, _ => new GetReply(GetStatus.NoKey, "", 0));
        Fault[] ordinaryRounds = [Fault.LostReplies, Fault.None, Fault.LostReplies];
        Fault[] faults = [Fault.None, .. ordinaryRounds, Fault.LateJoin, .. ordinaryRounds, Fault.LateJoin, .. ordinaryRounds];
        foreach (var (round, fault) in faults.Index())
        {
            // Announce names the phase in a failure's report, until the next Announce or, with "using", until the end of the block.
            using var phase = cluster.World.Announce(fault switch
            {
                Fault.LateJoin => "a client makes a transaction while shards move to a group that starts late; then it gets the keys",
                Fault.LostReplies => "a client makes a transaction whose first replies are lost; then it gets the keys",
                _ => "a client makes a transaction without faults; then it gets the keys",
            });
            bool isMoving = fault == Fault.LateJoin;
            var change = isMoving ? cluster.RunAsync(() => JoinLateAsync(cluster, controller)) : Task.CompletedTask;
            if (isMoving)
                await cluster.PassAsync(100.Milliseconds()); // Let the join make its shards unavailable. It stays stuck for 500 ms.
            var random = cluster.RandomFor(round);
            var keys = Lists.Where(_ => random.Next(2) == 0).DefaultIfEmpty(Lists[0]).ToList();
            // The index of the put that gets a wrong version, or -1 for none. A put whose value is null only checks the version.
            int wrongIndex = !isMoving && random.Next(2) == 0 ? random.Next(keys.Count) : -1;
            List<Put> puts = [.. keys.Select((key, i) => new Put(
                key,
                random.Next(4) switch { 0 => null, 1 => "", _ => $"{round}" },
                expected[key].Version + (i == wrongIndex ? random.Next(1, 3) : 0)))];
            var transaction = client.PutAllAsync(puts);
            if (fault == Fault.LostReplies)
                await DropRepliesAsync(cluster, client);
            var limit = fault == Fault.None ? Rules.Operation : Rules.AfterFaults;
            await cluster.WithinAsync(limit, "PutAllAsync to return", $"{client}", transaction);
            bool isCommitted = await transaction;
            Rules.AllOrNothing.Check(
                isCommitted == (wrongIndex < 0),
                $"{client} is the only client, and {(wrongIndex < 0 ? "all versions are right" : $"the version of \"{keys[wrongIndex]}\" is wrong")}, but {(isMoving ? "while a group joins, " : "")}PutAllAsync "
                + $"returned {isCommitted}");
            await change;
            foreach (var put in puts.Where(put => isCommitted && put.Value is not null))
                expected[put.Key] = new GetReply(GetStatus.Ok, put.Value!, put.Version + 1);
            foreach (var key in Lists)
            {
                var found = await GetAsync(cluster, key, Rules.Operation);
                Rules.AllOrNothing.Check(found == expected[key], $"\"{key}\" holds {found} instead of {expected[key]}");
            }
        }

        await SlowTransaction.CheckAsync(cluster, new TransactionLog(cluster)); // A concurrent reader must never see half a transaction.
        await cluster.ConcludeAsync(); // Crashes each leader, and checks that the keys which StartAsync has put are intact.
    }

    /// <summary>While one of two groups is down, transactions that need only the other group succeed.</summary>
    /// <remarks>A transaction on both groups may wait or fail, but must not commit. DSLabs: 'No progress when groups can't communicate'.
    /// Usual bugs: every transaction asks all groups; a group's silence counts as consent.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.11.0")]
    public async Task Transactions_need_only_the_groups_of_their_keys(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(groups: 2, clients: 2);
        var log = new TransactionLog(cluster);
        var owners = (await controller.QueryAsync()).Owners;
        foreach (var down in cluster.Groups)
        {
            bool IsDown(string key) => owners[Shards.Of(key)] == down.Id;
            string[] reachable = [.. Lists.Where(key => !IsDown(key))];
            foreach (var client in cluster.Clients)
                await log.TransactAsync(client, Lists, isAppended: _ => true);
            // A clerk may release its locks in the background, so let it finish before the group crashes.
            await cluster.PassAsync(Rules.Operation.Limit);
            using var phase = cluster.World.Announce($"{down} is down; one transaction needs both groups, and ten need only the other one");
            down.CrashAll();
            string[] unused = [.. Enumerable.Range(0, 1000).Select(i => $"{down} {i}")];
            string[] keyOfEachGroup = [unused.First(IsDown), unused.First(key => !IsDown(key))];
            var spanning = cluster.Clients[1].PutAllAsync([.. keyOfEachGroup.Select(key => new Put(key, "both", 0))]);
            for (var i = 0; i < 10; i++)
            {
                bool isLocalCommitted = await log.TransactAsync(cluster.Clients[0], reachable, _ => true);
                Rules.AllOrNothing.Check(isLocalCommitted, $"a transaction on the other group's keys failed while {down} was down");
            }

            await cluster.PassAsync(Limits.NoAnswer);
            Rules.AllOrNothing.Check(
                !spanning.IsCompleted || !await spanning, $"a transaction on keys of {down} was done, but the group is down");
            cluster.World.Announce($"{down} restarts, after a transaction on both groups has begun; then a client gets its keys");
            down.RestartAll();
            await cluster.FinishAsync("a transaction on both groups", spanning);
            bool isCommitted = await spanning;
            foreach (var key in keyOfEachGroup)
            {
                var found = await GetAsync(cluster, key, Rules.AfterFaults);
                Rules.AllOrNothing.Check(
                    found.Status == (isCommitted ? GetStatus.Ok : GetStatus.NoKey),
                    $"PutAllAsync returned {isCommitted}, but \"{key}\" holds {found}");
            }
        }

        await SlowTransaction.CheckAsync(cluster, log); // A concurrent reader must never see half a transaction.
        await cluster.ConcludeAsync();
    }

    /// <summary>Concurrent transactions on lists in three groups are strictly serializable.</summary>
    /// <remarks>DSLabs: 'Isolation between MultiPuts and MultiGets', 'Repeated MultiPuts and MultiGets'. Usual bugs: a key is read between
    /// the two phases; only keys that change are locked, or only keys that exist; two transactions deadlock; two transactions check the
    /// same key, and the first to end releases it for both.</remarks>
    [Scenario(Part = "D")]
    public async Task Transactions_of_many_clients_have_one_order(ShardCluster cluster)
    {
        var log = await StartAsync(cluster);
        cluster.World.Announce("two clients' transactions check the same list; one is slow, and a third client appends to that list");
        await OverlapChecksAsync(cluster, log);
        cluster.World.Announce("two clients begin transactions on the same two lists, while two others read them");
        SlowDown(cluster);
        var start = cluster.World.Now;
        // A shorter phase would save little time and miss bugs: with 6 s, one known bug shows in only 52 of 60 trials.
        for (var round = 0; cluster.World.Now - start < 10.Seconds(); round++)
            await RaceAsync(cluster, log, round);
        cluster.World.Announce("five clients make transactions on shared lists, over slightly slow links");
        await RunWorkloadAsync(cluster, log, minCommits: 15, _ => SlowDown(cluster));
    }

    /// <summary>Transactions stay strictly serializable while messages are lost, duplicated or late.</summary>
    /// <remarks>DSLabs: 'Repeated MultiPuts and MultiGets', unreliable. Usual bug: a late lock request locks a key again, and nobody ever
    /// releases it.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Transactions_have_one_order_on_an_unreliable_network(ShardCluster cluster)
    {
        var log = await StartAsync(cluster);
        await SlowTransaction.CheckAsync(cluster, log); // A concurrent reader must never see half a transaction.
        cluster.World.Announce("five clients make transactions while messages are lost, or arrive twice or late");
        await RunWorkloadAsync(cluster, log, minCommits: 5, random => cluster.Profile = random.Next(2) == 0
            ? cluster.Unreliable
            : cluster.Reliable.WithDuplicatesAndLateMessages(random.Next(50, 300)));
    }

    /// <summary>If a client crashes in a transaction, all or none of its puts take effect, and its keys become usable again.</summary>
    /// <remarks>Usual bugs: the keys stay locked, or only gets release them; a client that finds a lock decides without the home.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task A_client_that_crashes_leaves_no_half_transaction(ShardCluster cluster)
    {
        var log = await StartAsync(cluster);
        cluster.World.Announce("a client crashes early in a transaction, and a new client makes the same transaction");
        await LockedKeys.UseInTransactionAsync(cluster); // The new client must get past the leftover locks, and commit in time.
        cluster.World.Announce("the replies to a put are lost until another client has crashed in a transaction on that key");
        await LockedKeys.AskAgainAsync(cluster); // The put was executed, so its resend must not be reported as refused.
        cluster.World.Announce("a client crashes late in a transaction on two groups, and another client reads both keys");
        await AbandonedTransaction.ReadAsync(cluster, log); // The reader must see both puts or neither.
        cluster.World.Announce("five clients make transactions, and crash at random steps");
        await RunWorkloadAsync(cluster, log, minCommits: 15, random => CrashClients(cluster, random));
    }

    /// <summary>A client that resumes a paused transaction learns its outcome, even after moves and reuse of its keys.</summary>
    /// <remarks>
    /// <para>The first half repeats this race:</para>
    /// <list type="number">
    /// <item>The slow client pauses while it locks the lists. All shards move to the second group, and the locks must move too.</item>
    /// <item>The other client uses a list, and has to get the transaction decided if it finds that list locked.</item>
    /// <item>All shards move back, and the decision must move with them.</item>
    /// <item>The slow client resumes during a transaction of the other client. Both must return.</item>
    /// </list>
    /// <para>The second half checks that a decision outlasts many later transactions and a restart.</para>
    /// <para>Usual bugs: the client commits a transaction that others have aborted; it releases the other client's locks; locks or
    /// decisions stay behind when their shard moves, or are missing in the snapshot; a put overlooks a lock; a lock contains a time, which
    /// another client compares with its own clock.</para>
    /// </remarks>
    [Scenario(Part = "D")]
    public async Task A_paused_client_learns_the_decision(ShardCluster cluster)
    {
        var controller = await cluster.StartAsync(groups: 1, clients: 2);
        var (serving, joining) = (cluster.Groups[0], cluster.AddGroup());
        cluster.Patience = null; // Operations may wait for locks, so lift their usual time limit.
        SlowDown(cluster);
        var log = new TransactionLog(cluster);
        var (slow, other) = (cluster.Clients[0], cluster.Clients[1]);
        // With clocks an hour apart, a client can't tell a lock's age from another client's timestamp.
        slow.Node.JumpClock(3600.Seconds());
        for (var round = 0; round < 12; round++)
        {
            var random = cluster.RandomFor(round);
            var readStart = cluster.World.Now;
            var reads = await log.ReadAsync(slow, Lists);
            var readTime = cluster.World.Now - readStart;
            using var phase = cluster.World.Announce("a client pauses in a transaction; all shards move, and another client uses its keys");
            var transaction = log.TransactAsync(slow, reads, _ => true);
            // Locking the lists takes about as long as reading them did, so the pause falls at a random point of the locking phase.
            await cluster.PassAsync(random.Between(TimeSpan.Zero, readTime));
            slow.Node.Pause();
            await MoveAllToIdleGroupAsync();
            var reusedList = reads[random.Next(reads.Count)];
            await UseLockedAsync(cluster, other, log.AppendAsync(other, reusedList));
            bool usesAllKeys = round % 4 == 0; // In the other rounds, the remaining lists may stay locked.
            if (usesAllKeys)
                await UseLockedAsync(cluster, other, log.TransactAsync(other, Lists, _ => true));
            await MoveAllToIdleGroupAsync();
            cluster.World.Announce("a client that paused in a transaction resumes during another client's transaction");
            readStart = cluster.World.Now;
            var freshReads = await log.ReadAsync(other, usesAllKeys ? Lists : [reusedList.Key]);
            readTime = cluster.World.Now - readStart;
            var otherTransaction = log.TransactAsync(other, freshReads, _ => true);
            await cluster.PassAsync(random.Between(TimeSpan.Zero, readTime));
            slow.Node.Resume();
            await FinishAmongLocksAsync(cluster, Rules.OldLocks, $"{slow} and {other}", transaction, otherTransaction);
        }

        // The second half. All shards move to a new group, which takes a snapshot every few commands.
        cluster.LogLimit = 500;
        joining = cluster.AddGroup();
        await MoveAllToIdleGroupAsync();
        var lastTransaction = log.TransactAsync(slow, await log.ReadAsync(slow, Lists), _ => true);
        cluster.World.Announce("a client pauses in a transaction; another one reads its keys, and tries 100 transactions");
        await cluster.PassAsync(30.Milliseconds()); // Let the transaction get under way.
        slow.Node.Pause();
        await UseLockedAsync(cluster, other, log.ReadAsync(other, Lists));
        string busy = NewKeyAtHome(); // The 100 decisions on this key must not displace the paused transaction's decision.
        for (var version = 0; version < 100; version++)
        {
            var put = other.PutAllAsync([new Put(busy, "", version)]);
            await UseLockedAsync(cluster, other, put);
            // Only the first transaction must succeed. A later one may fail on its predecessor's lock, making all further versions wrong.
            Rules.AllOrNothing.Check(version > 0 || await put, $"no client has used \"{busy}\", but a transaction that creates it failed");
        }

        cluster.World.Announce("after 100 other attempts at a transaction, a group restarts, and a client resumes its paused transaction");
        serving.CrashAll();
        serving.RestartAll();
        slow.Node.Resume();
        await cluster.FinishAsync($"{slow}", lastTransaction);
        await log.ReadAsync(other, Lists);
        log.Check();
        await cluster.ConcludeAsync();

        async Task MoveAllToIdleGroupAsync()
        {
            await cluster.JoinAsync(controller, joining);
            await cluster.LeaveAsync(controller, serving);
            (serving, joining) = (joining, serving);
        }
    }

    /// <summary>Transactions stay atomic when leaders crash at any step, and when all servers restart from snapshots.</summary>
    /// <remarks>A leader crashes right after it has replied with a decision, then all servers restart between a transaction's two puts, and
    /// then leaders crash at random. Usual bugs: locks or decisions exist only in the leader's memory, or are missing in the snapshot; a
    /// leader reveals a decision before its group has committed it.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Transactions_survive_crashes_of_leaders(ShardCluster cluster)
    {
        cluster.LogLimit = 500; // Servers take a snapshot every few commands.
        var log = await StartAsync(cluster);
        cluster.World.Announce("a leader is set to crash during a transaction, whose client pauses; another client reads the keys");
        await HomeFaults.CrashHomeAsync(cluster, log); // The next leader of the home must report the same decision.
        cluster.World.Announce("a client crashes late in a transaction; all servers restart, and another client reads both keys");
        await AbandonedTransaction.RestartAndReadAsync(cluster, log); // The reader must see both puts or neither. Needs the LogLimit.
        cluster.World.Announce("five clients make transactions while leaders crash at random steps");
        await RunWorkloadAsync(cluster, log, minCommits: 10, random =>
        {
            foreach (var group in cluster.Groups)
            {
                group.RestartAll();
                // CrashAt plans a crash at the leader's nth action from now. With null, any kind counts, such as a send or a save.
                if (random.Next(2) == 0)
                    group.Leader?.CrashAt(null, random.Next(1, 40), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
            }
        });
    }

    /// <summary>Transactions stay strictly serializable while locked keys keep moving, and clients crash holding locks.</summary>
    /// <remarks>DSLabs: 'Repeated MultiPuts and MultiGets; constant movement'. Usual bugs: locks or decisions stay behind when their shard
    /// moves; the second phase goes to the old owner; a group still records decisions for a home that is moving away.</remarks>
    [Scenario(Part = "D", ChangedIn = "1.8.0")]
    public async Task Transactions_have_one_order_while_shards_move(ShardCluster cluster)
    {
        var controller = cluster.AddController(); // StartAsync doesn't return its own. Reordering the two would renumber the nodes.
        var log = await StartAsync(cluster);
        cluster.World.Announce("a client pauses in a transaction, one of whose shards moves to a group that is down at first");
        await HomeFaults.FreezeHomeAsync(cluster, log, controller); // The home's old owner must not decide once the move has begun.
        cluster.World.Announce("a client crashes in a transaction; one key's move stalls while another client reads the other key");
        await HomeFaults.FreezeDecisionAsync(cluster, log, controller); // The reader must learn a decision that is being moved.
        cluster.World.Announce("a client crashes late in a transaction; both shards move, and another client reads both keys");
        await AbandonedTransaction.MoveAndReadAsync(cluster, log, controller); // The reader must see both puts or neither.
        cluster.World.Announce("five clients make transactions, and crash at random steps, while shards keep moving");
        var (moves, shouldStopMoving) = (Task.CompletedTask, false);
        await RunWorkloadAsync(
            cluster, log, minCommits: 15,
            injectFaults: random =>
            {
                CrashClients(cluster, random);
                moves = moves.IsCompleted ? cluster.RunAsync(KeepMovingAsync) : moves; // Starts the moves in the first round of faults.
            },
            stopMoves: () =>
            {
                shouldStopMoving = true;
                return moves;
            });

        async Task KeepMovingAsync()
        {
            for (var i = 0; !shouldStopMoving; i++)
            {
                var random = cluster.World.RandomFor("moves", i);
                await controller.MoveAsync(Shards.Of(Lists[random.Next(Lists.Length)]), cluster.Groups[random.Next(3)]);
                await cluster.PassAsync(random.Between(0.Milliseconds(), 100.Milliseconds()));
            }
        }
    }

    /// <summary>Joins a group that is down for the first half second, during which no group serves the shards that move to it.</summary>
    private static async Task JoinLateAsync(ShardCluster cluster, Controller controller)
    {
        var joining = cluster.AddGroup();
        joining.CrashAll();
        var change = controller.JoinAsync(joining);
        await cluster.PassAsync(500.Milliseconds());
        joining.RestartAll();
        await cluster.ChangedAsync($"{controller}", change);
    }

    /// <summary>Drops all replies from servers to a client for a moment, so that its clerk has to resend its request.</summary>
    private static async Task DropRepliesAsync(ShardCluster cluster, Client client)
    {
        foreach (var server in cluster.Groups.SelectMany(group => group.Servers))
            cluster.Network.Cut(server.Node, client.Node);
        await cluster.PassAsync(20.Milliseconds());
        cluster.Network.Heal();
    }

    /// <summary>Gets a key with client 0 within a rule's time limit, and leaves checking the result to the caller.</summary>
    private static async Task<GetReply> GetAsync(ShardCluster cluster, string key, TimeRule rule)
    {
        var client = cluster.Clients[0];
        var get = client.LookAsync(key); // Unlike client.GetAsync, it bypasses the cluster's history, which knows no transactions.
        await cluster.WithinAsync(rule, "an operation to return", $"{client} gets \"{key}\"", get);
        return await get;
    }

    /// <summary>Waits for an operation on keys that a crashed or paused client may have locked, and fails if it is late.</summary>
    internal static Task UseLockedAsync(ShardCluster cluster, Client client, Task use) => cluster.WithinAsync(
        Rules.OldLocks, "access to keys that an unresponsive client has locked", $"{client}", use);

    /// <summary>Waits for the operations of clients that compete for keys, after the end of the faults.</summary>
    private static Task FinishAmongLocksAsync(ShardCluster cluster, TimeRule rule, string of, params IReadOnlyList<Task> pending) =>
        cluster.WithinAsync(rule, "the pending transactions after all faults", of, Task.WhenAll(pending));

    /// <summary>Returns an unused key in the shard of the smallest list key, which most clerks choose as a transaction's home.</summary>
    private static string NewKeyAtHome()
    {
        int home = Shards.Of(Lists.Order(StringComparer.Ordinal).First());
        return Enumerable.Range(0, 1000).Select(i => $"busy {i}").First(key => Shards.Of(key) == home);
    }

    /// <summary>Checks that a transaction that only checks a list can't release another transaction's lock on that list.</summary>
    /// <remarks>The distant client checks the first list, and is slow to append to the second. Meanwhile, the near client checks both, and
    /// then the writer appends to the first and checks the second. If both appends commit, that is write skew.</remarks>
    private static async Task OverlapChecksAsync(ShardCluster cluster, TransactionLog log)
    {
        var (distant, near, writer) = (cluster.Clients[0], cluster.Clients[1], cluster.Clients[2]);
        // Most clerks lock keys in sorted order, so the distant client begins by locking the list that it only checks.
        string[] keys = [.. Lists.Order(StringComparer.Ordinal).Take(2)];
        int secondOwner = (await cluster.AddController().QueryAsync()).Owners[Shards.Of(keys[1])];
        await log.ReadAsync(distant, keys); // These reads let each clerk find the leaders first.
        await log.ReadAsync(near, keys);
        var reads = await log.ReadAsync(writer, keys);
        foreach (var server in cluster.Groups[secondOwner - 1].Servers)
            cluster.Network.SetLatency(distant.Node, server.Node, 50.Milliseconds(), 50.Milliseconds());
        var slow = log.TransactAsync(distant, reads, isAppended: key => key == keys[1]); // It only checks the other list's version.
        await cluster.PassAsync(5.Milliseconds()); // Time for the first lock, but well below the 50 ms to the second group.
        await UseLockedAsync(cluster, near, log.TransactAsync(near, reads, isAppended: _ => false));
        await UseLockedAsync(cluster, writer, log.TransactAsync(writer, reads, isAppended: key => key == keys[0]));
        await UseLockedAsync(cluster, distant, slow);
        cluster.Network.Heal();
    }

    // Delays requests just enough for the transactions of different clients to overlap.
    private static void SlowDown(ShardCluster cluster) =>
        cluster.Profile = cluster.Reliable with { RequestDelay = new(TimeSpan.Zero, 10.Milliseconds()) };

    /// <summary>Restarts the crashed clients, and sets about a third of all clients to crash at a random one of their next sends.</summary>
    private static void CrashClients(ShardCluster cluster, Random random)
    {
        foreach (var client in cluster.Clients)
            client.Restart();
        foreach (var client in cluster.Clients.Where(_ => random.Next(3) == 0))
            client.CrashAt(EffectKind.Send, random.Next(1, 20), random.Next(2) == 0 ? Boundary.Before : Boundary.After);
    }

    /// <summary>Races two transactions on the same two lists, while two other clients read these lists in opposite orders.</summary>
    /// <remarks>Each transaction appends to the lists that the other only checks. In odd rounds, the lists don't exist yet.</remarks>
    private static async Task RaceAsync(ShardCluster cluster, TransactionLog log, int round)
    {
        var random = cluster.World.RandomFor("meetings", round);
        string[] lists = [.. round % 2 == 0 ? Lists : Lists.Select(key => $"{key} of round {round}")];
        random.Shuffle(lists);
        lists = lists[..2];
        var appended = lists.Where(_ => random.Next(2) == 0).ToHashSet();
        var (distant, near) = (cluster.Clients[0], cluster.Clients[1]);
        // ShouldInclude is false only in reruns that try to shorten a failed trial. Time must still pass, or the caller would loop forever.
        if (!cluster.World.ShouldInclude(
            distant.Node.Address, () => $"{distant} and {near} use {string.Join(" and ", lists)} at the same time", isNeeded: false))
        {
            await cluster.PassAsync(100.Milliseconds());
            return;
        }

        // The distant client has slow links to some groups, so a whole transaction of the near client fits between two of its steps.
        foreach (var group in cluster.Groups)
        {
            var latency = random.Next(2) == 0 ? TimeSpan.Zero : 50.Milliseconds();
            foreach (var server in group.Servers)
                cluster.Network.SetLatency(distant.Node, server.Node, latency, latency);
        }

        var reads = await log.ReadAsync(near, lists);
        var first = log.TransactAsync(distant, reads, appended.Contains);
        await cluster.PassAsync(random.Between(0.Milliseconds(), 100.Milliseconds()));
        var both = Task.WhenAll(first, log.TransactAsync(near, reads, key => !appended.Contains(key)));
        var all = Task.WhenAll(
            both, KeepReadingAsync(cluster.Clients[2], lists), KeepReadingAsync(cluster.Clients[3], [lists[1], lists[0]]));
        await cluster.WithinAsync(Rules.OldLocks, "two transactions on the same keys to finish", $"{distant} and {near}", all);

        async Task KeepReadingAsync(Client client, string[] keys)
        {
            while (!both.IsCompleted)
                await log.ReadAsync(client, keys);
        }
    }

    private static async Task<TransactionLog> StartAsync(ShardCluster cluster)
    {
        await cluster.StartAsync(groups: 3, clients: 5);
        cluster.Patience = null; // Operations may wait for locks, so lift their usual time limit.
        return new TransactionLog(cluster);
    }

    /// <summary>Ends a scenario with random transactions on all clients under faults, and checks progress and serializability.</summary>
    /// <param name="minCommits">The required commits. Use a multiple of 5, the limit of <see cref="Rules.Transactions"/>, because that rule
    /// is scaled by a whole number. The rule's sentence quotes each scenario's value.</param>
    /// <param name="injectFaults">Called at the start of each round of faults, every few hundred milliseconds.</param>
    /// <param name="stopMoves">Stops the caller's shard moves, and returns a task for the last move; null if no shards move.</param>
    private static async Task RunWorkloadAsync(
        ShardCluster cluster, TransactionLog log, int minCommits, Action<Random> injectFaults, Func<Task>? stopMoves = null)
    {
        int commitsBefore = log.Committed;
        var load = new TransactionWorkload(cluster, log) { Keys = Lists };
        load.Start(cluster.Clients);
        var start = cluster.World.Now;
        for (var round = 1; NeedsMoreFaults(cluster.World.Now - start); round++)
        {
            var random = cluster.RandomFor(round);
            injectFaults(random);
            await cluster.PassAsync(random.Between(100.Milliseconds(), 600.Milliseconds()));
        }

        // With line: 0, a failure's report points to the scenario instead of this shared method.
        using var phase = cluster.World.Announce("all faults end, and five clients must complete their transactions", line: 0);
        cluster.EndFaults(); // This also restarts the crashed nodes.
        await cluster.PassUntilAsync(Limits.SlowWork, () => log.Committed - commitsBefore >= minCommits); // Doesn't fail on timeout.
        Rules.Transactions.Times(minCommits / Rules.Transactions.Limit)
            .Check(cluster.World, log.Committed - commitsBefore, "transactions while the clients worked");
        // The clients may still have to wait for the locks of crashed clients, and for the last move.
        var limit = stopMoves is null ? Rules.OldLocks : Rules.OldLocks.Plus(Rules.Change.Limit);
        await FinishAmongLocksAsync(cluster, limit, "all clients", load.StopAsync(), stopMoves?.Invoke() ?? Task.CompletedTask);
        await cluster.ConcludeAsync();
        cluster.World.Announce("after the leader of each group has crashed, a client reads all lists twice", line: 0);
        // Half a transaction shows only if a changed list is read before an unchanged one. Two passes read each pair in both orders.
        foreach (var key in Lists.Concat(Lists))
            await log.ReadAsync(cluster.Clients[0], key);
        log.Check();

        bool NeedsMoreFaults(TimeSpan elapsed) =>
            elapsed < 3.Seconds() || (log.Committed - commitsBefore < minCommits && elapsed < Limits.TransactionFaults);
    }
}
