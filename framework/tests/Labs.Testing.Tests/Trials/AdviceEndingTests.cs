using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Trials;

/// <summary>Checks that a search is repaired and read after its ending has broken a rule of advice.</summary>
public sealed class AdviceEndingTests
{
    // The client gives up each call after 100 ms, so it gets no answer over a slow link.
    private const string Source = """
        using System.Threading.Tasks;
        using Labs.Framework;
        using Labs.Simulation;
        using Labs.Testing;

        static class Rules
        {
            const string Path = "/course/labs/toy/tests/Rules.cs";
            public static readonly Rule Right = Rule.Safety("right", "A", "Answers are right.", path: Path);
            public static readonly TimeRule Slow = Rule.Within("slow", "A", "In {}.", 5.Seconds(), path: Path) with { IsAdvice = true };
        }

        public sealed record Ping : IRequest<Ping>;

        public sealed class Bare(Trial trial) : Cluster(trial);

        sealed class Pinging : PlanSearch
        {
            string _bug = "";

            public Pinging(Bare cluster) : base(cluster)
            {
                var servers = World.AddGroup("server", 1, (node, _) => { node.Handle((Ping ping) => ping); return node; });
                var client = World.AddClients("client", 1, (node, _) => node)[0];
                Steps.Define("have {}", StepWord.Text, bug => _bug = bug);
                Endings.Quiet(1, () => cluster.UntilAsync(Rules.Slow, "a miracle", "all", () => false));
                Endings.OverBadLinks(1, servers, 1.Seconds(), _ =>
                    cluster.WithinAsync(Rules.Slow, "an answer", "the client", client.InvokeAsync((INode node) => PingAsync(node))));
            }

            protected override void Draw() { }

            protected override async Task FinishAsync() => Rules.Right.Check(_bug != "a wrong read", "it is wrong");

            async Task PingAsync(INode node)
            {
                while (await node.Connect("server/0").CallAsync(new Ping(), 100.Milliseconds()) is null || _bug == "no answer")
                    await node.Delay(50.Milliseconds());
            }
        }

        public class S
        {
            [Scenario(Part = "A")] public Task Search_it(Bare cluster) => new Pinging(cluster).RunAsync();

            [Scenario(Part = "A")]
            public async Task Staged(Bare cluster)
            {
                await cluster.UntilAsync(Rules.Slow, "a miracle", "all", () => false);
                Rules.Right.Check(false, "there was no miracle");
            }
        }
        """;

    private const string SlowLinks = "at the end, messages from and to server/0 keep taking 1 s";
    private const string Quiet = "at the end, no new operation begins";

    private static readonly Suite Suite = Submissions.LoadSuite(Source, ["Search_it", "Staged"]);
    private static readonly Subject Toy = Submissions.Load(Submissions.Toy());

    [Test]
    public void A_staged_check_that_fails_after_advice_proves_nothing()
    {
        var run = TrialRunner.Run(Suite.Find("Staged")!, Toy, seed: 1).Run;

        Assert.That(run.Inconclusive, Does.Contain("there was no miracle"));
    }

    [TestCase(SlowLinks, "no bug", null)]
    [TestCase(SlowLinks, "a wrong read", FailureKind.Safety)]
    [TestCase(SlowLinks, "no answer", FailureKind.Liveness)]
    [TestCase(Quiet, "no bug", null)]
    [TestCase(Quiet, "a wrong read", FailureKind.Safety)]
    public void Advice_hides_no_bug(string ending, string bug, FailureKind? expected)
    {
        var plan = Searching.CounterSearch.Plan($"have \"{bug}\"", ending);

        var run = TrialRunner.Run(Suite.Find("Search_it")!, Toy, seed: 1, new TrialOptions { Schedule = plan }).Run;

        Assert.That(run.Inconclusive, Is.Null);
        Assert.That(run.Advice?.Rule, Is.EqualTo("slow"));
        Assert.That(run.Failure?.Kind, Is.EqualTo(expected));
    }
}
