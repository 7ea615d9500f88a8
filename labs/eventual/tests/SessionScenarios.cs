namespace Labs.EventualLab.Tests;

/// <summary>Part C: clients that change servers still see their own puts, and never an older state.</summary>
public sealed class SessionScenarios
{
    private enum Split
    {
        ForMinutes,
        OneWay,
        Brief,
    }

    /// <summary>A client that puts a key on one server never reads an older value on another server. That server may say that it is
    /// behind, but only until it has caught up.</summary>
    /// <remarks>Usual bugs: a server answers with the old value; it says that it is behind although it has everything; it never answers
    /// because it waits for a put that it already has; it doesn't save that it has seen a put which a newer one had already
    /// replaced.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task A_session_reads_its_own_puts_on_every_server(EventualCluster cluster)
    {
        var clients = cluster.StartClients(2);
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

        await RestartAfterAnOlderPutAsync(cluster, clients[0], clients[1]);
        cluster.World.Announce("");
        cluster.History.Check(least: 30);
    }

    /// <summary>While servers can't reach each other, a client that changes servers never sees an older value, and one that stays always
    /// gets an answer.</summary>
    /// <remarks>Usual bugs: a session forgets what it has seen when it changes servers, or after some time; it remembers only its last key;
    /// a server that is behind accepts a put; a server that can reach no other refuses all clients; a server asks the others before it
    /// answers; a server doesn't save the puts of sessions; a session takes over what a refusal contains; it remembers only its
    /// puts.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task A_session_that_moves_sees_nothing_older(EventualCluster cluster)
    {
        var clients = cluster.StartClients(5);
        var (mover, stayer, reader, newcomer, viewer) = (clients[0], clients[1], clients[2], clients[3], clients[4]);
        Split[] splits = [Split.ForMinutes, Split.OneWay, Split.Brief, Split.OneWay, Split.Brief, Split.OneWay];
        foreach (var (round, split) in splits.Index())
        {
            using var story = cluster.World.Announce("all servers are connected; a client puts a key, and another reads it elsewhere");
            var servers = cluster.Shuffled(cluster.RandomFor(round));
            await mover.PutsAsync(servers[0], "first", $"{round}, whole");
            await stayer.GetsAsync(servers[1], "first", answer => answer.Value == $"{round}, whole");

            cluster.World.Announce(StoryOf(split));
            cluster.ConnectOnly();
            // A caller learns only after some seconds that a server can't be reached.
            cluster.Profile = cluster.Reliable.WithLongDelays();
            // The second server hears the first one, but can't ask or answer it.
            if (split == Split.OneWay)
                cluster.Network.Join(servers[0].Node, servers[1].Node);
            await mover.PutsAsync(servers[0], "first", $"{round}, apart");
            await mover.GetsAsync(servers[0], "other");
            // This client makes the same move, but has only read the put.
            await viewer.GetAsync(servers[0], "first");
            // No other server has the put yet, so it must survive a crash.
            servers[0].Crash();
            servers[0].Restart();
            // The servers can be apart for any length of time.
            if (split == Split.ForMinutes)
            {
                await cluster.PassAsync(120.Seconds());
                // For a session that looks at the time of day, a day passes.
                mover.Node.JumpClock(TimeSpan.FromDays(1));
                // The restarted server can still reach no other, but this client has seen nothing that it could lack.
                await IsAnsweredAsync(newcomer, servers[0], "new");
            }

            await stayer.PutsAsync(servers[1], "third", $"{round}");
            var get = await mover.GetAsync(servers[1], "first");
            var put = await mover.PutAsync(servers[1], "second", $"{round}");
            // A server that refuses a session shows it nothing. So its first server still has everything that it has seen.
            if (get.Status == AnswerStatus.Behind && put.Status == AnswerStatus.Behind)
                await IsAnsweredAsync(mover, servers[0], $"returned {round}");
            await viewer.GetAsync(servers[1], "first");
            await reader.GetAsync(servers[1], "second");
            await reader.GetAsync(servers[1], "first");
            // Now the server has noticed that it can reach no other.
            await cluster.PassAsync(5.Seconds());
            await IsAnsweredAsync(stayer, servers[1], $"stayed {round}");

            cluster.World.Announce("the servers are connected again, and two clients that have moved get a key");
            cluster.EndFaults();
            await mover.GetsAsync(servers[1], "first");
            await reader.GetsAsync(servers[2], "first");
        }

        cluster.History.Check(least: 20);
    }

