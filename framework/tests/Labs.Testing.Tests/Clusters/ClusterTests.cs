using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Clusters;

/// <summary>Tests the methods that a cluster offers to its scenarios.</summary>
public sealed class ClusterTests
{
    private static readonly TimeRule Election = Rule.Within("election", "A", "A leader is elected within {}.", 2.Seconds());

    [Test]
    public void The_end_of_faults_includes_clients_but_no_other_group()
    {
        var run = SmallCluster.Run(1, async cluster =>
        {
            var clients = cluster.World.AddClients("caller", 2, (_, _) => new object());
            var other = cluster.World.AddGroup("other", 1, (_, _) => new object())[0];
            await cluster.PassAsync(1.Milliseconds());
            clients[0].SetClockDrift(500);
            clients[0].Pause();
            clients[1].Crash();
            other.Crash();

            cluster.EndFaults();

            Expect.Safety(clients.All(client => client is { IsUp: true, IsPaused: false, ClockDrift: 0 }), "a client has a fault");
            Expect.Safety(!other.IsUp, "the other group was started");
        });

        Assert.That(run.Failure, Is.Null);
    }

    [TestCase("nothing", true)]
    [TestCase("one of five is down", false)]
    [TestCase("three of five are down", false)]
    [TestCase("three of five are paused", false)]
    [TestCase("two sides and a lone server", false)]
    [TestCase("three of five are connected", false)]
    public void A_wait_for_given_servers_fails_only_if_all_of_them_are_up_and_connected(string fault, bool isFair)
    {
        var run = SmallCluster.Run(5, cluster =>
        {
            var servers = cluster.Servers;
            switch (fault)
            {
                case "one of five is down":
                    servers[4].Crash();
                    break;
                case "three of five are down":
                    servers.Take(3).ToList().ForEach(server => server.Crash());
                    break;
                case "three of five are paused":
                    servers.Take(3).ToList().ForEach(server => server.PauseOrResume());
                    break;
                case "two sides and a lone server":
                    cluster.Partition([servers[0], servers[1]], [servers[2], servers[3]], [servers[4]]);
                    break;
                case "three of five are connected":
                    cluster.ConnectOnly(servers[0], servers[1], servers[2]);
                    break;
            }

            return cluster.UntilAsync(Election, "a leader", servers, () => false);
        });

        Assert.That(run.Failure?.Violation.Text, Is.EqualTo(
            isFair ? "timed out after 2 s, waiting for a leader (all 5 servers): nothing is known" : null));
        Assert.That(run.Inconclusive, isFair ? Is.Null : Does.Contain("no majority of the 5 servers was up and connected"));
    }

    [Test]
    public void A_wait_without_any_time_does_not_time_out_after_0_s()
    {
        var run = SmallCluster.Run(1, cluster => cluster.UntilAsync(TimeSpan.Zero, "a leader", "all", () => false, "see the handout"));

        Assert.That(run.Failure?.Reason, Does.StartWith("the time is up for a leader (all)"));
    }

    [TestCase(2, true)]
    [TestCase(3, false)]
    public void A_wait_for_a_client_fails_only_if_a_majority_of_the_servers_is_up(int down, bool isFair)
    {
        var run = SmallCluster.Run(5, cluster =>
        {
            cluster.Servers.Take(down).ToList().ForEach(server => server.Crash());
            return cluster.UntilAsync(2.Seconds(), "an answer", "a client", () => false, "see the handout");
        });

        Assert.That(run.Failure is not null, Is.EqualTo(isFair));
        Assert.That(run.Inconclusive is not null, Is.EqualTo(!isFair));
    }

    [TestCase(5, false)]
    [TestCase(3, true)]
    public void RequireMinority_makes_a_trial_inconclusive_if_the_servers_have_a_majority(int servers, bool isInconclusive)
    {
        var run = SmallCluster.Run(servers, cluster =>
        {
            cluster.ConnectOnly(cluster.Servers[0], cluster.Servers[1]);
            cluster.RequireMinority(cluster.Servers);
            return Task.CompletedTask;
        });

        Assert.That(run.Failure, Is.Null);
        Assert.That(run.Inconclusive is not null, Is.EqualTo(isInconclusive));
    }

    [Test]
    public void A_wait_for_a_minority_of_the_servers_is_inconclusive()
    {
        var run = SmallCluster.Run(3, cluster => cluster.UntilAsync(Election, "a leader", [cluster.Servers[0]], () => false));

        Assert.That((run.Failure, run.Inconclusive), Is.EqualTo(((Failure?)null,
            "the scenario waited for a leader (server 0), but no majority of the 3 servers was up and connected")));
    }

    [Test]
    public void FindAsync_returns_the_server_that_it_saw_even_if_that_server_loses_its_role_in_the_same_instant()
    {
        var rule = Rule.Within("election", "A", "A leader is elected within {}.", 1.Seconds());
        int? found = null;

        var run = SmallCluster.Run(3, async cluster =>
        {
            int looks = 0;
            found = (await cluster.FindAsync(rule, "a leader", cluster.Servers, () => ++looks == 3 ? cluster.Servers[2] : null)).Id;
        });

        Assert.That((found, run.Failure, run.Inconclusive), Is.EqualTo(((int?)2, (Failure?)null, (string?)null)));
    }

