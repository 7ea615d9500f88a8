using Labs.Framework;
using Labs.Simulation;
using Labs.Testing.Tests.States;
using Labs.Toy;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks that rows say what has happened, and that a short report keeps what matters.</summary>
public sealed class TrueRowTests
{
    private const string Source = """
        public sealed record Note(int Number) : IRequest<Noted>;
        public sealed record Noted(int Number);
        public sealed record Again : IRequest<Noted>;
        public sealed record Stored(string Text);

        public sealed class Toy : IToy
        {
            private readonly INode _node;
            private readonly List<string> _words = [];
            private readonly Noted _kept = new Noted(0);
            private System.Threading.ITimer? _timer;
            private Action? _callback = () => { };
            private int _number;
            public int A, B, C, D, E, F;
            public bool IsSet;

            public Toy(INode node)
            {
                _node = node;
                node.Handle((Note note) => OnNote(note));
                var finished = Task.FromResult(_kept);
                node.Handle((Again again) => finished); // registers
            }

            public string Ask(string command)
            {
                if (command == "start")
                    _timer = _node.Clock.CreateTimer(_ => { }, null, 60.Seconds(), 60.Seconds());
                if (command == "sleep")
                    _node.Start(async () => await _node.Delay(2.Seconds()));
                if (command == "clear")
                    _callback = null;
                if (command.StartsWith("add"))
                    _words.Add(command);
                if (command.StartsWith("add"))
                    _node.Persister.Save(new Stored(string.Concat(_words)), _node.Persister.Snapshot); // saves
                if (command == "set")
                    (IsSet, A, B, C, D, E, F) = (true, 1, 1, 1, 1, 1, 1);
                if (command == "connect")
                    _node.Connect("server/0");
                if (command == "throw")
                    throw new FormatException($"toy/1 sent {_kept}");
                if (command == "compact")
                    _node.Persister.Save(new Stored(""), new byte[7]);
                if (command == "again")
                    _ = _node.Others[0].CallAsync(new Again());
                if (command.StartsWith("note"))
                    _ = _node.Others[0].CallAsync(new Note(command.Length - 4));
                return $"{_timer is null} {_callback is null} {_number}";
            }

            private Noted OnNote(Note note)
            {
                if (note.Number == 0)
                    return _kept; // returns
                _number = note.Number; // sets
                return new Noted(_number);
            }
        }
        """;

    private static readonly Subject Toy = Subject.Load([FieldLab.Compile(Source)]);

    [TestCase("start", "_timer: null -> (an object)")]
    [TestCase("clear", "_callback: (an object) -> null")]
    public void A_field_with_a_timer_or_a_delegate_is_set_and_cleared(string command, string change)
    {
        var scene = ReportAfter(command).Diagnosis!.Scene;
        var call = scene.Index.Events.Last(happened => happened.Event == EventKind.Enter);

        Assert.That(new TurnRows(scene).RowOf(scene.Turns.OfEvent(call)).DetailLines, Has.Member(change));
    }

    [Test]
    public void A_Boolean_is_shown_beside_other_changes() =>
        Assert.That($"{ReportAfter("set")}", Does.Contain("A: 0 -> 1").And.Contain("IsSet: false -> true"));

    [TestCase("connect", "the nodes are toy/0, toy/1.")]
    [TestCase("throw", ": toy/1 sent Noted { Number = 0 }")]
    public void The_message_of_an_exception_stays_as_it_was_thrown(string command, string message)
    {
        var report = ReportAfter(command);

        string[] texts = [report.Reason, Story.Sentences(report.Diagnosis!.Scene.Run)[^1].Text];
        Assert.That(texts, Is.All.StartsWith("server 0 threw ").And.All.Contains(message));
    }

    [Test]
    public void A_story_writes_a_record_as_a_timeline_does()
    {
        var run = ReportAfter("wait").Diagnosis!.Scene.Run;
        var told = TraceEvent.Of(TimeSpan.Zero, "tester", EventKind.Story, "Note { Number = 1 } is lost") with { Id = 1 };

        Assert.That(Story.Of(run with { Trace = [told] }), Has.One.EndsWith("Note(Number=1) is lost"));
    }