    /// <summary>A client that reads an answer on one server also finds the question there, although another client put it on another
    /// server.</summary>
    /// <remarks>Usual bugs: each put has a separate message, and the question's is lost; a server passes on only its own clients' puts; a
    /// server accepts the answer although it lacks the question.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.9.0")]
    public async Task No_answer_is_shown_without_its_question(EventualCluster cluster)
    {
        var clients = cluster.StartClients(3);
        cluster.World.Announce("while the servers are apart, a client reads a question on one, and answers on another");
        await AnswerOnAServerWithoutTheQuestionAsync(cluster, clients[0], clients[1], clients[2]);
        cluster.World.Announce("a question and its answer are put on two servers, and read on a third; messages are lost");
        cluster.Profile = cluster.Unreliable;
        for (var round = 0; round < 10; round++)
        {
            var servers = cluster.Shuffled(cluster.RandomFor(round));
            cluster.Network.Heal();
            cluster.Separate(servers[0], servers[2]);
            await clients[0].PutsAsync(servers[0], $"question {round}", "why?");
            await clients[1].GetsAsync(servers[1], $"question {round}", IsThere);
            await clients[1].PutsAsync(servers[1], $"answer {round}", "because");
            await clients[2].GetsAsync(servers[2], $"answer {round}", IsThere);
            await clients[2].GetsAsync(servers[2], $"question {round}");
        }

        cluster.World.Announce("");
        cluster.History.Check(least: 10);

        static bool IsThere(Answer answer) => answer.Value is not null;
    }

    /// <summary>A put whose reply is lost is done only once.</summary>
    /// <remarks>Usual bug: the session sends the put again, so other clients see two stamps for one value.</remarks>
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

            cluster.Network.Cut(server.Node, writer.Node);
            var put = writer.PutAsync(server, key, "value");
            while (!put.IsCompleted)
            {
                // The reply is lost now, but a second attempt would succeed.
                if ((await reader.GetAsync(server, key)).Value == "value")
                    cluster.Network.Heal();
                await cluster.PassAsync(random.Between(1.Milliseconds(), 10.Milliseconds()));
            }

            await put;
        }

        // A second attempt may also come later.
        cluster.Network.Heal();
        await cluster.PassAsync(3.Seconds());
        for (var round = 0; round < 10; round++)
            await reader.GetsAsync(cluster.Servers[0], $"key {round}");
        cluster.History.Check(least: 10);
    }

    /// <summary>Sessions keep their guarantees while five clients change servers for each operation, servers crash and links
    /// fail.</summary>
    /// <remarks>Usual bugs: a restarted server lacks a value that it had shown; a session takes a put without an answer for a successful
    /// one.</remarks>
    [Scenario(Part = "C", Servers = 5, ChangedIn = "1.9.0")]
    public async Task Sessions_keep_their_guarantees_in_a_storm(EventualCluster cluster)
    {
        var clients = cluster.StartClients(5);
        var load = new SessionWorkload(cluster);
        load.Start(clients);
        var faults = cluster.Faults(hasDuplicates: false);
        for (var round = 1; round <= 20; round++)
            await faults.InjectAsync(cluster.RandomFor(round));

        cluster.EndFaults();
        await cluster.PassAsync(5.Seconds());
        await load.StopAsync();
        foreach (var client in clients)
            await client.GetsAsync(cluster.Servers[client.Id], "key 0");
        await cluster.AgreeOnKeysAsync();
        const int GetsMin = 30;
        if (cluster.History.CheckAndCountGets() >= GetsMin)
            return;

        // Servers that spread changes slowly, or wait before they answer Behind, have given few results so far.
        for (var get = 0; get < 2 * GetsMin; get++)
            await clients[get % clients.Count].GetsAsync(cluster.Servers[get % 3], $"key {get % 4}");
        cluster.History.Check(GetsMin);
    }

    private static string StoryOf(Split split) => split switch
    {
        Split.ForMinutes => "the servers are apart for two minutes; one restarts after a put, and its clients move on",
        Split.OneWay => "a server restarts after a put; its clients move to one that hears it, but can't reply",
        _ => "the servers are apart; one restarts after a put, and its clients move to another",
    };

    // The second server must refuse the answer.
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

    /// <summary>Lets a server get an older put than its own one, and crashes it. It must still know that it has seen both.</summary>
    private static async Task RestartAfterAnOlderPutAsync(EventualCluster cluster, SessionClient client, SessionClient other)
    {
        await cluster.PassAsync(1.Seconds());
        using var story = cluster.World.Announce("two clients put the same key on servers that can't reach each other");
        cluster.ConnectOnly();
        await other.PutsAsync(cluster.Servers[0], "apart", "older");
        // However long the session waits, this server doesn't get the put.
        await other.GetAsync(cluster.Servers[2], "apart");
        var server = cluster.Servers[1];
        await client.PutsAsync(server, "apart", "newer");
        await client.PutsAsync(server, "apart", "newest");
        cluster.World.Announce("servers with different puts of one key are connected again, and a client gets that key");
        cluster.EndFaults();
        await cluster.AgreeOnKeysAsync();
        // The older put arrives, but no client sees a difference.
        await cluster.PassAsync(1.Seconds());
        await client.GetsAsync(server, "apart");
        cluster.World.Announce("after puts of one key have merged, a server restarts, cut off, and its client asks it again");
        cluster.ConnectOnly();
        server.Crash();
        server.Restart();
        await IsAnsweredAsync(client, server, "after the crash");
    }

    private static async Task IsAnsweredAsync(SessionClient client, Server server, string value)
    {
        var put = await client.PutAsync(server, "stayed", value);
        var get = await client.GetAsync(server, "stayed");
        Rules.Behind.Check(
            put.Status == AnswerStatus.Ok && get.Status == AnswerStatus.Ok,
            $"{server} answered {put.Status} and {get.Status}, although it has everything that {client} has seen");
    }
}
