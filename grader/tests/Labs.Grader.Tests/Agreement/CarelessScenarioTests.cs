using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that the suites' handles keep a lab's promises, even in a course's scenario that ignores them.</summary>
[Category("Thorough")]
public sealed class CarelessScenarioTests
{
    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);

    [Test]
    public void Calls_of_a_busy_clerk_wait_in_order_until_their_client_crashes() => AssertPasses("paxos", "KvCluster", """
        var client = (await cluster.StartAsync(1))[0];
        await Task.WhenAll(client.PutAsync("x", "a"), client.AppendAsync("x", "b"), client.GetsAsync("x", "ab"));

        Task[] lost = [client.GetAsync("x"), client.AppendAsync("x", "c")];
        client.Crash();
        client.Restart();
        await Task.WhenAll(client.GetsAsync("x", "ab"), client.GetsAsync("x", "ab"));
        Expect.Safety(lost.All(call => call.Exception?.InnerException is NodeDownException), "a call has survived the crash");
        """);

    [Test]
    public void Max_begins_again_in_a_new_group_of_Paxos() => AssertPasses("paxos", "SequenceCluster", """
        await cluster.AgreeAsync(cluster.RandomFor(0), cluster.Servers);
        cluster.Renew();
        await cluster.PassAsync(10.Milliseconds());
        await cluster.AgreeAsync(cluster.RandomFor(1), cluster.Servers);
        """);

    [Test]
    public void The_time_limit_of_a_waiting_call_begins_with_its_turn() => AssertPasses("kv-raft", "KvCluster", """
        var client = (await cluster.StartAsync(1))[0];
        cluster.SlowDown(20.Milliseconds(), 20.Milliseconds());
        cluster.Patience = 1.Seconds();
        await Task.WhenAll(Enumerable.Range(0, 40).Select(version => client.PutsAsync("x", "a", version, PutResult.Ok)));
        """);

    [Test]
    public void A_busy_session_gets_no_call() => AssertPasses("eventual", "EventualCluster", """
        var client = cluster.StartClients(1)[0];
        var answers = await Task.WhenAll(client.PutAsync(cluster.Servers[0], "x", "a"), client.GetAsync(cluster.Servers[0], "x"));
        Expect.Safety(answers[1].Value == "a", "the get has overtaken the put");
        """);

    [Test]
    public void A_lock_is_acquired_again_only_after_its_release() => AssertPasses("kv-server", "KvCluster", """
        var client = (await cluster.StartWithLocksAsync(1))[0];
        await Task.WhenAll(UseAsync(), UseAsync(), UseAsync());

        async Task UseAsync()
        {
            await client.AcquireAsync("x");
            await cluster.PassAsync(25.Milliseconds());
            await client.ReleaseAsync("x");
        }
        """);

    [Test]
    public void A_busy_controller_or_clerk_of_shards_gets_no_call() => AssertPasses("shard-kv", "ShardCluster", """
        var controller = await cluster.StartAsync(2, 1);
        var (client, group) = (cluster.Clients[0], cluster.Groups[1]);
        await Task.WhenAll(client.PutAsync("x", "a", 0), client.PutAllAsync([new("y", "b", 0)]), client.LookAsync("y"));

        group.CrashAll();
        var changes = Task.WhenAll(controller.LeaveAsync(group), controller.JoinAsync(group));
        Expect.Safety((await controller.QueryAsync()).Number == 2, "a change is complete without its group");
        group.RestartAll();
        await changes;
        Expect.Safety((await controller.QueryAsync()).Number == 4, "a change is missing");
        """);

    [Test]
    public void A_recovery_waits_for_the_plan_of_a_dead_controller() => AssertPasses("shard-kv", "ShardCluster", """
        var successor = await cluster.StartAsync(1, 1);
        foreach (bool restarts in new[] { false, true })
        {
            var (dead, group) = (cluster.AddController(), cluster.AddGroup());
            cluster.Network.SetLatency(dead.Node, cluster.Store, 100.Milliseconds(), 100.Milliseconds());
            dead.CrashAt(EffectKind.Send, 2, Boundary.After);
            await Task.WhenAny(dead.JoinAsync(group));
            cluster.Network.Heal();
            if (restarts)
            {
                dead.Restart();
                await dead.QueryAsync();
            }

            await successor.RecoverAsync();
            Expect.Safety((await successor.QueryAsync()).Groups.Count == group.Id, "the recovery has missed the plan");
        }
        """);

    [Test]
    public void The_Raft_of_real_processes_applies_nothing_inside_Propose()
    {
        const string AppliesAtOnce = """
            file: src/Raft.Replication.cs
            <<<<<<<
            return new Proposal(
            =======
            AdvanceCommitIndex();
            return new Proposal(
            >>>>>>>
            """;
        var raft = EditFile.Parse("edits", AppliesAtOnce).ApplyTo(MutantBank.Open(Catalog, Catalog.LabOf("raft")).Reference, "raft");

        AssertPasses("kv-raft", "Nodes", LowerLabTests.LoadOn("kv-raft", "raft", raft), """
            cluster.World.AddGroup("server", 1, (node, _) =>
            {
                Func<Labs.RaftLab.IRaftHost, Labs.RaftLab.IRaft> startRaft =
                    service => new DeployedRaft(cluster.Solution, node, service, new ServiceOptions(1, null)).ForService;
                return cluster.Solution.Create<IKeyValueServer>(node, startRaft, long.MaxValue);
            });
            string[] servers = ["server/0"];
            var client = cluster.World.AddClients("client", 1, (node, _) => cluster.Solution.Create<IClerk>(node, servers))[0];
            var get = client.InvokeAsync((IClerk clerk) => clerk.GetAsync("x"));
            await cluster.PassAsync(2.Seconds());
            Expect.Safety(get.IsCompleted, "the service has missed its command");
            """);
    }

    private static void AssertPasses(string lab, string cluster, string steps)
    {
        var suite = Catalog.LoadSuite(lab);
        var variant = MutantBank.Open(Catalog, suite.Suite.Lab).CorrectVariants().Single(one => one.Name == "checks-promises");
        AssertPasses(lab, cluster, new MutantCompiler(suite, Catalog, checksBans: false, suite.Suite.Lab.Models).Load(variant), steps);
    }

    private static void AssertPasses(string lab, string cluster, Subject subject, string steps)
    {
        var suite = Catalog.LoadSuite(lab);
        string source = $$"""
            namespace {{suite.Suite.Lab.Assembly}}Lab.Tests.Careless;

            public sealed class Nodes(Trial trial) : Cluster(trial)
            {
                public Subject Solution => Subject;
            }

            public sealed class Scenarios
            {
                [Scenario(Part = "C")]
                public async Task Steps({{cluster}} cluster) { {{steps}} }
            }
            """;
        var compiled = CompilePipeline.Run(new MyTestsSources(suite.Files, [SourceFile.OfText("Careless.cs", source)]).ToJob());
        Assert.That(compiled.Violations, Is.Empty);

        var result = TrialRunner.Run(new MyTests(compiled.Images[0], []).Load(suite.Suite).Scenarios.Single(), subject, seed: 1);

        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), result.Run.Failure?.Reason ?? result.Run.Inconclusive);
    }
}
