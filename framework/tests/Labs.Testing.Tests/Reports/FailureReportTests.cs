using Labs.Simulation;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Tests the report on a trial that did not pass.</summary>
public sealed class FailureReportTests
{
    private const string Details = """
        System.InvalidOperationException: no more greetings
           at Labs.Wire.Shape.Of[T]() in /repo/framework/Labs.Wire/Shape.cs:line 12
           at System.Collections.Generic.Dictionary`2.Get()
           at Labs.Toy.Toy.Greet() in Toy.cs:line 20
           at System.Linq.Enumerable.Sum()
           at Labs.Toy.Toy.OnHello(Hello hello) in Toy.cs:line 12
        --- End of stack trace from previous location ---
           at Labs.Toy.Toy.GreetAsync() in Toy.cs:line 44
           at Labs.Simulation.Incarnation.Receive() in /repo/framework/Labs.Simulation/Incarnation.cs:line 41
           at Labs.Toy.Tests.ToyCluster.Make() in ToyCluster.cs:line 1
        """;

    private static readonly Scenario Greeting =
        Suite.Load(typeof(Labs.Toy.Tests.ToyCluster).Assembly).Scenarios.First(scenario => scenario.Name == "Servers_greet_each_other");

    [TestCase(ViolationTopic.MissingMethod, "anything", true)]
    [TestCase(ViolationTopic.MissingClass, "", true)]
    [TestCase(ViolationTopic.Other, "System.NotImplementedException: not written yet", false)]
    public void Only_the_topic_of_a_failure_says_that_code_is_missing(ViolationTopic topic, string details, bool isUnwritten)
    {
        var violation = new Violation("no class implements anything") { Topic = topic };
        var result = TrialResult.WithoutRun(1, Failure.Of(FailureKind.Exception, violation, TimeSpan.Zero, details));

        Assert.That((result.IsUnwritten(), OptionalPart.IsMissing(result)), Is.EqualTo((isUnwritten, false)));
    }

    [TestCase("Toy.Greet", "toy/1: System.NotImplementedException: Toy.Greet", ViolationTopic.MissingMethod)]
    [TestCase("No public class", "Labs.Testing.SubjectException: No public class", ViolationTopic.MissingClass)]
    [TestCase("no class implements IToy", "Labs.Testing.SubjectException: no class implements IToy", ViolationTopic.MissingPart)]
    [TestCase("toy/1 threw", "System.InvalidOperationException: System.NotImplementedException: ", ViolationTopic.Other)]
    public void A_failure_from_an_old_journal_gets_its_topic_from_its_text(string reason, string details, ViolationTopic topic) =>
        Assert.That(new Failure(FailureKind.Exception, reason, TimeSpan.Zero, details).Violation.Topic, Is.EqualTo(topic));

    [Test]
    public void A_report_shows_the_failure_its_code_and_the_commands_that_repeat_it()
    {
        var events = new List<TraceEvent>
        {
            new(TimeSpan.Zero, "tester", "start", ""),
            new(TimeSpan.FromTicks(12_345_678), "toy/0", "send", "Hello { From = 0 } to toy/1"),
            new(TimeSpan.FromTicks(12_345_999), "toy/1", "throw", "InvalidOperationException at Toy.OnHello in Toy.cs:line 12")
            {
                Type = "InvalidOperationException",
                Source = new SourceLine("Toy.cs", 12),
            },
            new(TimeSpan.FromTicks(12_345_999), "toy/1", "throw", "InvalidOperationException at Toy.GreetAsync in Toy.cs:line 44")
            {
                Type = "InvalidOperationException",
            },
            new(TimeSpan.FromTicks(12_345_999), "toy/1", "log", "two\nlines and a \u001b[31mcolour"),
            new(TimeSpan.FromMinutes(10), "world", "failure", "no more greetings"),
        };
        const string Reason = "toy/1 threw: no more greetings; see labs/toy/README.md#greetings";
        var failure = new Failure(FailureKind.LeftSimulation, Reason, TimeSpan.FromTicks(12_345_999), Details);
        var run = new RunResult(failure, null, TimeSpan.FromSeconds(2), 0xABCDEF, 5, 1, 8, [], events);
        var report = FailureReport.Of(Greeting, new TrialResult(0x2A, Verdict.Failed, run)) with
        {
            Count = "3 of 17 trials failed",
            Commands = ["./lab shrink toy", "./lab replay toy"],
            Picture = ".labs/toy.html",
            PathFor = path => $"labs/toy/src/{path}",
        };

        Assert.That(report.ToString(), Is.EqualTo("""
            Servers greet each other (part A)
              left-simulation: server 1 threw: no more greetings
              3 of 17 trials failed, at 1.235 s of virtual time
              1.235 s  server 1  throws InvalidOperationException, which is caught or never awaited
                                 labs/toy/src/Toy.cs:12
              code     labs/toy/src/Toy.cs:20 in Toy.Greet
                       called from labs/toy/src/Toy.cs:12 in Toy.OnHello
                       called from labs/toy/src/Toy.cs:44 in Toy.GreetAsync
              read     labs/toy/README.md#greetings
              picture  .labs/toy.html
              run      ./lab shrink toy
              run      ./lab replay toy
            """));
    }

