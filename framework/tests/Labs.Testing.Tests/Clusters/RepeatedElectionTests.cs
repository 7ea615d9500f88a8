using Labs.Framework;
using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Clusters;

/// <summary>Checks which waits get more time because elections fail.</summary>
public sealed class RepeatedElectionTests
{
    private static readonly Subject Toy = Submissions.Load(Submissions.Toy());
    private static readonly TimeRule Strict = Rule.Within("election", "A", "A leader is elected within {}.", 5.Seconds());
    private static readonly TimeRule Patient = Strict with { AllowsForElections = true };

    [Test]
    public void Each_kind_of_wait_outlasts_failed_elections([Values("condition", "servers", "task", "answer", "other cluster")] string kind)
    {
        var run = Run(new Candidate { WinsAttempt = 40 }, group => kind switch
        {
            "condition" => group.UntilAsync(Patient, "a leader", "all", () => group.HasLeader),
            "servers" => group.UntilAsync(Patient, "a leader", group.Servers, () => group.HasLeader),
            "task" => group.WithinAsync(Patient, "a leader", "all", group.PassAsync(81.Seconds())),
            "answer" => group.UntilAsync(Patient, "a leader", () => Task.FromResult(group.HasLeader), hasLeader => hasLeader),
            _ => new SmallCluster(group.Trial).UntilAsync(Patient, "a leader", "all", () => group.HasLeader),
        });

        Assert.That(run.Failure?.Reason ?? run.Inconclusive, Is.Null);
        Assert.That(run.Margins.Single(margin => margin.IsTime).Used, Is.EqualTo(2.Seconds().Ticks));
        Assert.That(run.Margins.Single(margin => !margin.IsTime).Used, Is.EqualTo(40));
    }

    [Test]
    public void Elections_that_always_fail_break_the_rule_after_the_last_restart([Values] bool isPreVote)
    {
        var run = Run(new Candidate { IsPreVote = isPreVote }, group => WaitForever(group, Patient));

        Assert.That(run.Failure!.Violation.Text, Does.StartWith("timed out after 305 s"));
        // Requests in one term may also be the heartbeats of a leader whose status is wrong.
        string reason = isPreVote ? "while a server sends requests, and reaches none that says that it leads" : "when an election fails";
        Assert.That(run.Failure.Violation.Demand, Does.EndWith($"is 305 s, because the time starts again {reason}."));
    }

    [Test]
    public void The_limit_of_a_large_trial_is_the_time_that_it_has_waited()
    {
        var run = Run(new Candidate(), group =>
        {
            group.Grace = 60.Seconds();
            return WaitForever(group, Strict.Plus(1.Seconds()));
        });

        Assert.That(run.Failure!.Violation.Text, Does.StartWith("timed out after 66 s"));
        Assert.That(run.Failure.Violation.Demand, Does.EndWith("Here the limit is 66 s, because a large trial gets more time."));
    }

    [TestCase(1, "5 s")]
    [TestCase(3, "11 s")]
    public void A_group_with_a_leader_gets_no_further_time(int winsAttempt, string limit)
    {
        var run = Run(new Candidate { WinsAttempt = winsAttempt }, group => WaitForever(group, Patient));

        Assert.That(run.Failure!.Violation.Text, Does.StartWith($"timed out after {limit}"));
    }

    [Test]
    public void A_candidate_that_is_cut_off_adds_no_time()
    {
        var run = Run(new Candidate(), group =>
        {
            group.Isolate(group.Servers[0]);
            return WaitForever(group, Patient);
        });

        Assert.That(run.Failure!.Violation.Text, Does.StartWith("timed out after 5 s"));
    }

    [Test]
    public void Other_rules_keep_their_limits()
    {
        var run = Run(new Candidate(), group => WaitForever(group, Strict));

        Assert.That(run.Failure!.Violation.Text, Does.StartWith("timed out after 5 s"));
    }

    private static Task WaitForever(Group group, TimeRule rule) => group.UntilAsync(rule, "an answer", "all", () => false);

    private static RunResult Run(Candidate candidate, Func<Group, Task> scenario)
    {
        var world = new World(new WorldOptions { Seed = 1 });
        return world.Run(() => scenario(new Group(new Trial(world, Toy, 3), candidate)));
    }

    private sealed record Ask : IRequest<Vote>;

    private sealed record Vote;

    /// <summary>A server that asks for a vote every two seconds until it wins.</summary>
    private sealed class Candidate
    {
        private int _attempts;

        public int? WinsAttempt { get; init; }

        public bool IsPreVote { get; init; }

        public int Term => IsPreVote ? 0 : _attempts;

        public bool Leads { get; private set; }

        public async Task RunAsync(INode node)
        {
            await node.Delay(2.Seconds());
            while (!Leads)
            {
                _attempts++;
                var timeout = node.Delay(2.Seconds());
                await node.Others[0].CallAsync(new Ask(), 1.Seconds());
                Leads = _attempts == WinsAttempt;
                await timeout;
            }
        }
    }

    private sealed class Group : Cluster<SmallCluster.Handle>
    {
        private readonly Candidate _candidate;

        public Group(Trial trial, Candidate candidate)
            : base(trial)
        {
            Trial = trial;
            _candidate = candidate;
            Servers = [.. World.AddGroup("voter", trial.Servers, (node, _) => Boot(node)).Select(node => new SmallCluster.Handle(node))];
            ObserveElections(server => (candidate.Term, server.Id == 0 && candidate.Leads));
        }

        public Trial Trial { get; }

        public bool HasLeader => _candidate.Leads;

        private object Boot(INode node)
        {
            node.Handle((Ask _) => new Vote());
            if (node.Id == 0)
                node.Start(() => _candidate.RunAsync(node));
            return new object();
        }
    }
}