    [Test]
    public void A_long_collection_names_its_new_item() =>
        Assert.That($"{ReportAfter("add the first word", "add the second word", "add third")}", Does.Contain("(new: [2]=\"add third\")"));

    [Test]
    public void A_rule_says_why_a_check_has_another_limit()
    {
        var few = Rule.AtMost("few", "A", "At most {} calls.", 3000);
        var soon = Rule.Within("soon", "A", "Within {}.", 2.Seconds());

        using var scope = Assert.EnterMultipleScope();
        Assert.That(few.Times(1).Describe("").Demand, Is.EqualTo("At most 3,000 calls."));
        Assert.That(few.Plus(69).Describe("").Demand, Does.Contain("Here the limit is 3,069, because"));
        Assert.That(few.Times(2).Plus(6000).Describe("").Demand, Does.Contain("Here the limit is 12,000, because"));
        Assert.That(few.Times(4).Describe("").Demand, Does.Contain("Here the limit is 12,000 (4 times 3,000), because"));
        Assert.That(soon.Plus(3.Seconds()).Describe("").Demand, Does.Contain("Here the limit is 5 s, because"));
        Assert.That(soon.Plus(-2.Seconds()).Describe("").Demand, Is.EqualTo("Within 2 s."));
    }

    [Test]
    public void A_delay_that_has_ended_early_names_the_change_of_the_clock([Values] bool slowsDown)
    {
        var report = Report(async server =>
        {
            await AskAsync(server, "sleep");
            server.SetClockDrift(slowsDown ? -500_000 : 0);
            await Polling.WithinAsync(server.World, 5.Seconds(), "a leader", () => Task.FromResult<string?>(null));
        });

        var end = report.Diagnosis!.Scene.Index.Events.Single(happened => happened.Variant == EventVariant.LastTimer);
        Assert.That(end.Text, slowsDown ? Does.Contain("its clock's speed had changed at 1.000 s") : Does.Not.Contain("clock"));
    }

    [Test]
    public void The_line_below_a_change_has_made_it() =>
        Assert.That(TurnOfArrival("note!!").Source?.Line, Is.EqualTo(LineOf("sets")));

    [Test]
    public void A_turn_does_not_get_the_line_that_has_made_its_reply_earlier() =>
        Assert.That(TurnOfArrival("note").Source?.Line, Is.EqualTo(LineOf("returns")));

    [Test]
    public void A_reply_whose_line_is_unknown_names_none_and_is_not_taken_for_the_suites()
    {
        var scene = ReportAfter("wait", "again", "wait").Diagnosis!.Scene;
        var call = scene.Index.Calls.Single();

        Assert.That((call.Reply!.Source, call.Reply.Caller?.Line), Is.EqualTo(((SourceLine?)null, (int?)LineOf("registers"))));
        Assert.That(CallSelector.IsToSuite([call]), Is.False);
        var ofForeignHandler = new EvidenceRedactor(scene.Index, isOwn: line => line == call.Send.Source);
        Assert.That(ofForeignHandler.Redact(new ReplyRows(scene).RowOf(call, "Again")), Is.Null);
    }

    [Test]
    public void An_answer_does_not_get_the_line_that_has_made_it_earlier()
    {
        var scene = ReportAfter("wait", "note", "wait").Diagnosis!.Scene;

        Assert.That(new ReplyRows(scene).RowOf(scene.Index.Calls.Single(), "Note").Source?.Line, Is.EqualTo(LineOf("returns")));
    }

    [Test]
    public void A_finished_delay_has_no_mark_if_the_suite_names_no_late_server()
    {
        var report = Report(async server =>
        {
            await AskAsync(server, "note");
            await AskAsync(server, "sleep");
            await Polling.WithinAsync(server.World, 5.Seconds(), "the other server", () => Task.FromResult<string?>(null));
        });

        Assert.That(report.Diagnosis!.Lead, Is.Null);
    }