    [Test]
    public void An_explained_failure_refers_to_the_section_about_its_cause()
    {
        var cause = new Violation("server 1 voted twice", "labs/toy/README.md#votes");
        var report = new FailureReport("A", "One", "safety", new("two leaders", "labs/toy/README.md#leaders") { Cause = cause });

        Assert.That(report.ToString(), Is.EqualTo("""
            One (part A)
              safety: server 1 voted twice. After that: two leaders
              read     labs/toy/README.md#votes
            """));
    }

    [Test]
    public void Without_a_timeline_a_report_shows_the_first_lines_of_the_details()
    {
        var report = new FailureReport("A", "One", "safety", new("no order of the operations explains what the clients saw"))
        {
            Details = string.Join('\n', Enumerable.Range(1, 40).Select(line => $"operation {line}")),
            Commands = ["./lab shrink toy", "./lab replay toy"],
        };

        Assert.That(report.Lines(), Has.Count.EqualTo(12).And.Member("  | operation 7").And.Member("  | ... 33 more lines"));
    }

    [TestCase("budget", "budget")]
    [TestCase("liveness", "what-failures-mean")]
    public void A_failure_without_its_own_section_refers_to_a_general_one(string kind, string section)
    {
        var report = new FailureReport("A", "One", kind, new("the greetings were wrong")) { Handout = "labs/toy/README.md" };

        Assert.That(report.Lines(), Has.Member($"  read     labs/toy/README.md#{section}"));
    }

    [Test]
    public void Unwritten_code_is_not_reported_as_an_exception()
    {
        const string Reason = "Toy.Greet: part B is not written yet";
        const string Thrown = $"toy/1: System.NotImplementedException: {Reason}\n   at Labs.Toy.Toy.Greet() in Toy.cs:line 20";
        var report = new FailureReport("B", "One", "exception", Violation.Read(Reason, Thrown))
        {
            Details = Thrown,
            Handout = "labs/toy/README.md",
            Commands = ["./lab watch toy"],
        };

        Assert.That(report.ToString(), Is.EqualTo("""
            One (part B)
              Toy.Greet: part B is not written yet
              code     Toy.cs:20 in Toy.Greet
              read     labs/toy/README.md
              run      ./lab watch toy
            """));
    }

    [Test]
    public void A_trial_that_the_host_ended_has_no_virtual_time()
    {
        var ended = TrialResult.WithoutRun(0x2A, new Failure(FailureKind.Memory, "too much memory", TimeSpan.Zero));

        Assert.That(FailureReport.Of(Greeting, ended).ToString(), Is.EqualTo("""
            Servers greet each other (part A)
              memory: too much memory
            """));
    }

    [Test]
    public void An_undecided_trial_is_reported_as_inconclusive()
    {
        var run = new RunResult(null, "too many states", TimeSpan.FromSeconds(2), 0, 5, 1, 8, [], []);

        Assert.That(FailureReport.Of(Greeting, new TrialResult(0x2A, Verdict.Inconclusive, run)).ToString(), Is.EqualTo("""
            Servers greet each other (part A)
              inconclusive: too many states
              at 2.000 s of virtual time
            """));
    }

