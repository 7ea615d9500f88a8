using Labs.Simulation;
using Labs.Toy.Tests;
using NUnit.Framework;

namespace Labs.Testing.Tests.Reports;

/// <summary>Checks which replay may explain a failure, and that no bug in an explanation loses the report.</summary>
public sealed class ShownFailureTests
{
    private const string Thrower = """
        using Labs.Framework;

        public sealed class Toy(INode node, Labs.Toy.IToyHost host) : Labs.Toy.ToyServer(node, host)
        {
            public override string Ask(string question)
            {
                for (int i = 0; i < LINES; i++)
                    node.Log($"{new string('x', 1_000_000)}");
                throw new System.FormatException("no answer");
            }
        }
        """;

    private const string Guarded = "Labs failed while making it";

    private static readonly ReportDestination Place = new("toy") { PathFor = path => path, SourceTextOf = _ => null };

    private readonly Scenario _scenario = Suite.Load(typeof(ToyCluster).Assembly).Find("A_server_answers")!;
    private readonly TrialResult _traced;

    public ShownFailureTests() => _traced = Run(logLines: 0);

    [Test]
    public void The_same_run_gives_a_timeline_and_a_picture()
    {
        var shown = Show(() => _traced);

        Assert.That(shown.RedactedTimeline().Lines, Is.Not.Empty);
        Assert.That(shown.RenderPage(), Is.Not.Null);
        Assert.That(shown.Report.Notes, Is.Empty);
    }

    [Test]
    public void A_run_that_took_another_course_explains_nothing()
    {
        var shown = Show(() => _traced with { Run = _traced.Run with { TraceHash = 1 } });

        Assert.That(TextOf(shown.Lines()), Does.Contain("no answer").And.Contain("took another course"));
        Assert.That(shown.RenderPage(), Is.Null);
    }

    [Test]
    public void A_replay_that_is_nondeterministic_replaces_the_failure()
    {
        var failure = new Failure(FailureKind.Nondeterministic, "two runs differed", TimeSpan.Zero);

        var shown = Show(() => _traced with { Run = _traced.Run with { TraceHash = 1, Failure = failure } });

        Assert.That(TextOf(shown.Lines()), Does.Contain("nondeterministic: two runs differed"));
    }

    [Test]
    public void An_exception_in_the_replay_leaves_the_reason_and_a_note()
    {
        var shown = Show(() => throw new InvalidOperationException());

        Assert.That(TextOf(shown.Lines()), Does.Contain("no answer").And.Contain($"there is no timeline: {Guarded}"));
    }

    [Test]
    public void An_exception_in_the_scene_leaves_the_reason_and_a_note_in_each_output()
    {
        var shown = Show(() => _traced with { Run = _traced.Run with { Trace = [null!] } });

        Assert.That(TextOf(shown.Lines()), Does.Contain("no answer").And.Contain($"there is no timeline: {Guarded}"));
        Assert.That(TextOf(shown.RedactedTimeline().Lines), Does.Contain($"there is no timeline: {Guarded}"));
        Assert.That(shown.RenderPage(), Is.Null);
    }

    [Test]
    public void An_exception_in_the_layout_leaves_the_reason_and_a_note()
    {
        var report = FailureReport.Of(_scenario, _traced);
        var broken = report with { Diagnosis = report.Diagnosis! with { Evidence = [null!] } };

        var shown = ShownFailure.Of(_scenario, broken, replay: null, Place);

        Assert.That(TextOf(shown.Lines()), Does.Contain("no answer").And.Contain($"there is no timeline: {Guarded}"));
    }

    [Test]
    public void An_exception_in_the_page_costs_only_the_picture()
    {
        var shown = ShownFailure.OfRun(_scenario, _traced, Place, new RunOrigin(null) { Passing = new PassingRun("a crash", null!) });

        Assert.That(shown.RenderPage(), Is.Null);
        Assert.That(TextOf(shown.Lines()), Does.Contain($"there is no picture: {Guarded}").And.Not.Contain("no timeline"));
    }

    [Test]
    public void An_interruption_is_not_taken_for_a_bug() =>
        Assert.Throws<OperationCanceledException>(() => Show(() => throw new OperationCanceledException()));

    [Test]
    public void Long_log_lines_are_formatted_only_up_to_a_total_length()
    {
        var run = Run(logLines: 1000).Run;

        Assert.That(run.Trace.Count(happened => happened.Event == EventKind.Log), Is.InRange(50, 60));
        Assert.That(run.Trace.Select(happened => happened.Text), Has.One.Contains("later ones are not shown"));
        Assert.That(run.TraceHash, Is.EqualTo(_traced.Run.TraceHash));
    }

    private static string TextOf(List<ReportLine> lines) => string.Join('\n', lines);

    private ShownFailure Show(Func<TrialResult> replay) =>
        ShownFailure.Of(_scenario, FailureReport.WithoutEvents(_scenario, _traced), replay, Place);

    private TrialResult Run(int logLines)
    {
        var image = Submissions.Compile(Thrower.Replace("LINES", $"{logLines}", StringComparison.Ordinal), Submissions.ToyServer);
        var subject = Submissions.Load(image);
        return Replays.Traced(_scenario, subject, TrialRunner.Run(_scenario, subject, seed: 1));
    }
}
