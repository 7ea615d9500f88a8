using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Trials;

/// <summary>Crosses each way in which a trial can stop with each kind of bug.</summary>
public sealed class EarlyEndTests
{
    private const string Server = """
        using System;
        using System.Threading.Tasks;
        using Labs.Framework;
        using Labs.Toy;

        public sealed class Toy(INode node) : IToy
        {
            public string Ask(string bug)
            {
                while (bug == "a loop that logs") node.Log("again");
                if (bug == "a loop that yields") node.Start(async () => { while (true) await Task.Yield(); });
                if (bug == "an exception") throw new InvalidOperationException();
                if (bug == "a long turn") for (int step = 0; step < 60_000_000; step++) { }
                return bug == "an endless recursion" ? Recurse(0) + "!" : "";
            }

            // A full stack stays until the process ends. If it has few frames, it doesn't slow down each garbage collection.
            int Recurse(int depth)
            {
                Span<byte> room = stackalloc byte[8192];
                return Recurse(depth + 1) + room[0];
            }
        }
        """;

    // The suite never checks a history itself.
    private const string Source = """
        using System;
        using System.Threading.Tasks;
        using Labs.Checking;
        using Labs.Framework;
        using Labs.Simulation;
        using Labs.Testing;
        using Labs.Toy;

        static class Rules
        {
            const string Path = "/course/labs/toy/tests/Rules.cs";
            public static readonly Rule Right = Rule.Safety("right", "A", "Answers are right.", path: Path);
            public static readonly Rule Soon = Rule.Progress("soon", "A", "Answers come.", path: Path);
            public static readonly Rule Neat = Rule.Safety("neat", "A", "State is neat.", path: Path) with { IsAdvice = true };
            public static readonly TimeRule InTime = Rule.Within("in-time", "A", "Within {}.", 500.Seconds(), path: Path);
            public static readonly AmountRule Calls = Rule.AtMost("calls", "A", "At most {}.", 10, path: Path);
        }

        public sealed class Bare(Trial trial) : Cluster(trial)
        {
            public object Create(INode node) => Subject.Create<IToy>(node);
        }

        public sealed record Large(byte[] Bytes);

        sealed class Client(SimulatedNode node) : NodeHandle(node, "client");

        sealed class Stopping : PlanSearch
        {
            readonly SimulatedNode _server;
            readonly SimulatedNode _busy;
            readonly Bare _cluster;
            string _bugAtEnd = "no bug";
            bool _isEndless;
            TimeSpan _rest;

            public Stopping(Bare cluster) : base(cluster)
            {
                _server = World.AddGroup("server", 1, (node, _) => cluster.Create(node))[0];
                _busy = World.AddGroup("busy", 1, (node, _) => node)[0];
                _cluster = cluster;
                Steps.Define("the final reads show {}", StepWord.Text, bug => _bugAtEnd = bug);
                Steps.Define("grow", () => Scale.Grow(1));
                Steps.Define("show {}", StepWord.Text, bug => { Show(bug); Time.WaitUntil(TimeSpan.Zero, () => false); });
                Steps.Define("stop at {}", StepWord.Text, Stop);
            }

            protected override void Draw() { }

            protected override async Task FinishAsync()
            {
                Repair();
                await _cluster.PassAsync(_rest);
                if (_isEndless) await _cluster.UntilAsync(Rules.InTime, "an answer", "the server", () => false);
                Show(_bugAtEnd);
                await _cluster.PassAsync(1.Milliseconds());
            }

            void Show(string bug)
            {
                var (client, plain) = (new Client(_server), new ClientHistory(World, SequentialModel.Kv, _ => Rules.Right));
                plain.Begin(client, OperationKind.Put, "k", "pending");
                plain.End(plain.Begin(client, OperationKind.Get, "k"), bug == "a wrong get" ? "invented" : "pending");
                var versioned = new VersionedHistory(World, _ => Rules.Right);
                var result = bug == "a wrong refusal" ? OperationResult.Version : OperationResult.Ok;
                versioned.EndPut(versioned.BeginPut(client, "k", "a", 0), OperationResult.Ok, "");
                versioned.EndPut(versioned.BeginPut(client, "k", "b", 1), result, "");
                World.AtAnyEnd(() => Rules.Right.Check(bug != "a wrong answer in the lab's own history", "it is wrong"));
                _server.InvokeAsync((IToy toy) => toy.Ask(bug));
            }

            void Stop(string stop)
            {
                Rules.Calls.Check(World, stop == "a budget" ? 11 : 0, "calls");
                Rules.Neat.Check(stop != "advice", "it is untidy");
                Rules.Soon.Check(stop != "a timeout", "it is late");
                if (stop == "an inconclusive check") throw new InconclusiveException("who knows");
                if (stop == "an exception of the scenario") throw new AggregateException(new FormatException("the cause"));
                _rest = stop == "the cap" ? 2.Seconds() : TimeSpan.Zero;
                _isEndless = stop == "work without an answer";
                if (_isEndless || stop == "the cap") Work(SaveAgainAndAgain, 2.Seconds());
                if (stop == "the limit of log lines") Work(node => { for (int line = 0; line <= 100_000; line++) node.Log("a"); }, 1.Seconds());
                if (stop is "the total of events" or "the host's limit") Work(node => node.Every(1.Milliseconds(), () => { }), 2.Seconds());
                if (stop == "advice, with too long a history")
                {
                    World.AtAnyEnd(() => throw new InconclusiveException("too long"));
                    throw Rules.Neat.Broken("it is untidy");
                }
            }

            // Each save counts with the size that the state has at the end of the turn, so this is much work, but takes little time.
            static void SaveAgainAndAgain(INode node) => node.Every(250.Milliseconds(), () =>
            {
                for (int i = 0; i < 200; i++) node.Persister.Save(new Large([]));
                node.Persister.Save(new Large(new byte[500_000]));
            });

            void Work(Action<INode> work, TimeSpan time)
            {
                _busy.InvokeAsync(work);
                Time.WaitUntil(time, () => false);
            }
        }

        public class S
        {
            [Scenario(Part = "A")] public Task Search_it(Bare cluster) => new Stopping(cluster).RunAsync();

            [Scenario(Part = "A")]
            public async Task Forgotten(Bare cluster) => cluster.World.NextMoment();
        }
        """;

