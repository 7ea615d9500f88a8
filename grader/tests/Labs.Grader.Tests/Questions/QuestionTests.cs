using System.Text;
using Labs.Grader.Files;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Questions;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Tests single questions, with runs of the reference solution of a key/value server.</summary>
[Category("Thorough")]
public sealed class QuestionTests : IDisposable
{
    private readonly CompilerClient _compiler = new(ProcessLimits.Default);
    private QuizTrialRunner _runner = null!;
    private QuizRun[] _runs = null!;

    [OneTimeSetUp]
    public void DrawRuns()
    {
        var catalog = new LabCatalog(Repository.RootAbove(AppContext.BaseDirectory)!);
        var suite = catalog.LoadSuite("kv-server");
        var choice = new SubmissionChoice(catalog, catalog.SolutionsFolder, []);
        var code = new StudentCode(_compiler, suite, choice, SandboxFeatures.None, default);
        _runner = new QuizTrialRunner(code, default);
        var search = suite.Suite.Scenarios.First(scenario => scenario.IsSearch);
        _runs = [.. Enumerable.Range(1, 12).Select(seed => _runner.RunNewTrial(code.Job, search, (ulong)seed, keepTrace: true))];
    }

    [Test]
    public void No_question_changes_if_the_events_are_reworded()
    {
        QuizRun[] reworded = [.. _runs.Select(run => run with { Result = run.Result with { Run = Reworded(run.Result.Run) } })];

        Assert.That(Questions(reworded), Is.EqualTo(Questions(_runs)));

        // A table quotes what the suite says about its story and a crash.
        static RunResult Reworded(RunResult run) => run with
        {
            Trace =
            [
                .. run.Trace.Select(one => one.Event is EventKind.Story or EventKind.Crash ? one : one with { Text = "other words" }),
            ],
        };

        string[] Questions(QuizRun[] runs) =>
        [
            .. new[]
            {
                new NodeQuestions(_runner, runs, new DeterministicRandom(1)).Make(QuestionKind.Reply, 30)!,
                new ReadQuestions(_runner, runs, new DeterministicRandom(1)).Make(30)!,
            }.SelectMany(question => question.Rows.Select(row => row.Text).Concat(question.Options).Append(question.Explanation)),
        ];
    }

    [Test]
    public void A_key_value_service_gets_questions_about_replies_and_reads_that_can_be_practised()
    {
        var random = new DeterministicRandom(1);
        Question[] questions =
        [
            new NodeQuestions(_runner, _runs, random).Make(QuestionKind.Reply, 30)!, new ReadQuestions(_runner, _runs, random).Make(30)!,
        ];
        using var output = new StringWriter();
        using var input = new StringReader($"Z\n?\n{questions[1].Answer.ToLowerInvariant()}\n");

        int right = Practice.Run(new Dialogue(input, output, default), questions);

        Assert.That(right, Is.EqualTo(1));
        Assert.That(output.ToString(), Does.Contain("Write a letter from A to").And.Contain($"The answer is {questions[0].Answer}. The handler of"));
        Assert.That(output.ToString(), Does.Contain("node.Handle(").And.Match(@"\n> +\d+  "), "a wrong answer shows the lines, and marks one");
        Assert.That(output.ToString(), Does.Contain($"Right. For {questions[1].Answer[0]}, the calls take effect in the order of rows "));
    }

    [Test]
    [Category("Long")]
    public void A_quiz_asks_for_no_look_up_and_shows_no_control_character()
    {
        var questions = Quiz.Make(_runner, [_runs[0].Scenario], seed: 1);
        var noisy = questions[0] with { Rows = [questions[0].Rows[0] with { Text = @"puts ""a\u{0}""" }] };

        Assert.That(questions.Select(question => question.Kind), Does.Contain(QuestionKind.Read).And.No.Member(QuestionKind.Reply));
        Assert.That((questions[0].Fits(100), noisy.Fits(100)), Is.EqualTo((true, false)));
    }

    [Test]
    public void The_key_of_a_read_denies_only_options_because_other_results_may_be_possible()
    {
        var question = new ReadQuestions(_runner, _runs, new DeterministicRandom(1)).Make(30)!;

        Assert.That(question.Explanation, Does.Contain("No other option is consistent with the table."));
    }

