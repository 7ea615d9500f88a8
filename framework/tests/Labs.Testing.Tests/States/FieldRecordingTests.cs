using Labs.Framework;
using Labs.Simulation;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.States;

public sealed class FieldRecordingTests
{
    private const string Source = """
        public sealed record Ping : IRequest<Ping>;
        public sealed record Entry(int Term, ReadOnlyMemory<byte> Command);
        public sealed record Link(object Next);
        public abstract record Op { public sealed record Get(int Key) : Op; }
        public sealed class Counter { public int Pings = 5; }
        public sealed class Host : IToyHost
        {
            private int _greeter = -1;
            public void Greeted(int from) => _greeter = from;
        }

        public sealed class Toy : IToy
        {
            private readonly INode _node;
            private readonly Dictionary<string, (string Value, int Version)> _table = new() { ["k"] = ("a\nb", 1) };
            private readonly HashSet<int> _seen = [4];
            private readonly HashSet<Op> _ops = [new Op.Get(1)];
            private readonly Dictionary<(int A, int B), ((int Round, int Id) Ballot, Op Op)> _votes =
                new() { [(1, 2)] = ((3, 4), new Op.Get(5)) };
            private readonly Queue<int> _queue = new(Enumerable.Range(0, 9));
            private readonly Channel<int> _inbox = Channel.CreateUnbounded<int>(new() { SingleReader = true });
            private readonly ChannelWriter<int> _outbox = Channel.CreateBounded<int>(3).Writer;
            private readonly TaskCompletionSource<int> _done = new();
            private readonly List<int> _long = [.. Enumerable.Range(0, 1000)];
            private readonly Link _chain = Enumerable.Range(0, 50).Aggregate((Link)null, (next, _) => new Link(next));
            private readonly byte[] _buffer = [(byte)'a'];
            private readonly Entry _entry;
            private readonly object _suite;
            private readonly AsyncLock _turn = new();
            private long _heard;
            private long _deadline;
            private int[] _noise = [];

            public Toy(INode node, Func<IToyHost, object> give)
            {
                _node = node;
                _entry = new Entry(1, _buffer);
                _suite = give(new Host());
                var counter = new Counter();
                node.Handle((Ping ping) => counter.Pings > 0 ? ping : null);
            }

            public string Last { get; private set; }

            public string Ask(string question)
            {
                Last = question;
                _turn.EnterAsync();
                _buffer[0] = (byte)'b';
                _inbox.Writer.TryWrite(1);
                _outbox.TryWrite(1);
                _heard = _node.Clock.GetTimestamp();
                _deadline = _heard + 300.Milliseconds().Ticks;
                if (int.TryParse(question, out int number))
                    _noise = [.. Enumerable.Repeat(number, 300)];
                return "";
            }
        }
        """;

    private static readonly SubmissionAssembly Image = FieldLab.Compile(Source);
    private static readonly Subject Toy = Subject.Load([Image]);
    private static readonly TrialResult Asked = FieldLab.Run(Toy, trial => AskAsync(trial, ["one", "two"]));

    [TestCase("Toy.Last = \"two\"")]
    [TestCase("Toy._table[\"k\"].Value = \"a\\nb\"")]
    [TestCase("Toy._seen[4] = present")]
    [TestCase("Toy._ops[Op.Get(1)] = present")]
    [TestCase("Toy._votes[(1, 2)].Ballot.Round = 3")]
    [TestCase("Toy._turn = held lock with 1 waiting")]
    [TestCase("Toy._queue = 9 items")]
    [TestCase("Toy._inbox = channel with 2 items")]
    [TestCase("Toy._outbox = channel with 2 items")]
    [TestCase("Toy._done = pending task")]
    [TestCase("Toy._entry.Command = \"b\"")]
    [TestCase("Toy._heard = time 2.000 s")]
    [TestCase("Toy._deadline = time 2.300 s")]
    [TestCase("Toy._long[999] = 999")]
    [TestCase("Toy._long[...] = the other items are left out")]
    [TestCase("Toy._chain.Next.Next.Next.Next.Next.Next.Next.Next.Next = (too deep, left out)")]
    [TestCase("Toy (captured).counter.Pings = 5")]
    [TestCase("Host._greeter = -1")]
    public void A_value_is_recorded_with_the_names_of_the_source(string expected) =>
        Assert.That(FieldLab.FinalValues(Asked.Run), Does.Contain(expected));

    [Test]
    public void A_value_on_one_line_has_the_name_of_its_kind() =>
        Assert.That(new FieldListing(Asked.Run).ChangesOf("Op").Single().Text, Does.Contain("Op.Get(Key=5)"));

    [Test]
    public void Nothing_of_the_suite_is_recorded() =>
        Assert.That(FieldLab.FinalValues(Asked.Run), Has.None.Match("secret|Wrapper|_node"));

    [Test]
    public void Nothing_of_a_reference_solution_is_recorded()
    {
        var own = Submissions.Compile("Labs.Own", Microsoft.CodeAnalysis.OptimizationLevel.Release, ["public class Own;"]);

        var result = FieldLab.Run(Subject.Load([own, Image with { IsReference = true }]), trial => AskAsync(trial, ["one"]));

        Assert.That(result.Verdict, Is.EqualTo(Verdict.Passed), $"{result.Run.Failure}");
        Assert.That(result.Run.Fields!.Paths, Is.Empty);
    }

