using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Trials;

/// <summary>Checks the outcome of a trial that meets a limit, with plans that cost little.</summary>
public sealed class OutcomeTests
{
    private const string Source = """
        using System;
        using System.Threading.Tasks;
        using Labs.Framework;
        using Labs.Simulation;
        using Labs.Testing;

        static class Rules
        {
            const string Path = "/course/labs/toy/tests/Rules.cs";
            public static readonly TimeRule Soon = Rule.Within("soon", "A", "Within {}.", 2.Seconds(), path: Path);
            public static readonly TimeRule Quick = Rule.Within("quick", "A", "Within {}.", 2.Seconds(), path: Path) with { IsAdvice = true };
        }

        public sealed class Bare(Trial trial) : Cluster(trial);

        public sealed record Large(byte[] Bytes);

        sealed class Limited : PlanSearch
        {
            readonly Bare _cluster;
            TimeSpan _answer;
            TimeRule _rule = Rules.Soon;
            bool _isOperation;
            string _end = "";
            int _count;

            public Limited(Bare cluster) : base(cluster)
            {
                _cluster = cluster;
                var server = World.AddGroup("server", 1, (node, _) => node)[0];
                Faults.Allow(Harm.Lose | Harm.Hold, [server]);
                Steps.Define("grow", () => { Scale.Grow(1000); Tick(_ => { }); });
                Steps.Define("each tick saves {} times", StepWord.Number(1, 1000), times => Tick(node => Save(node, times)));
                Steps.Define("each tick takes many steps", () => Tick(_ => Charge(100_000_000)));
                Steps.Define("the answer comes after {}", StepWord.Time, time => _answer = time);
                var peer = World.AddGroup("peer", 1, (node, _) => node)[0];
                Steps.Define("the answer needs a fast link", () => { _answer = 9000.Seconds(); Tick(_ => Ask(World.Now)); });
                Steps.Define("a client waits for it", () => _isOperation = true);
                Steps.Define("its limit is advice", () => _rule = Rules.Quick);
                Steps.Define("end with {}", StepWord.Text, end => _end = end);
                Steps.Define("count", () => _count++);
                Endings.OverBadLinks(0, [server], 1.Seconds(), _ => AnswerAsync());
                Scale.RepetitionsMax = 10;
                Scale.Allow(Dimensions.All, 0);

                void Ask(TimeSpan sent) => World.Network.Carry(server, peer, isReply: false, () =>
                {
                    if (World.Now - sent < 500.Milliseconds()) _answer = World.Now;
                });

                void Tick(Action<INode> work) => server.InvokeAsync((INode node) => node.Every(100.Milliseconds(), () => work(node)));
            }

            protected override int PendingOperations => _isOperation && World.Now < _answer ? 1 : 0;

            protected override void Draw() { }

            protected override async Task FinishAsync()
            {
                Repair();
                if (_end == "the checker's limit") throw new InconclusiveException("") { IsAtLimit = true };
                if (_end == "a doubt") throw new InconclusiveException("");
                if (_end == "an exception") throw new FormatException();
                if (_end == "a budget") throw new FailureException(FailureKind.Budget, "");
                if (_end == "advice") throw Rules.Quick.Broken("");
                if (_end == "a bug of size") Expect.Safety(_count < 50 && World.Now < 400.Seconds(), "it is too much");
                if (_end != "no wait") await AnswerAsync();
            }

            Task AnswerAsync() => _cluster.UntilAsync(_rule, "an answer", "the server", () => World.Now >= _answer);

            // Each save counts with the size that the state has at the end of the turn, so this is much work, but takes little time.
            static void Save(INode node, int times)
            {
                for (int i = 1; i < times; i++) node.Persister.Save(new Large([]));
                node.Persister.Save(new Large(new byte[100_000]));
            }

            // Really taking the steps would need seconds.
            static void Charge(long steps) => typeof(StepBudget)
                .GetMethod("Charge", System.Reflection.BindingFlags.Static | System.Reflection.BindingFlags.NonPublic)!.Invoke(null, [steps]);
        }

        public class S
        {
            [Scenario(Part = "A")] public Task Search_it(Bare cluster) => new Limited(cluster).RunAsync();

            [Scenario(Part = "A")] public Task Staged(Bare cluster) => Task.CompletedTask;
        }
        """;

    private const string Never = "the answer comes after 9000 s";
    private const string NeedsFastLink = "the answer needs a fast link";
    private const string ClientWaits = "a client waits for it";
    private const string BadLinks = "at the end, messages from and to server/0 keep taking 1 s";
    private const string BugOfSize = "end with \"a bug of size\"";
    private const string LongTime = "let 400 s pass, in which these nodes sleep: none";

    private static readonly Suite Suite = Submissions.LoadSuite(Source, ["Search_it", "Staged"]);
    private static readonly Subject Toy = Submissions.Load(Submissions.Toy());

