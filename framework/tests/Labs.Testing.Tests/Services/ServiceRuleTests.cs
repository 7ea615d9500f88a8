using NUnit.Framework;

namespace Labs.Testing.Tests;

/// <summary>Checks that each rule of a declared service rejects a wrong clerk.</summary>
[Category("Thorough")]
public sealed class ServiceRuleTests
{
    private const string OneClient = "One_client_gets_right_answers";
    private const string Search = "Search_in_all_situations";
    private const string Hangs = "await node.Delay(100_000.Seconds());";

    private static readonly string[] Listed =
        [OneClient, "Concurrent_clients_get_right_answers", "The_service_works_with_all_faults", Search];

    private static readonly Subject Any = Submissions.Load(Submissions.Toy());

    // The clerk asks only server 0, and waits too briefly for slow messages. So two cases need no further bug.
    private static readonly Dictionary<string, (string Bug, string Scenario, string Step)> Cases = new()
    {
        ["linearizable"] = ("raises = false;", OneClient, "wait 1 s"),
        ["answer"] = (Hangs, OneClient, "wait 1 s"),
        ["after-faults"] = (Hangs, Search, "wait 1 s"),
        ["servers-away"] = ("", Search, "at the end, these nodes stay down: server/0"),
        ["bad-links"] = ("", Search, "at the end, messages from and to server/0 keep taking 50 ms"),
    };

    private static IEnumerable<string> Ids => Cases.Keys;

    [Test]
    public void Each_rule_has_a_case() => Assert.That(Ids, Is.EquivalentTo(Load(bug: "").Rules.Select(rule => rule.Id)));

    [TestCaseSource(nameof(Ids))]
    public void A_wrong_clerk_breaks_the_rule(string id)
    {
        var (bug, scenario, step) = Cases[id];
        var options = new TrialOptions { Schedule = Searching.CounterSearch.Plan(step) };

        var run = TrialRunner.Run(Load(bug).Find(scenario)!, Any, seed: 1, options).Run;

        Assert.That(run.Failure?.Rule ?? run.Advice?.Rule, Is.EqualTo(id), run.Failure?.Reason ?? run.Inconclusive);
    }

    [Test]
    public void Advice_does_not_excuse_an_operation_that_never_returns()
    {
        var options = new TrialOptions { Schedule = Searching.CounterSearch.Plan(Cases["bad-links"].Step) };

        var run = TrialRunner.Run(Load(Hangs).Find(Search)!, Any, seed: 1, options).Run;

        Assert.That(run.Failure?.Reason, Does.StartWith("even after the end of all faults"));
    }

    [Test]
    public void A_write_that_still_waits_for_its_answer_may_have_been_seen()
    {
        var suite = Load($$"""if (raises) { await node.Connect("server/0").CallAsync(new Flag(true)); {{Hangs}} }""");
        var plan = Searching.CounterSearch.Plan("client/0 calls raise()", "wait 1 s", "client/1 calls look()", "wait 1 s");

        var run = TrialRunner.Run(suite.Find(Search)!, Any, seed: 1, new TrialOptions { Schedule = plan }).Run;

        Assert.That(run.Failure?.Rule, Is.EqualTo("after-faults"), run.Failure?.Reason ?? run.Inconclusive);
    }

    private static Suite Load(string bug) => Submissions.LoadSuite($$"""
        using System.Threading.Tasks; using Labs.Framework; using Labs.Testing;

        public sealed record Flag(bool IsRaised) : IRequest<Flag>;

        public sealed class Flags : Service<INode, bool>
        {
            public Flags(Trial trial) : base(trial, initial: false)
            {
                AddServers(Harm.Crash | Harm.Messages, Serve);
                AddClients(Harm.Messages, node => node);
                MayBeAway = _ => 1;
                Parts = ("A", "B", "A");
                Write("raise", node => AskAsync(node, true), _ => true);
                Read("look", node => AskAsync(node, false), isRaised => isRaised);
            }

            static object Serve(INode node)
            {
                bool isRaised = false;
                node.Handle((Flag flag) => new Flag(isRaised |= flag.IsRaised));
                return node;
            }

            static async Task<bool> AskAsync(INode node, bool raises)
            {
                {{bug}}
                for (; ; await node.Delay(1.Seconds()))
                {
                    var flag = await node.Connect("server/0").CallAsync(new Flag(raises), 40.Milliseconds());
                    if (flag is not null) return flag.IsRaised;
                }
            }
        }
        """, Listed);
}
