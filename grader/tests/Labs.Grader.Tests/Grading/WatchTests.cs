using Labs.Grader.Commands;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Spectre.Console;

namespace Labs.Grader.Tests;

/// <summary>Tests the command that runs a submission each time it is saved.</summary>
public sealed class WatchTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    [Test]
    public void A_file_in_a_new_folder_is_a_change_but_an_editors_hidden_file_is_not()
    {
        using var submission = EchoSubmission.Saying("return text;");
        var catalog = new LabCatalog(LabsProcess.Root);
        var files = new SourceWatcher(new SubmissionChoice(catalog, submission.PathOf(""), []), catalog.LabOf("echo"));
        Directory.CreateDirectory(submission.PathOf("echo/src/More"));
        files.TakeSnapshot();

        submission.Write("echo/src/.Theirs.cs.swp", "");
        bool isChangedByEditor = files.HasChanges;
        submission.Write("echo/src/More/More.cs", "public sealed class More;");

        Assert.That((isChangedByEditor, files.HasChanges), Is.EqualTo((false, true)));
    }

    [Test]
    public void Saving_a_file_runs_the_scenarios_again()
    {
        using var submission = EchoSubmission.Saying("return \"no\";");
        string source = File.ReadAllText(submission.PathOf("echo/src/Theirs.cs"));
        using var watch = new Watching(new SubmissionChoice(new LabCatalog(LabsProcess.Root), submission.PathOf(""), []), "echo");

        watch.Wait("It says back what it hears (part A)\n  safety: server 0 heard 'hello' and said 'no'\n");

        // Some editors save a file by renaming another one. This one is only half written.
        submission.Write("new", source.Replace("return", "retur", StringComparison.Ordinal));
        File.Move(submission.PathOf("new"), submission.PathOf("echo/src/Theirs.cs"), overwrite: true);
        watch.Wait("the submission does not compile:\n");

        submission.Write("echo/src/Theirs.cs", source.Replace("return \"no\"", "int unused; return text", StringComparison.Ordinal));
        watch.Wait("Passes now: It says back what it hears\n");
        watch.Wait("Each scenario passes, with as many trials as in a grade.");
        watch.Wait("warning CS0168");
        watch.Wait("Passed: parts A and B, with all trials of a grade.");
    }

    [Test]
    public void The_suggested_grade_is_of_the_code_that_was_watched()
    {
        using var submission = EchoSubmission.Saying("return text;");
        using var watch = new Watching(new SubmissionChoice(new LabCatalog(LabsProcess.Root), submission.PathOf(""), []), "echo");

        watch.Wait("Each scenario passes");
        watch.Wait(" grade echo --submission ");
    }

    [Test]
    public void A_terminal_shows_the_progress_in_one_line_and_erases_it()
    {
        using var submission = EchoSubmission.Saying("return text;");
        var choice = new SubmissionChoice(new LabCatalog(LabsProcess.Root), submission.PathOf(""), []);
        using var watch = new Watching(choice, "echo", terminalRows: 24);
        const string Last = "98 % of 65 trials done; part B: It comes back within a second";

        watch.Wait("Now all trials of a grade are run");
        watch.Wait("\r0 % of 65 trials done; part A: It says back what it hears\r");
        watch.Wait($"\r{Last}\r\r{new string(' ', Last.Length)}\r");
        watch.Wait("Each scenario passes");
    }

    [Test]
    public void The_line_of_progress_never_wraps()
    {
        using var output = new StringWriter();
        var console = TerminalOn(output, rows: 24);
        console.Profile.Width = 40;
        using var progress = new WatchProgress(console, total: 4, isLong: false);

        progress.Show(done: 1, new LabCatalog(LabsProcess.Root).LoadSuite("echo").Suite.Scenarios[0]);

        Assert.That(output.ToString(), Is.EqualTo("\r25 % of 4 trials done; part A: It sa...\r"));
    }

    [Test]
    public void A_pipe_gets_a_line_after_each_quarter_of_the_long_round()
    {
        using var submission = EchoSubmission.Saying("return text;");
        using var watch = new Watching(new SubmissionChoice(new LabCatalog(LabsProcess.Root), submission.PathOf(""), []), "echo");

        string screens = watch.Wait("Each scenario passes");

        Assert.That(
            screens.Split('\n').Where(line => line.Contains(" done", StringComparison.Ordinal)),
            Is.EqualTo(["... 26 % of 65 trials done", "... 50 % of 65 trials done", "... 75 % of 65 trials done"]));
    }

    [TestCase("return text;", "Each chosen scenario passes")]
    [TestCase("return \"no\";", "heard 'hello' and said 'no'")]
    public void A_pass_and_a_failure_both_name_the_filter(string code, string outcome)
    {
        using var submission = EchoSubmission.Saying(code);
        var choice = new SubmissionChoice(new LabCatalog(LabsProcess.Root), submission.PathOf(""), []);
        using var watch = new Watching(choice, "echo", scenario: "It_says_back_what_it_hears");

        watch.Wait(outcome);
        watch.Wait("Filter: --scenario It_says_back_what_it_hears runs only 1 of the lab's 2 scenarios.\n");
    }

    [TestCase(null, false, 5, null)]
    [TestCase("A,B", false, 5, null)]
    [TestCase("A", false, 2, "Filter: --part A runs only 2 of the lab's 5 scenarios.")]
    [TestCase("A", true, 0, "Filter: --mine --part A runs only tests in my-tests.")]
    public void Options_are_a_filter_only_if_they_leave_scenarios_out(string? parts, bool onlyOwnTests, int chosen, string? line) =>
        Assert.That(new WatchFilter(parts, [], onlyOwnTests).Describe(chosen, all: 5), Is.EqualTo(line));

    [Test]
    [Category("Thorough")]
    public void The_status_forgets_a_failure_when_a_filtered_watch_has_passed_that_scenario()
    {
        using var course = new KeeperCourse();
        string server = File.ReadAllText(course.PathOf(KeeperCourse.Server));
        course.Write(KeeperCourse.Server, server.Replace("new Saved(value)", "new Saved(\"\")", StringComparison.Ordinal));
        var choice = new SubmissionChoice(new LabCatalog(course.Root), null, []);
        using var watch = new Watching(choice, "keeper", scenario: "A_written_value_survives_a_crash");
        watch.Wait("Save a file");
        Assert.That(course.Run("status").Output, Does.Contain("failed in watch"));

        course.Write(KeeperCourse.Server, server);
        watch.Wait("Each chosen scenario passes");

        Assert.That(course.Run("status", "keeper").Output, Does.Contain("  A  A value that survives  not graded\n"));
    }

    [Test]
    public void A_report_that_is_taller_than_the_terminal_ends_with_its_reason()
    {
        using var submission = EchoSubmission.Saying("return \"no\";");
        var choice = new SubmissionChoice(new LabCatalog(LabsProcess.Root), submission.PathOf(""), []);
        using var watch = new Watching(choice, "echo", terminalRows: 8);

        watch.Wait("It says back what it hears (part A)\n  safety: server 0 heard 'hello' and said 'no'\n\nSave a file");
    }

    [Test]
    public void Warnings_that_would_push_the_report_out_of_sight_come_before_it()
    {
        using var submission = EchoSubmission.Saying("int one; int two; int three; int four; return \"no\";");
        var choice = new SubmissionChoice(new LabCatalog(LabsProcess.Root), submission.PathOf(""), []);
        using var watch = new Watching(choice, "echo", terminalRows: 16);

        watch.Wait("1 more warning;");
        watch.Wait("echo, ");
        watch.Wait("It says back what it hears (part A)\n");
    }

    // Each error takes four rows and an empty one, because its help is wrapped.
    [TestCase(8, 1)]
    [TestCase(17, 1)]
    [TestCase(18, 2)]
    [TestCase(20, 2)]
    [TestCase(21, 3)]
    public void A_screen_has_only_whole_errors_and_names_the_command_for_the_others(int rows, int shown)
    {
        string help = string.Join(' ', Enumerable.Repeat("word", 45));
        var errors = Enumerable.Range(1, 3).Select(number => $"A.cs:{number}:1: error CS1: wrong\n  help: {help} end");
        using var output = new StringWriter();
        var report = new WatchReport(TerminalOn(output, rows), new LabCatalog(LabsProcess.Root), "echo");

        report.ShowRefusal($"it does not compile:\n{string.Join("\n\n", errors)}", "./lab check echo");

        string screen = output.ToString();
        Assert.That(screen.AsSpan().Count("error CS1"), Is.EqualTo(shown), screen);
        Assert.That(screen.AsSpan().Count(" end"), Is.EqualTo(shown), screen);
        Assert.That(screen.Contains("... and more errors; see ./lab check echo", StringComparison.Ordinal), Is.EqualTo(shown < 3), screen);
    }

    [Test]
    public void A_part_that_has_passed_is_named_until_it_fails()
    {
        var passed = new PassedParts();

        passed.Add("A", "old", isQuick: false);
        passed.Add("A", "old", isQuick: true);
        passed.Add("B", "new", isQuick: true);
        passed.Add("C", "new", isQuick: true);
        passed.Remove("C");

        Assert.That(passed.Lines("new"), Is.EqualTo([
            "Passed before your last change: part A, with all trials of a grade.",
            "Passed: part B, with one trial of each scenario.",
        ]));
    }

    [Test]
    public void The_example_becomes_the_students_own_test_when_it_is_edited()
    {
        using var lab = new ScratchFolder();
        lab.Write("my-tests/Mine.cs", "// example");
        lab.Write(Skeleton.FileName, Skeleton.Listing(lab.Path));
        lab.Write("src/Server.cs", "// work");
        Assert.That(Skeleton.HasOnlyExamples(lab.Path), Is.True);

        lab.Write("my-tests/Mine.cs", "// mine");
        Assert.That(Skeleton.HasOnlyExamples(lab.Path), Is.False);
    }

    [Test]
    [Category("Thorough")]
    public void Own_tests_get_the_screen_when_they_are_saved_and_never_stop_the_labs_scenarios()
    {
        using var course = new KeeperCourse();
        course.WriteMine("not C#");
        using var watch = new Watching(new SubmissionChoice(new LabCatalog(course.Root), null, []), "keeper");
        watch.Wait("Your own tests: They have an error; see ./lab watch keeper --mine\n");
        watch.Wait("Each scenario passes");

        course.WriteMine("still not C#");
        watch.Wait("my-tests does not compile:\n");
        watch.Wait("The lab's scenarios: one trial of each passes.");

        course.WriteMine(MyTestsTests.Failing);
        watch.Wait("Your own test: It forgets (part A)\n  safety: it remembers\n");
        watch.Wait("The lab's scenarios: one trial of each passes.");

        course.WriteMine(MyTestsTests.Passing);
        watch.Wait("Your own test passes.");
        watch.Wait("Each scenario passes");
    }

    [Test]
    [Category("Thorough")]
    public void The_status_and_the_debugger_know_what_watch_has_found()
    {
        using var course = new KeeperCourse();
        string server = File.ReadAllText(course.PathOf(KeeperCourse.Server));
        course.Write(KeeperCourse.Server, server.Replace("new Saved(value)", "new Saved(\"\")", StringComparison.Ordinal));
        using var watch = new Watching(new SubmissionChoice(new LabCatalog(course.Root), null, []), "keeper");
        watch.Wait("Save a file");
        Assert.That(course.Run("status").Output, Does.Contain("  'A written value survives a crash' failed in watch\n  next: ./lab watch"));
        Assert.That(course.Run("debug").Output, Does.Contain("of 'A written value survives a crash' (keeper)"));

        course.Write(KeeperCourse.Server, server);
        watch.Wait("Each scenario passes");
        Assert.That(course.Run("status").Output, Does.StartWith(
            "keeper: 100 of 100 points\n  A  A value that survives  100 of 100, all scenarios passed in watch\n  next: ./lab search"));

        course.Grade("--trials", "1");
        Assert.That(course.Run("status").Output, Does.Not.Contain("watch"));
    }

    private static IAnsiConsole TerminalOn(TextWriter output, int rows)
    {
        var console = TestConsole.On(new AnsiConsoleOutput(output), AnsiSupport.Yes);
        console.Profile.Height = rows;
        console.Profile.Width = 80;
        console.Profile.Capabilities.Interactive = true;
        return console;
    }

    /// <summary>A running session and its screen.</summary>
    private sealed class Watching : IDisposable
    {
        private readonly StringWriter _screen = new();
        private readonly CancellationTokenSource _end = new();
        private readonly TextWriter _output;
        private readonly WatchSession _session;
        private readonly Task _run;
        private int _read;

        public Watching(SubmissionChoice choice, string lab, int? terminalRows = null, string? scenario = null)
        {
            _output = TextWriter.Synchronized(_screen);
            var console = terminalRows is { } rows ? TerminalOn(_output, rows) : TestConsole.On(new AnsiConsoleOutput(_output));
            var suite = choice.Catalog.LoadSuite(lab);
            string[] patterns = scenario is null ? [] : [scenario];
            var chosen = ScenarioChoice.Choose(suite.Suite, parts: null, patterns);
            var report = new WatchReport(console, choice.Catalog, lab)
            {
                FilterLine =
                    new WatchFilter(Parts: null, patterns, OnlyOwnTests: false).Describe(chosen.Count, suite.Suite.Scenarios.Count),
            };
            _session = new WatchSession(suite, choice, chosen, report, jobs: 2)
            {
                Records = choice.Given is null ? new WatchRecords(choice.Catalog, lab) : null,
            };
            _run = Task.Run(() => _session.Run(_end.Token));
        }

        /// <summary>Waits for a text after the last one, and returns the output up to its end.</summary>
        public string Wait(string text)
        {
            Assert.That(
                () => _run.IsCompleted || Unread().Contains(text, StringComparison.Ordinal) ? Unread() : "",
                Does.Contain(text).After((int)Patience.TotalMilliseconds, 50));
            string read = Unread()[..(Unread().IndexOf(text, StringComparison.Ordinal) + text.Length)];
            _read += read.Length;
            return read;
        }

        public void Dispose()
        {
            _end.Cancel();
            Assert.That(async () => await _run, Throws.InstanceOf<OperationCanceledException>());
            _session.Dispose();
            _end.Dispose();
            _screen.Dispose();
        }

        private string Unread()
        {
            // The synchronized writer uses the same lock.
            lock (_output) return _screen.ToString().Replace(Environment.NewLine, "\n", StringComparison.Ordinal)[_read..];
        }
    }
}