    [Test]
    public void A_result_has_an_order_exactly_if_the_checker_allows_it()
    {
        var verdicts = _runs.SelectMany(KeyHistory.FindIn)
            .SelectMany(history => history.States(), (history, state) => (history.Allows(state), history.OrderFor(state) is not null));

        Assert.That(verdicts.Distinct(), Is.EquivalentTo([(true, true), (false, false)]));
    }

    [Test]
    public void Sorting_moves_no_question_to_another_page()
    {
        var read = new ReadQuestions(_runner, _runs, new DeterministicRandom(1)).Make(30)!;
        QuestionKind[] kinds = [QuestionKind.Read, QuestionKind.Restart, QuestionKind.Reply, QuestionKind.Read, QuestionKind.Reply];

        Assert.That(
            Quiz.InOrder(kinds.Select(kind => read with { Kind = kind })).Select(question => question.Kind),
            Is.EqualTo([QuestionKind.Reply, QuestionKind.Restart, QuestionKind.Read, QuestionKind.Reply, QuestionKind.Read]));
    }

    [TestCase("[1, 2]", true)]
    [TestCase("[1, ... 6 more, 8]", false)]
    [TestCase("[1, ... 6 more]", false)]
    public void A_history_is_complete_only_if_no_list_is_shortened(string list, bool isComplete)
    {
        TraceEvent[] trace =
        [
            new(TimeSpan.Zero, "server/0", "start", "") { Id = 1 },
            new(TimeSpan.Zero, "server/0", "receive", "") { Id = 2, Peer = "client/0", Value = $"Put {{ Log = {list} }}" },
        ];
        var run = _runs[0] with { Result = _runs[0].Result with { Run = _runs[0].Result.Run with { Trace = trace } } };

        Assert.That(new NodeHistory(run, _runner.Code, trace[1], showsSaves: false).IsComplete, Is.EqualTo(isComplete));
    }

    [Test]
    public void A_trial_ends_at_the_limit_of_events_in_its_order()
    {
        using var pool = new WorkerPool(size: 1, WorkerLimits.Default);
        var request = TrialRequest.For(_runs[0].Scenario, _runs[0].Attempt) with { EventLimit = 10 };

        var run = pool.RunAlone(_runner.Code.Job, request, default).Run;

        Assert.That((run.Failure?.Kind, run.Events), Is.EqualTo((FailureKind.BusyLoop, 10)));
    }

    [Test]
    public void A_file_that_is_nested_too_deeply_gets_no_change()
    {
        var sources = new SourceIndex([Sum("Deep.cs", 3000), Sum("Flat.cs", 2)]);

        Assert.That(CodeChange.ListShuffled(sources, new DeterministicRandom(1)).Select(change => change.Path).Distinct(),
            Is.EqualTo(["Flat.cs"]));

        static SourceFile Sum(string path, int terms) =>
            new(path, Encoding.UTF8.GetBytes($"class C {{ int F(int a) => a{string.Concat(Enumerable.Repeat("\n+ a", terms))}; }}"));
    }

    [Test]
    public void No_change_only_affects_what_a_node_shows()
    {
        const string Source = """
            class C : IRaft, IRaftProbe
            {
                int IRaftProbe.Term => _term + 1;
                void F() { node.Show("next", () => _next - 1); if (node.IsLogging) _lines++; _term++; }
            }
            """;

        var changes = CodeChange.ListShuffled(new SourceIndex([new("C.cs", Encoding.UTF8.GetBytes(Source))]), new DeterministicRandom(1));

        Assert.That(changes.Select(change => change.After), Is.Not.Empty.And.All.Contains("- 1); if (node.IsLogging) _lines++;"));
    }

    [TestCase("ana", "ana")]
    [TestCase("con", "_con")]
    [TestCase("../x", "_.._x")]
    [TestCase("..", "_")]
    public void A_login_gives_a_name_that_every_disk_allows(string login, string name) => Assert.That(SafeName.Of(login), Is.EqualTo(name));

    [TestCase("src/a b.cs", "src/a b.cs")]
    [TestCase("/src/../a:b.cs", "src/_/a_b.cs")]
    [TestCase("..", "_")]
    public void A_source_file_keeps_its_name_unless_it_leads_out_of_the_folder(string given, string name) =>
        Assert.That(SafeName.OfPath(given), Is.EqualTo(name));

    public void Dispose()
    {
        _runner?.Dispose();
        _compiler.Dispose();
    }
}
