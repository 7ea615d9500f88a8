namespace Labs.EventualLab.Tests;

/// <summary>Part C: a client that moves between servers still sees its own puts, and never a state older than one it has seen.</summary>
/// <remarks>
/// <para>For example, a client puts x = 2 on server 0, and then gets x from server 1, which still has x = 1. The client's <i>session</i>
/// keeps track of what the client has seen, so server 1 can tell that it lacks a put. It must answer <c>Behind</c> until it has caught
/// up.</para>
/// <para>A scenario stages such moves, and mostly ignores the results. The cluster records every get and put, and <c>History.Check</c>
/// judges them all at the end. Refusing every request would be safe too, so that check also demands <c>least</c> successful gets of keys
/// that their session had already seen. Count only the gets that every correct submission must answer.</para>
/// <para>Mind the "s": <c>GetAsync</c> and <c>PutAsync</c> make one attempt, so use them where a server may be behind. <c>GetsAsync</c> and
/// <c>PutsAsync</c> retry until they succeed, and fail the trial after 5 s (30 s on a lossy network).</para>
/// </remarks>
public sealed class SessionScenarios
{
    // How the servers are separated in a round of A_session_that_moves_sees_nothing_older. DescribeSplit describes each kind.
    private enum Split
    {
        ForMinutes,
        OneWay,
        Brief,
    }

    /// <summary>A client that puts a key on one server never reads an older value on another server. The other server may answer
    /// <c>Behind</c>, but only until it has caught up.</summary>
    /// <remarks>Usual bugs:
    /// <list type="bullet">
    /// <item>A server answers with the old value, or answers <c>Behind</c> although it has everything.</item>
    /// <item>A server never answers, because it waits for a put that it already has.</item>
    /// <item>A server receives a put that loses to a newer put, and doesn't save that it has seen the loser.</item>
    /// <item>A server doesn't catch up while other sessions keep it busy.</item>
    /// <item>A server answers a session's put, or passes it on, before it has saved the put.</item>
    /// </list>
    /// </remarks>
    [Scenario(Part = "C", ChangedIn = "1.20.0")]
    public async Task A_session_reads_its_own_puts_on_every_server(EventualCluster cluster)
    {
        var clients = cluster.StartClients(6);
        cluster.World.Announce("two clients put keys on one server, and at once get them from each server");
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            var servers = cluster.Shuffled(random);
            var client = clients[random.Next(2)];
            await client.PutsAsync(servers[0], $"key {random.Next(2)}", $"value {round}");
            foreach (var server in servers)
            {
                await client.GetsAsync(server, "key 0");
                await client.GetsAsync(server, "key 1");
            }
        }

        await RestartAfterLosingPutAsync(cluster, clients[0], clients[1]);
        // The check covers all phases, so clear the name of the phase, which a failure report would quote.
        cluster.World.Announce("");
        // In each of the ten rounds, the client has read the key of its own put on all three servers.
        cluster.History.Check(least: 30);