    [TestCase(FailureKind.Safety, "safety")]
    [TestCase(FailureKind.LeftSimulation, "left-simulation")]
    [TestCase(FailureKind.BusyLoop, "busy-loop")]
    [TestCase(FailureKind.Nondeterministic, "nondeterministic")]
    public void The_kind_of_a_failure_is_one_word(FailureKind kind, string word) =>
        Assert.That(FailureReport.KindName(kind), Is.EqualTo(word));

    [TestCase(0, "0.000000 s")]
    [TestCase(19, "0.000001 s")]
    [TestCase(10_000_000, "1.000000 s")]
    [TestCase(6_001_234_567_8, "6001.234567 s")]
    public void A_time_is_shown_to_the_microsecond(long ticks, string text) =>
        Assert.That(TraceText.Time(TimeSpan.FromTicks(ticks)), Is.EqualTo(text));

    [TestCase(0, "0 s")]
    [TestCase(1, "0.0001 ms")]
    [TestCase(1_500_000, "150 ms")]
    [TestCase(15_000_000, "1.5 s")]
    [TestCase(50_000_000, "5 s")]
    public void A_duration_is_shown_without_trailing_zeros(long ticks, string text) =>
        Assert.That(TraceText.Seconds(TimeSpan.FromTicks(ticks)), Is.EqualTo(text));

    [TestCase("n/1 n/2", "cut off from n/1 n/2")]
    [TestCase("", "connected to all")]
    public void The_connections_of_a_server_are_described_in_words(string others, string text) =>
        Assert.That(TraceText.State([new StateValue("cut off from", others, StateRole.Cut)]), Is.EqualTo(text));

    [Test]
    public void No_text_is_a_command_for_a_runner_or_reverses_its_line() =>
        Assert.That(TraceText.Plain("##[error]\u202e"), Is.EqualTo("# #[error]\\u{202e}"));

    [Test]
    public void Control_characters_that_differ_are_shown_by_their_numbers() =>
        Assert.That(TraceText.Difference("a\u001e\n", "a\u001f\n"), Is.EqualTo("""
            "a\u{1e}\n" instead of "a\u{1f}\n"
            """));

    [Test]
    public void Different_texts_are_shown_around_their_first_difference()
    {
        string start = string.Concat(Enumerable.Range(0, 100).Select(number => $"[{number}]"));

        Assert.That(TraceText.Difference("old", "new"), Is.EqualTo("\"old\" instead of \"new\""));
        Assert.That(
            TraceText.Difference(start + "[old]", start + "[new]"),
            Does.Match("""^"\.\.\. .{40,60}\[old\]" instead of "\.\.\. .{40,60}\[new\]"$"""));
    }

    [Test]
    public void Texts_that_repeat_a_pattern_do_not_look_alike([Values("", "end")] string end, [Values(1, 10, 300)] int more)
    {
        string[] sides = TraceText.Difference(new string('x', 700) + end, new string('x', 700 + more) + end).Split(" instead of ");

        Assert.That(sides.Select(side => side.Split('"')[1]), Is.Unique.And.Exactly(2).Items);
    }

    [Test]
    public void A_text_that_lacks_only_its_end_is_shown_with_its_length() => Assert.That(
        TraceText.Difference(new string('.', 700), new string('.', 1000)),
        Does.Contain("(700 characters) instead of").And.EndWith("(1,000 characters)"));

    // Guard fails every trial that runs while any code of the process meets this exception.
    [Test]
    [NonParallelizable]
    public void A_trial_that_fills_the_heap_of_the_tests_is_told_the_usual_causes()
    {
        // The runtime refuses an array of this size without using any memory.
        var result = TestHeap.Guard(seed: 1, () => throw new InvalidOperationException($"{new byte[int.MaxValue].Length}"));

        Assert.That(result.Run.Failure?.Reason, Does.Contain("MB of memory").And.Contain("messages that multiply").And.Contain("a list"));
    }
}