    private static readonly Suite Suite = Submissions.LoadSuite(Source, ["Search_it", "Forgotten"]);
    private static readonly Subject Toy = Submissions.Load(Submissions.Compile(Server));

    // Each stop has the outcome that a correct solution gets.
    private static readonly Ending[] Stops =
    [
        new("the end", IsLarge: false, "passed"),
        new("the end", IsLarge: true, "passed"),
        new("a timeout", IsLarge: false, "Liveness"),
        new("a timeout", IsLarge: true, "Liveness"),
        new("a budget", IsLarge: false, "Budget"),
        new("a budget", IsLarge: true, "passed"),
        new("the limit of log lines", IsLarge: true, "passed"),
        new("the limit of log lines", IsLarge: false, "passed"),
        new("advice", IsLarge: false, "passed, with the advice neat"),
        new("advice, with too long a history", IsLarge: false, "inconclusive"),
        new("advice, with too long a history", IsLarge: true, "inconclusive: Undecided"),
        new("an inconclusive check", IsLarge: false, "inconclusive"),
        new("an inconclusive check", IsLarge: true, "inconclusive: Undecided"),
        new("the total of events", IsLarge: false, "BusyLoop"),
        new("the total of events", IsLarge: true, "inconclusive: SimulationLimit"),
        new("an exception of the scenario", IsLarge: false, "inconclusive"),
        new("work without an answer", IsLarge: true, "Liveness"),
        new("the cap", IsLarge: true, "inconclusive: Cap"),
        new("the host's limit", IsLarge: false, "passed"),
        new("the host's limit", IsLarge: true, "inconclusive: HostLimit"),
    ];

    private static readonly Bug[] Bugs =
    [
        new("no bug", null),
        new("a wrong get", FailureKind.Safety),
        new("a wrong refusal", FailureKind.Safety),
        new("a wrong answer in the lab's own history", FailureKind.Safety),
        new("a loop that logs", FailureKind.BusyLoop),
        new("a loop that yields", FailureKind.BusyLoop),
        new("an endless recursion", FailureKind.BusyLoop),
        new("an exception", FailureKind.Exception),
    ];

    [Test]
    [Category("Thorough")]
    public void A_bug_fails_a_trial_however_it_stops([ValueSource(nameof(Stops))] Ending stop, [ValueSource(nameof(Bugs))] Bug bug) =>
        Assert.That(Outcome(stop, bug.Name), Is.EqualTo(bug.Kind?.ToString() ?? stop.Outcome));