        cluster.EndFaults();
        await MoveWhileBusyAsync(cluster, [.. clients.Skip(2)]);
        foreach (var (round, crash) in CrashPoint.Draw(cluster).Index())
            await CrashDuringAPutAsync(cluster, crash, round, clients[0], clients[1]);
    }

    /// <summary>While servers can't reach each other, a client that changes servers never sees an older value, and a client that stays with
    /// its server is always served.</summary>
    /// <remarks>
    /// <para>In each round, the key "first" gets an old value while the servers are connected. Then the links between the servers are cut,
    /// servers[0] gets a new value, and clients that have seen the new value move to servers[1], which may lack it. Usual bugs:</para>
    /// <list type="bullet">
    /// <item>A session forgets what it has seen when it changes servers, or after some time.</item>
    /// <item>A session remembers only its last key, or only its puts.</item>
    /// <item>A session updates what it has seen from a <c>Behind</c> reply.</item>
    /// <item>A server accepts a put although it is behind, or doesn't save the puts of sessions.</item>
    /// <item>A server asks the others before it answers, or refuses all clients if it can reach no other server.</item>
    /// </list>
    /// </remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task A_session_that_moves_sees_nothing_older(EventualCluster cluster)
    {
        var clients = cluster.StartClients(5);
        // Each client tests one thing:
        // mover:    puts the new value, and must not get the old value after its move.
        // viewer:   only reads the new value, and must not get the old value after its move either.
        // stayer:   stays with servers[1], which must always serve it.
        // reader:   must not find mover's later put, "second", beside the old value on servers[1].
        // newcomer: has seen nothing, so no server may refuse it.
        var (mover, stayer, reader, newcomer, viewer) = (clients[0], clients[1], clients[2], clients[3], clients[4]);
        Split[] splits = [Split.ForMinutes, Split.OneWay, Split.Brief, Split.OneWay, Split.Brief, Split.OneWay];
        foreach (var (round, split) in splits.Index())
        {
            using var phase = cluster.World.Announce("all servers are connected; a client puts a key, and another reads it elsewhere");
            var servers = cluster.Shuffled(cluster.RandomFor(round));
            await mover.PutsAsync(servers[0], "first", $"{round}, whole");
            // Repeat the get until servers[1] shows this value, the old one.
            await stayer.GetsAsync(servers[1], "first", answer => answer.Value == $"{round}, whole");

            cluster.World.Announce(DescribeSplit(split));
            // With no arguments, this cuts all links between the servers. Clients still reach every server.
            cluster.ConnectOnly();
            // A call to an unreachable server takes up to several seconds to fail.
            cluster.Profile = cluster.Reliable.WithLongDelays();
            // Restore one direction only: servers[1] gets messages from servers[0], but its own requests and replies are lost. So it may
            // hear of changes that it can't fetch.
            if (split == Split.OneWay)
                cluster.Network.Join(servers[0].Node, servers[1].Node);
            await mover.PutsAsync(servers[0], "first", $"{round}, apart");
            // Using another key must not make the session forget the put.
            await mover.GetsAsync(servers[0], "other");
            await viewer.GetAsync(servers[0], "first");
            // The put may exist on no other server yet, so it must survive a crash.
            servers[0].Crash();
            servers[0].Restart();
            // A partition can last for any length of time, so what a session has seen must never expire.
            if (split == Split.ForMinutes)
            {
                await cluster.PassAsync(120.Seconds());
                // In case the session expires by the time of day, make a day pass on its clock.
                mover.Node.JumpClock(TimeSpan.FromDays(1));
                // The restarted server hasn't reached any other server yet, but it must serve a client that has seen nothing.
                await CheckIsServedAsync(newcomer, servers[0], "new");
            }

            // Give servers[1] a put that servers[0] lacks. Then mover moves to servers[1], which must refuse unless it has mover's put.
            await stayer.PutsAsync(servers[1], "third", $"{round}");
            var get = await mover.GetAsync(servers[1], "first");
            var put = await mover.PutAsync(servers[1], "second", $"{round}");
            // A refusal shows the session nothing, not even stayer's put. So after two refusals, servers[0] still has everything that the
            // session has seen, and must serve it.
            if (get.Status == AnswerStatus.Behind && put.Status == AnswerStatus.Behind)
                await CheckIsServedAsync(mover, servers[0], $"returned {round}");
            // The history check fails if viewer gets the old value, or if reader finds "second" and then the old value.
            await viewer.GetAsync(servers[1], "first");
            await reader.GetAsync(servers[1], "second");
            await reader.GetAsync(servers[1], "first");
            // Give servers[1] time to notice that it can't reach the others. It must still serve the client that stayed.
            await cluster.PassAsync(5.Seconds());
            await CheckIsServedAsync(stayer, servers[1], $"stayed {round}");

            cluster.World.Announce("the servers are connected again, and two clients that have moved get a key");
            cluster.EndFaults();
            await mover.GetsAsync(servers[1], "first");
            await reader.GetsAsync(servers[2], "first");
        }

        // At least 22 gets count: mover's last get and stayer's check in all six rounds, and stayer's first and reader's last get from the
        // second round on.
        cluster.History.Check(least: 20);
    }

    /// <summary>Causality across keys: one client puts a question, and a second client reads it and puts an answer. Any server that shows
    /// the answer must also show the question.</summary>
    /// <remarks>Usual bugs: each put travels in its own message, and the question's message is lost; a server passes on only its own
    /// clients' puts; a server accepts the answer although it lacks the question; a session remembers only a stamp for each key; a
    /// server saves the puts of one message, or the puts and its version vector, in several steps.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.20.0")]
    public async Task No_answer_is_shown_without_its_question(EventualCluster cluster)
    {
        var clients = cluster.StartClients(8);
        cluster.World.Announce("while the servers are apart, a client reads a question on one, and answers on another");
        await AnswerOnAServerWithoutTheQuestionAsync(cluster, clients[0], clients[1], clients[2]);
        cluster.World.Announce("a question and its answer are put on two servers, and read on a third; messages are lost");
        cluster.Profile = cluster.Unreliable;
        for (var round = 0; round < 10; round++)
        {
            var servers = cluster.Shuffled(cluster.RandomFor(round));
            cluster.Network.Heal();
            // The question can reach servers[2] only through servers[1], where the answer is put.
            cluster.Separate(servers[0], servers[2]);
            // Client 0 asks, client 1 answers, and client 2 reads both. IsThere makes a get repeat until the key has a value.
            await clients[0].PutsAsync(servers[0], $"question {round}", "why?");
            await clients[1].GetsAsync(servers[1], $"question {round}", IsThere);
            await clients[1].PutsAsync(servers[1], $"answer {round}", "because");
            await clients[2].GetsAsync(servers[2], $"answer {round}", IsThere);
            // The answer is visible, so the history check demands that the first result of this get shows the question.
            await clients[2].GetsAsync(servers[2], $"question {round}");
        }

        cluster.World.Announce("");
        // The last get of each round counts, because whoever has read an answer has indirectly seen its question.
        cluster.History.Check(least: 10);

        cluster.EndFaults();
        await cluster.AgreeOnKeysAsync();
        await MoveToAServerWithNewerRepliesAsync(cluster, [.. clients.Skip(3)]);
        foreach (var (round, crash) in CrashPoint.Draw(cluster).Index())
            await CrashDuringAMergeAsync(cluster, crash, round, clients[0], clients[1]);

        static bool IsThere(Answer answer) => answer.Value is not null;
    }

    /// <summary>A put whose reply is lost is executed only once.</summary>
    /// <remarks>Usual bug: the session sends the put again, so other clients see two stamps for one put.</remarks>
    [Scenario(Part = "C")]
    public async Task A_put_without_a_reply_is_done_once(EventualCluster cluster)
    {
        var clients = cluster.StartClients(2);
        var (writer, reader) = (clients[0], clients[1]);
        for (var round = 0; round < 10; round++)
        {
            var random = cluster.RandomFor(round);
            var server = cluster.Shuffled(random)[0];
            var key = $"key {round}";
            cluster.Network.Heal();
            await writer.PutsAsync(server, key, "old");
            await reader.GetsAsync(server, key);

            // Cut only the direction from the server to the writer, so that the put arrives but its reply is lost.
            cluster.Network.Cut(server.Node, writer.Node);
            var put = writer.PutAsync(server, key, "value");
            while (!put.IsCompleted)
            {
                // The reader polls, so that the history has the stamp of the put's first execution. Once the put is visible, its reply has
                // been lost. Then restore the link, so that a resent put would succeed.
                if ((await reader.GetAsync(server, key)).Value == "value")
                    cluster.Network.Heal();
                await cluster.PassAsync(random.Between(1.Milliseconds(), 10.Milliseconds()));
            }

            await put;
        }

        // A session might also resend a put in the background, after it has returned. Wait for that, and read all keys again.
        cluster.Network.Heal();
        await cluster.PassAsync(3.Seconds());
        for (var round = 0; round < 10; round++)
            await reader.GetsAsync(cluster.Servers[0], $"key {round}");
        // These last ten gets count, because the reader has read each key before.
        cluster.History.Check(least: 10);
    }

    /// <summary>Sessions keep their guarantees in a storm: five clients pick a random server for each operation, while servers crash and
    /// links fail.</summary>
    /// <remarks>Usual bugs: a restarted server lacks a value that it had shown; a session reports a put as successful although it got no
    /// reply.</remarks>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.9.0")]
    public async Task Sessions_keep_their_guarantees_in_a_storm(EventualCluster cluster)
    {
        var clients = cluster.StartClients(5);
        // Until it is stopped, each client keeps getting and putting "key 0" to "key 3" in the background.
        var workload = new SessionWorkload(cluster);
        workload.Start(clients);
        // The README promises that the network never duplicates a session's messages.
        var faults = cluster.Faults(hasDuplicates: false);
        // Each round injects one random fault or repair, and lets up to 1.5 s pass.
        for (var round = 1; round <= 20; round++)
            await faults.InjectAsync(cluster.RandomFor(round));

        // Let the workload go on without faults for the time that servers have to catch up.
        cluster.EndFaults();
        await cluster.PassAsync(5.Seconds());
        await workload.StopAsync();
        // With the faults over, every client must be served again, whatever it has seen.
        foreach (var client in clients)
            await client.GetsAsync(cluster.Servers[client.Id], "key 0");
        await cluster.AgreeOnKeysAsync();
        const int GetsMin = 30;
        // This is History.Check without the minimum: it verifies the guarantees, and returns the number that Check compares with "least".
        if (cluster.History.CheckAndCountGets() >= GetsMin)
            return;

        // Too few gets could be checked. That can happen to a correct submission whose servers spread changes slowly, or wait before they
        // answer Behind. So add gets of the workload's four keys, now that the servers agree.
        for (var get = 0; get < 2 * GetsMin; get++)
            await clients[get % clients.Count].GetsAsync(cluster.Servers[get % 3], $"key {get % 4}");
        cluster.History.Check(GetsMin);
    }

    private static string DescribeSplit(Split split) => split switch
    {
        Split.ForMinutes => "the servers are apart for two minutes; one restarts after a put, and its clients move on",
        Split.OneWay => "a server restarts after a put; its clients move to one that hears it, but can't reply",
        _ => "the servers are apart; one restarts after a put, and its clients move to another",
    };

    // The second server lacks the question, so it must refuse the put of the answer. If it accepts the put, the reader finds the answer
    // without the question.
    private static async Task AnswerOnAServerWithoutTheQuestionAsync(
        EventualCluster cluster, SessionClient asker, SessionClient answerer, SessionClient reader)
    {
        var (first, second) = (cluster.Servers[0], cluster.Servers[1]);
        cluster.ConnectOnly();
        await asker.PutsAsync(first, "first question", "why?");
        await answerer.GetsAsync(first, "first question");
        await answerer.PutAsync(second, "first answer", "because");
        await reader.GetAsync(second, "first answer");
        await reader.GetAsync(second, "first question");
        cluster.World.Announce("the servers are connected again after a question and its answer, and must agree");
        cluster.EndFaults();
        await cluster.AgreeOnKeysAsync();
    }

    // The reader has seen the question through a chain of two replies. The second server lacks the question, so it must refuse the reader,
    // although it has newer puts of both replies' keys. The five clients must have seen nothing yet, so that any server serves them.
    private static async Task MoveToAServerWithNewerRepliesAsync(EventualCluster cluster, SessionClient[] clients)
    {
        cluster.World.Announce("while the servers are apart, a client reads a reply, and moves to a server with newer puts of its key");
        var servers = cluster.Shuffled(cluster.World.RandomFor("replies"));
        var (first, second) = (servers[0], servers[1]);
        var (reader, rival) = (clients[3], clients[4]);
        string[] keys = ["last question", "reply", "second reply"];
        cluster.ConnectOnly();
        foreach (var (step, key) in keys.Index())
        {
            await clients[step].PutsAsync(first, key, "text");
            await clients[step + 1].GetsAsync(first, key);
        }

        // Stamps may also follow the time of day, so the second server's stamps needn't ever overtake those of the first.
        foreach (var key in keys.Skip(1))
        {
            for (var put = 0; put < 10 && second.Find(key)?.Stamp <= first.Find(key)?.Stamp; put++)
                await rival.PutsAsync(second, key, $"other text {put}");
        }

        await reader.GetAsync(second, keys[0]);
        cluster.History.Check(least: 0);
        cluster.EndFaults();
    }

    // Each of the writer's three puts depends on the one before, and the keys alternate. So a server that has saved only the newest put of
    // one key shows a put without its predecessor, whichever key that is.
    private static async Task CrashDuringAMergeAsync(
        EventualCluster cluster, CrashPoint crash, int round, SessionClient writer, SessionClient reader)
    {
        cluster.World.Announce($"a server hears of a session's three puts, and crashes {crash}; clients ask it");
        string[] keys = ["ping", "pong", "ping"];
        await writer.GetsAsync(crash.Peer, keys[0]);
        await reader.GetsAsync(crash.Victim, keys[0]);
        cluster.ConnectOnly();
        foreach (var (step, key) in keys.Index())
            await writer.PutsAsync(crash.Peer, key, $"{round}.{step}");
        crash.Plan();
        await crash.PassAsync(() => crash.Victim.Find(keys[0]) == crash.Peer.Find(keys[0]));
        // What the victim shows now must survive its crash.
        if (crash.Victim.IsUp)
            await reader.GetAsync(crash.Victim, keys[0]);
        crash.Restart();
        foreach (var key in keys)
            await reader.GetAsync(crash.Victim, key);
        // If the victim has saved the puts without its version vector, the reader's session doesn't know that the bystander is behind.
        await reader.GetAsync(crash.Bystander, keys[0]);
        // If the victim has saved its version vector without the puts, it doesn't know that it is behind the writer.
        await writer.GetAsync(crash.Victim, keys[0]);
        cluster.History.Check(least: 0);
        cluster.EndFaults();
        await writer.GetsAsync(crash.Victim, keys[0]);
        await cluster.AgreeOnKeysAsync();
    }

    // Two clients put a key while the servers are apart, and then swap servers. Two others keep putting all the while. The four clients
    // must have seen nothing yet, so that any server serves them.
    private static async Task MoveWhileBusyAsync(EventualCluster cluster, SessionClient[] clients)
    {
        cluster.World.Announce("the servers are connected again, and two clients move, while other clients keep putting on two servers");
        var servers = cluster.Shuffled(cluster.World.RandomFor("busy"));
        var (busy, quiet) = (servers[..2], servers[2]);
        cluster.ConnectOnly();
        await clients[2].PutsAsync(quiet, "quiet", "before the move");
        await clients[3].PutsAsync(busy[0], "busy 0", "before the move");
        await BusyServers.RunAsync(cluster, busy, PutAsync, async () =>
        {
            await clients[2].GetsAsync(busy[0], "quiet");
            await clients[3].GetsAsync(quiet, "busy 0");
        });

        Task PutAsync(Server server, int number)
        {
            var index = Array.IndexOf(busy, server);
            return clients[index].PutAsync(server, $"busy {index}", $"{number}");
        }
    }

    private static async Task CrashDuringAPutAsync(
        EventualCluster cluster, CrashPoint crash, int round, SessionClient writer, SessionClient reader)
    {
        cluster.World.Announce($"a server gets a session's put, and crashes {crash}; clients ask it");
        const string Key = "exchanged";
        await writer.GetsAsync(crash.Victim, Key);
        await reader.GetsAsync(crash.Peer, Key);
        crash.Plan();
        await writer.PutAsync(crash.Victim, Key, $"{round}");
        await crash.PassAsync(() => crash.Victim.Find(Key) == crash.Peer.Find(Key));
        crash.Restart();
        await writer.GetAsync(crash.Victim, Key);
        // If the peer has a put that the victim has lost, the victim's next put may get the same number. The victim then believes that it
        // has everything that the reader has seen on the peer.
        await writer.PutAsync(crash.Victim, "next", $"{round}");
        await reader.GetAsync(crash.Peer, Key);
        await reader.GetAsync(crash.Victim, Key);
        cluster.History.Check(least: 0);
        cluster.EndFaults();
        await cluster.AgreeOnKeysAsync();
    }

    // Checks that a server saves having seen a put, even if that put changes none of its values:
    // 1. While the servers are apart, "other" puts a key on Servers[0], and "client" puts the same key on Servers[1].
    // 2. The servers reconnect. The put with the highest stamp wins, so Servers[1] should keep its value when it learns of the other put.
    // 3. "client" reads from Servers[1], so its session may now depend on both puts.
    // 4. Servers[1] restarts, cut off. If it has forgotten the losing put, it wrongly answers Behind to "client".
    private static async Task RestartAfterLosingPutAsync(EventualCluster cluster, SessionClient client, SessionClient other)
    {
        await cluster.PassAsync(1.Seconds());
        using var phase = cluster.World.Announce("two clients put the same key on servers that can't reach each other");
        cluster.ConnectOnly();
        await other.PutsAsync(cluster.Servers[0], "apart", "older");
        // Servers[2] is cut off, so it lacks this session's put and must not serve the get. The history check catches it if it does.
        await other.GetAsync(cluster.Servers[2], "apart");
        var server = cluster.Servers[1];
        // Two puts, so that this server's stamp should be higher than that of the other server's single put.
        await client.PutsAsync(server, "apart", "newer");
        await client.PutsAsync(server, "apart", "newest");
        cluster.World.Announce("servers with different puts of one key are connected again, and a client gets that key");
        cluster.EndFaults();
        await cluster.AgreeOnKeysAsync();
        // The losing put changes no value, so agreement doesn't prove that it has arrived. Wait for it, and then let the session see the
        // server's merged state.
        await cluster.PassAsync(1.Seconds());
        await client.GetsAsync(server, "apart");
        cluster.World.Announce("after puts of one key have merged, a server restarts, cut off, and its client asks it again");
        cluster.ConnectOnly();
        server.Crash();
        server.Restart();
        await CheckIsServedAsync(client, server, "after the crash");
    }

    // Checks that a put and a get both succeed at the first attempt. The server must have everything that the client has seen.
    private static async Task CheckIsServedAsync(SessionClient client, Server server, string value)
    {
        var put = await client.PutAsync(server, "stayed", value);
        var get = await client.GetAsync(server, "stayed");
        Rules.Behind.Check(
            put.Status == AnswerStatus.Ok && get.Status == AnswerStatus.Ok,
            $"{server} answered {put.Status} and {get.Status}, although it has everything that {client} has seen");
    }
}