    [Test]
    public void EndFaults_ends_all_faults()
    {
        var run = SmallCluster.Run(3, async cluster =>
        {
            var (first, second, third) = (cluster.Servers[0], cluster.Servers[1], cluster.Servers[2]);
            cluster.Profile = cluster.Unreliable;
            cluster.Isolate(first, second);
            first.Crash();
            second.PauseOrResume();
            third.ClockDrift = 50_000;
            await cluster.PassAsync(1.Seconds());
            cluster.EndFaults();

            Assert.That(cluster.Profile, Is.EqualTo(cluster.Reliable));
            Assert.That(
                cluster.Servers.Select(server => (server.IsUp, server.Node.IsPaused, server.ClockDrift)), Is.All.EqualTo((true, false, 0)));
            Assert.That(cluster.Network.IsConnected(first.Node, second.Node), Is.True);
        });

        Assert.That((run.Failure, run.Inconclusive), Is.EqualTo(((Failure?)null, (string?)null)));
    }

    [Test]
    public void A_mix_of_faults_depends_on_the_seed_but_always_has_the_required_kinds()
    {
        var mixes = Enumerable.Range(1, 20).Select(seed => string.Concat(Mix((ulong)seed))).ToList();

        Assert.That(mixes, Is.EqualTo(Enumerable.Range(1, 20).Select(seed => string.Concat(Mix((ulong)seed)))));
        Assert.That(mixes, Is.All.Contains("h"));
        Assert.That(mixes.Distinct().Count(), Is.GreaterThan(5));
        Assert.That(mixes, Has.Some.Not.Contains("a").And.Some.Contains("a"));

        static IEnumerable<char> Mix(ulong seed)
        {
            var seen = new SortedSet<char>();
            SmallCluster.Run(
                3,
                async cluster =>
                {
                    Action<Random>[] kinds = [_ => seen.Add('a'), _ => seen.Add('b'), _ => seen.Add('c')];
                    var faults = new FaultInjector(cluster, cluster.RandomFor(0), [_ => seen.Add('h')], kinds);
                    for (int round = 1; round <= 100; round++)
                        await faults.InjectAsync(cluster.RandomFor(round));
                },
                seed);
            return seen;
        }
    }

    [Test]
    public void A_restarted_client_resumes_its_workload()
    {
        var run = SmallCluster.Run(3, async cluster =>
        {
            var work = new Work(cluster);
            work.Start(cluster.Client);
            await cluster.PassAsync(1.Seconds());
            cluster.Client.Crash();
            await cluster.PassAsync(1.Seconds());
            int before = work.Done;
            await cluster.PassAsync(1.Seconds());
            Assert.That(work.Done, Is.EqualTo(before).And.GreaterThan(50));
            cluster.Client.Restart();
            await cluster.PassAsync(1.Seconds());
            Assert.That(work.Done, Is.GreaterThan(before + 50));
            await cluster.WithinAsync(1.Seconds(), "the last operation", "the client", work.StopAsync(), "see the handout");
        });

        Assert.That((run.Failure, run.Inconclusive), Is.EqualTo(((Failure?)null, (string?)null)));
    }

    [Test]
    public void A_workload_stops_although_a_client_is_down([Values] bool isDownForGood)
    {
        var run = SmallCluster.Run(3, async cluster =>
        {
            var work = new Work(cluster);
            work.Start(cluster.Client);
            await cluster.PassAsync(1.Seconds());
            Action end = isDownForGood ? cluster.Client.Stop : cluster.Client.Crash;
            end();
            await cluster.PassAsync(1.Seconds());
            await cluster.WithinAsync(1.Seconds(), "the last operation", "the client", work.StopAsync(), "see the handout");
        });

        Assert.That((run.Failure, run.Inconclusive), Is.EqualTo(((Failure?)null, (string?)null)));
    }

    [Test]
    public void A_cluster_knows_of_duplicates_however_their_profile_was_set([Values("constructor", "cluster", "network")] string way)
    {
        var twice = NetworkProfile.Labrpc with { DuplicateRequestPerMille = 100 };
        var trial = new Trial(new World(new WorldOptions { Seed = 1 }), Subject.None, 1);
        var cluster = new ClusterWithProfile(trial, way == "constructor" ? twice : NetworkProfile.Labrpc);
        Assert.That(cluster.HasDuplicates, Is.EqualTo(way == "constructor"));

        if (way == "cluster")
            cluster.Profile = twice;
        if (way == "network")
            cluster.Network.Profile = twice;
        cluster.Profile = NetworkProfile.Labrpc;

        Assert.That(cluster.HasDuplicates, Is.True);
    }

    private sealed class ClusterWithProfile(Trial trial, NetworkProfile reliable) : Cluster<NodeHandle>(trial, reliable, reliable);

    private sealed class Work(SmallCluster cluster) : Workload<SmallCluster.Handle>(cluster)
    {
        protected override async Task StepAsync(SmallCluster.Handle client, Random random)
        {
            await client.Node.InvokeAsync((object _) => { });
            Done++;
            await cluster.PassAsync(10.Milliseconds());
        }
    }
}