    [Test]
    public void A_bug_that_only_the_final_reads_show_never_passes([ValueSource(nameof(Stops))] Ending stop)
    {
        var verdict = Run(stop, "a wrong get", isShownAtEnd: true).Verdict;

        bool reachesEnd = stop.Outcome.StartsWith("passed", StringComparison.Ordinal);
        Assert.That(verdict, reachesEnd ? Is.EqualTo(Verdict.Failed) : Is.Not.EqualTo(Verdict.Passed));
    }

    // A limit of time or memory reaches a trial only as the moment from which the host says that it is near.
    [Test]
    [Category("Thorough")]
    public void A_lower_limit_of_the_host_never_turns_a_failure_into_a_pass()
    {
        var random = new Random(70);
        var verdicts = new HashSet<Verdict>();
        Ending[] large = [.. Stops.Where(stop => stop.IsLarge)];
        for (int round = 0; round < 60; round++)
        {
            var stop = large[random.Next(large.Length)];
            var bug = Bugs[random.Next(1, Bugs.Length)];
            bool isShownAtEnd = random.Next(3) > 0;
            int limit = random.Next(1 << random.Next(13));
            int used = 0;

            var verdict = Run(stop, bug.Name, isShownAtEnd, IsNearLimit).Verdict;

            Assert.That(verdict, Is.Not.EqualTo(Verdict.Passed), $"{bug} and {stop}, with the limit {limit}");
            verdicts.Add(verdict);

            bool IsNearLimit()
            {
                used++;
                return used > limit;
            }
        }

        Assert.That(verdicts, Is.EquivalentTo([Verdict.Failed, Verdict.Inconclusive]));
    }

    [Test]
    public void Work_without_an_answer_breaks_the_rule_of_the_wait()
    {
        var failure = Run(new Ending("work without an answer", IsLarge: true, ""), "no bug").Run.Failure;

        Assert.That(failure?.Rule, Is.EqualTo("in-time"));
        Assert.That(failure?.Reason, Does.StartWith("no answer after the faults: ").And.Contain("waiting for an answer (the server)"));
    }

    [Test]
    public void A_scenario_that_throws_shows_the_innermost_exception() => Assert.That(
        Run(new Ending("an exception of the scenario", IsLarge: false, ""), "no bug").Run.Inconclusive,
        Does.Contain("FormatException: the cause"));

    [TestCase(false, "BusyLoop")]
    [TestCase(true, "passed")]
    public void A_large_trial_allows_more_steps_at_one_instant(bool isLarge, string expected) =>
        Assert.That(Outcome(new Ending("the end", isLarge, ""), "a long turn"), Is.EqualTo(expected));

    [Test]
    public void A_history_without_a_check_is_noticed()
    {
        Assert.That(TrialRunner.Run(Suite.Find("Forgotten")!, Toy, seed: 1).Run.HasUncheckedHistory, Is.True);
        Assert.That(Run(new Ending("the end", IsLarge: false, ""), "no bug").Run.HasUncheckedHistory, Is.False);
    }

    private static string Outcome(Ending stop, string bug) => Run(stop, bug) switch
    {
        { Run.Failure: { } failure } => $"{failure.Kind}",
        { Verdict: Verdict.Inconclusive, Run.Search.EarlyEnd: not EarlyEnd.None and var end } => $"inconclusive: {end}",
        { Verdict: Verdict.Inconclusive } => "inconclusive",
        { Run.Advice: { } advice } => $"passed, with the advice {advice.Rule}",
        _ => "passed",
    };

    // A loop passes the cap, the host's limit and the limit of log lines while it runs.
    private static TrialResult Run(Ending stop, string bug, bool isShownAtEnd = false, Func<bool>? isNearHostLimit = null)
    {
        string[] steps =
        [
            stop.IsLarge ? "grow" : "wait 0 ms",
            isShownAtEnd ? $"the final reads show \"{bug}\"" : $"show \"{bug}\"",
            $"stop at \"{stop.Name}\"",
        ];
        var options = new TrialOptions
        {
            Schedule = Searching.CounterSearch.Plan(steps),
            EventLimit = stop.Name != "the total of events" ? null : bug == "a loop that yields" ? 205_000 : 1000,
            IsNearHostLimit = isNearHostLimit ?? (() => stop.Name == "the host's limit"),
        };
        return TrialRunner.Run(Suite.Find("Search_it")!, Toy, seed: 1, options);
    }

    public sealed record Ending(string Name, bool IsLarge, string Outcome)
    {
        public override string ToString() => $"{Name} in a {(IsLarge ? "large" : "usual")} trial";
    }

    public sealed record Bug(string Name, FailureKind? Kind)
    {
        public override string ToString() => Name;
    }
}