    [Test]
    public void A_run_without_its_code_has_no_fields() => Assert.That(Asked.WithoutCode().Run.Fields, Is.Null);

    [Test]
    public void Two_calls_in_one_turn_are_two_changes_with_their_own_events()
    {
        var changes = new FieldListing(Asked.Run).ChangesOf("Last").Skip(1).ToList();

        var entries = Asked.Run.Trace.Where(happened => happened.Event == EventKind.Enter).ToList();
        Assert.That(changes.Select(change => change.Id), Is.EqualTo(entries.Select(entry => entry.Id)));
        Assert.That(changes[1].Text, Does.StartWith($"Toy.Last: \"one\" -> \"two\"  (event {entries[1].Id}, after Ask(\"two\")"));
    }

    [TestCase("k")]
    [TestCase("_table[k]")]
    [TestCase("Toy._table[\"k\"]")]
    public void A_field_is_found_by_the_end_of_its_path(string name) =>
        Assert.That(new FieldListing(Asked.Run).ChangesOf(name).Single().Text, Does.StartWith("Toy._table[\"k\"]: absent -> (Value="));

    [Test]
    public void A_full_log_says_so_and_still_has_the_final_values()
    {
        var run = FieldLab.Run(Toy, trial => AskAsync(trial, [.. Enumerable.Range(1, 700).Select(number => $"{number}")])).Run;

        Assert.That(run.Fields!.FullAt, Is.EqualTo(2.Seconds()));
        Assert.That(new FieldListing(run).ChangesOf("Last")[^1].Text, Does.Contain("-> \"700\"").And.Contain("too many to record"));
    }

    [Test]
    [Category("Thorough")]
    public void A_small_server_that_polls_fills_the_log_within_a_few_minutes()
    {
        const string Poller = """
            public sealed class Toy : IToy
            {
                public Toy(INode node) => node.Every(1.Milliseconds(), () => { });
                public string Ask(string question) => "";
            }
            """;

        var run = FieldLab.Run(Subject.Load([FieldLab.Compile(Poller)]), trial =>
        {
            trial.World.AddGroup("toy", 1, (node, _) => trial.Subject.Create<IToy>(node));
            return trial.World.Tester.Delay(160.Seconds());
        }).Run;

        Assert.That(run.Fields!.FullAt, Is.Not.Null);
    }

    [Test]
    public void Only_a_node_whose_code_asks_for_the_time_of_day_has_read_it()
    {
        const string Reader = """
            public sealed class Toy : IToy
            {
                private readonly DateTimeOffset _seen;
                public Toy(INode node) => _seen = node.Id == 1 ? node.Clock.GetUtcNow() : new(node.Clock.GetTimestamp(), TimeSpan.Zero);
                public string Ask(string question) => $"{_seen.Ticks}";
            }
            """;

        var run = FieldLab.Run(Subject.Load([FieldLab.Compile(Reader)]), trial =>
        {
            trial.World.AddGroup("toy", 2, (node, _) => trial.Subject.Create<IToy>(node));
            return trial.World.Tester.Delay(1.Seconds());
        }).Run;

        Assert.That(run.Fields!.TimeOfDayReaders, Is.EqualTo(["toy/1"]));
    }

    [Test]
    public void Any_graph_of_objects_is_read_whole_without_running_its_code_or_changing_the_run()
    {
        string source = File.ReadAllText(Path.Combine(Submissions.Root, "framework/tests/Labs.Testing.Tests/States/Graphs.cs.txt"));
        var graphs = Submissions.Load(Submissions.Compile(source));
        for (ulong seed = 1; seed <= 150; seed++)
        {
            var shown = FieldLab.Run(graphs, BuildAsync, seed);
            var plain = FieldLab.Run(graphs, BuildAsync, seed, keepsFields: false);

            Assert.That(shown.Verdict, Is.EqualTo(Verdict.Passed), $"seed {seed}: {shown.Run.Failure?.Reason}{shown.Run.Inconclusive}");
            Assert.That(FieldLab.FinalValues(shown.Run), Is.SupersetOf(shown.Console.TrimEnd().Split('\n')), $"seed {seed}");
            Assert.That(shown.Run.TraceHash, Is.EqualTo(plain.Run.TraceHash), $"seed {seed}");
            Assert.That(shown.Run.Trace, Is.EqualTo(plain.Run.Trace), $"seed {seed}");
            Assert.That(plain.Run.Fields, Is.Null);
        }

        static async Task BuildAsync(Trial trial)
        {
            var server = trial.World.AddGroup("toy", 1, (node, _) => trial.Subject.Create<IToy>(node))[0];
            foreach (string question in new[] { "first", "second", "third", "last" })
                await server.InvokeAsync((IToy toy) => toy.Ask(question));
        }
    }

    private static async Task AskAsync(Trial trial, string[] questions)
    {
        Func<IToyHost, object> give = host => new Wrapper(host, "secret");
        var server = trial.World.AddGroup("toy", 1, (node, _) => trial.Subject.Create<IToy>(node, give))[0];
        await trial.World.Tester.Delay(2.Seconds());
        await server.InvokeAsync((IToy toy) => string.Concat(questions.Select(toy.Ask)));
    }

    private sealed record Wrapper(IToyHost Host, string Secret);
}