    [Test]
    public void A_full_disk_shows_the_last_snapshot_and_the_save_that_went_over_the_limit()
    {
        var small = Rule.AtMost("small", "A", "A server saves at most {} bytes.", 100);

        string report = Report(async server =>
        {
            foreach (string command in new[] { "compact", "add a", $"add {new string('b', 100)}", "add c" })
                await AskAsync(server, command);
            small.CheckDisk(server, (state, _) => state, "bytes of saved state");
        }).ToString();

        using var scope = Assert.EnterMultipleScope();
        Assert.That(report, Does.Contain("0.000 s  server 0  saves its last snapshot: the snapshot has 7 bytes"));
        Assert.That(report, Does.Match($@"2.000 s  server 0  goes over the limit of 100, .*\n +Subject.cs:{LineOf("saves")}\n"));
        Assert.That(report, Does.Contain("ends with _words = 3 items"));
    }

    [Test]
    public void A_long_report_leaves_out_only_its_background_and_says_so()
    {
        var report = ReportAfter("add a");
        var restart = new Evidence("restarts", report.Diagnosis!.Scene.FailureEvent) { Source = null };
        var withLine = restart with { Text = "votes", Source = new SourceLine("Subject.cs", 7) };
        var links = restart with { Text = "can't reach server 1" };
        var background = restart with { Text = string.Concat(Enumerable.Repeat("crashes ", 250)), Relevance = Relevance.Background };
        report = report with
        {
            Violation = new Violation("it went wrong", Rule: "votes") { Demand = "A server votes once." },
            Commands = ["./lab replay toy"],
            Diagnosis = report.Diagnosis with { Evidence = [restart, withLine, links, background] },
        };

        string timeline = string.Join('\n', new ReportLayout(report).Timeline());
        string body = string.Join('\n', new ReportLayout(report).Body());

        Assert.That(timeline, Does.Contain("Subject.cs:7").And.Contain("can't reach server 1").And.Not.Contain("crashes"));
        Assert.That(body, Does.Contain("rule     votes: A server votes once."));
        Assert.That(body, Does.Contain("1 fact is left out").And.Contain("./lab replay toy --verbose"));
        var brief = report.Diagnosis with { Evidence = [restart, background with { Text = "crashes" }] };
        var withLongRule = report with { Diagnosis = brief, Violation = report.Violation with { Demand = new string('x', 4_000) } };
        Assert.That($"{withLongRule}", Does.Contain("crashes").And.Not.Contain("--verbose"));
        var withSecretSeed = new ReportLayout(report with { Commands = [] }).Timeline();
        Assert.That(string.Join('\n', withSecretSeed), Does.Contain("1 fact is left out").And.Not.Contain("replay"));
    }

    [TestCase("*Read your writes* and **monotonic reads**: a get", "Read your writes and monotonic reads: a get")]
    [TestCase("It returns `null`, as [`Get`](README.md#get) does.", "It returns null, as Get does.")]
    [TestCase("At most 2 * n * m calls of `a*b*c`.", "At most 2 * n * m calls of a*b*c.")]
    public void A_rule_has_no_Markdown(string sentence, string text) =>
        Assert.That(new Violation("", Rule: "id") { Demand = sentence }.RuleText(), Is.EqualTo($"id: {text}"));

    private static int LineOf(string comment) =>
        FieldLab.FirstLine + Array.FindIndex(Source.Split('\n'), line => line.Contains($"// {comment}", StringComparison.Ordinal));

    private static Evidence TurnOfArrival(string command)
    {
        var scene = ReportAfter("wait", command, "wait").Diagnosis!.Scene;
        var arrival = scene.Index.Events.Single(happened => happened.Event == EventKind.Receive);
        return new TurnRows(scene).RowOf(scene.Turns.OfEvent(arrival));
    }

    private static async Task AskAsync(SimulatedNode server, string command)
    {
        await server.InvokeAsync((IToy toy) => toy.Ask(command));
        await server.World.Tester.Delay(1.Seconds());
    }

    private static FailureReport ReportAfter(params string[] commands) => Report(async server =>
    {
        foreach (string command in commands[..^1])
            await AskAsync(server, command);
        await server.InvokeAsync((IToy toy) => server.World.Fail(FailureKind.Safety, $"it says {toy.Ask(commands[^1])}"));
    });

    private static FailureReport Report(Func<SimulatedNode, Task> steps)
    {
        var result = FieldLab.Run(Toy, trial => steps(trial.World.AddGroup("toy", 2, (node, _) => trial.Subject.Create<IToy>(node))[0]));
        return FailureReport.Of(FieldLab.Scenario, result);
    }
}