    [TestCase("Passed", "grow")]
    [TestCase("Limit", "end with \"the checker's limit\"")]
    [TestCase("Scenario", "end with \"a doubt\"")]
    [TestCase("SuiteException", "end with \"an exception\"")]
    [TestCase("Budget", "end with \"a budget\"")]
    [TestCase("Scenario, at Budget", "grow", "end with \"a budget\"")]
    [TestCase("Scenario, at Undecided", "grow", "end with \"advice\"")]
    [TestCase("Limit, at SimulationLimit", "grow", "each tick takes many steps", "wait 30 s")]
    [TestCase("Liveness", "grow", "each tick takes many steps", "the answer comes after 10 s")]
    public void An_unchecked_trial_says_whether_a_limit_has_stopped_it(string expected, params string[] steps) =>
        Assert.That(Outcome(Run(steps)), Is.EqualTo(expected));

    [TestCase("Passed", "each tick takes many steps", NeedsFastLink)]
    [TestCase("Passed", "each tick saves 100 times", NeedsFastLink)]
    [TestCase("Liveness", "each tick takes many steps", Never)]
    public void Much_work_ends_bad_links_and_fails_a_trial_only_over_good_ones(string expected, string work, string answer)
    {
        var result = Run(["grow", work, answer, BadLinks]);

        Assert.That(Outcome(result), Is.EqualTo(expected));
        Assert.That(result.Run.Search!.HasRepairedLinksEarly);
    }

    [TestCase(5, "Limit, at HostLimit", Never)]
    [TestCase(100, "Hang", Never)]
    [TestCase(100, "Limit, at HostLimit", Never, "wait 20 s")]
    [TestCase(100, "Limit, at HostLimit", Never, "its limit is advice")]
    [TestCase(100, "Limit, at HostLimit", Never, BadLinks)]
    [TestCase(5, "Hang", Never, ClientWaits, "wait 20 s")]
    [TestCase(5, "Limit, at HostLimit", "the answer comes after 2 s", ClientWaits, "wait 20 s")]
    [TestCase(5, "Limit, at HostLimit", Never, ClientWaits, "end with \"no wait\"", "wait 20 s")]
    public void At_the_limit_of_the_host_only_an_overdue_answer_fails(int ticks, string expected, params string[] steps) =>
        Assert.That(Outcome(Run(["grow", .. steps], ticks)), Is.EqualTo(expected));

    [TestCase("Safety", BugOfSize, "wait 3600 s")]
    [TestCase("Safety", BugOfSize, "count", "repeat the last step 49 times, with the same texts")]
    [TestCase("Passed", BugOfSize, "count", "repeat the last step 48 times, with the same texts")]
    [TestCase("Limit, at Cap", BugOfSize, "grow", "each tick saves 500 times", LongTime)]
    [TestCase("Passed", "grow", "each tick saves 100 times", "let 2 s pass, in which these nodes sleep: none")]
    public void A_saved_plan_runs_as_it_is_written_or_is_not_checked(string expected, params string[] steps) =>
        Assert.That(Outcome(Run(steps)), Is.EqualTo(expected));

    [TestCase("", "grow")]
    [TestCase("Repetitions", "count", "repeat the last step 2 times, with the same texts")]
    [TestCase("Durations Lengths", "grow", LongTime, "in the next step, each text has 9 letters", "end with \"a\"")]
    public void The_steps_say_in_which_ways_a_trial_is_large(string expected, params string[] steps) =>
        Assert.That(string.Join(' ', Run(steps).Run.Search!.Dimensions), Is.EqualTo(expected));

    [TestCase("Search_it", true)]
    [TestCase("Staged", false)]
    public void Only_a_search_tolerates_unchecked_trials_and_only_a_grade_timeouts(string name, bool toleratesUnchecked)
    {
        var scenario = Suite.Find(name)!;

        Assert.That(VerdictRule.OfGrade(scenario), Is.EqualTo(new VerdictRule(Tolerance.Default, toleratesUnchecked)));
        Assert.That(VerdictRule.OfDebugging(scenario), Is.EqualTo(new VerdictRule(new Tolerance(0, 1), toleratesUnchecked)));
    }

    private static string Outcome(TrialResult result) => result switch
    {
        { Verdict: Verdict.Passed } => "Passed",
        { Verdict: Verdict.Failed } => $"{result.Run.Failure!.Kind}",
        { Run.Search.EarlyEnd: not EarlyEnd.None and var end } => $"{result.UncheckedCause}, at {end}",
        _ => $"{result.UncheckedCause}",
    };

    // The trial asks the host once in each tick of its server, which is ten times a second.
    private static TrialResult Run(string[] steps, int ticksUntilHostLimit = int.MaxValue)
    {
        int ticks = 0;
        var options = new TrialOptions { Schedule = Searching.CounterSearch.Plan(steps), IsNearHostLimit = IsNearLimit };
        return TrialRunner.Run(Suite.Find("Search_it")!, Toy, seed: 1, options);

        bool IsNearLimit()
        {
            ticks++;
            return ticks > ticksUntilHostLimit;
        }
    }
}
