using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Labs.Grader.Grading;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that all outputs show the same bugs in the same order.</summary>
public sealed class BugOrderTests
{
    private static readonly Lab Echo = Lab.Load(Path.Combine(LabsProcess.Root, "labs", "echo", Lab.FileName));

    // Neither the suite's order nor the points give the order of the reports.
    private static readonly TestResult[] Mixed =
    [
        Lost("Search_in_votes", "A", "two leaders") with { Points = 30 },
        Lost("Late", "A", "no leader", seconds: [9, 2, 5]),
        Lost("Later", "B", "no leader"),
        Lost("Throws", "B", "an index is wrong", line: 7),
        Lost("Missing", "C", "not written", isUnwritten: true) with { Points = 50 },
    ];

    [Test]
    public void Each_report_has_the_parts_then_the_bugs_in_order_and_then_the_scenarios()
    {
        var report = StudentReports.Create(Result(Mixed), Echo);

        string[] texts =
        [
            Text(MarkdownFile.Write, report).Replace("\\", ""), Text(HtmlFile.Write, report), Text(TextFile.Write, report),
            $"{JsonNode.Parse(Text((file, shown) => GradescopeFile.Write(file, shown, false), report))!["output"]}",
        ];

        const string Order = "(?s)A: Saying back.*not written yet.*Start here: Late .*--seed 0x0+1 .*Then: Throws .*Then: Search in votes ";
        Assert.That(texts, Is.All.Match(Order).And.All.Not.Contains("Missing"));
        Assert.That(texts[..3], Is.All.Match($"{Order}.*3 failed in 3 trials"));
    }

    [Test]
    public void A_stored_result_gives_the_same_report()
    {
        var result = Result(Mixed);
        var stored = ResultReader.Read(Encoding.UTF8.GetBytes(Json(result)));

        Assert.That(PlainReport(stored), Is.EqualTo(PlainReport(result)));
    }

    [Test]
    public void A_timeline_that_an_earlier_release_stored_with_another_scenario_is_shown()
    {
        var result = Result(Lost("Search_in_votes", "A", "no leader", seconds: [9, 2]), Lost("Late", "A", "no leader"));
        var file = JsonNode.Parse(Json(result))!;
        file["tests"]![0]!["failures"]![0]!["evidence"] = new JsonObject { ["timeline"] = "  1 s  server 0  votes twice" };

        var report = StudentReports.Create(ResultReader.Read(Encoding.UTF8.GetBytes(file.ToJsonString())), Echo);

        Assert.That(Text(TextFile.Write, report), Does.Match(@"Start here: Search in votes .*\n.*no leader\n.*votes twice\n"));
    }

    [Test]
    public void A_hidden_scenario_changes_neither_the_bugs_nor_the_line_of_an_unwritten_part()
    {
        TestResult[] hidden = [Lost("Exam", "A", "no leader") with { IsHidden = true }, Mixed[^1] with { Name = "Quiz", IsHidden = true }];

        string with = PlainReport(Result([.. hidden, .. Mixed]));
        string without = PlainReport(Result(Mixed));

        Assert.That(BugsIn(with), Is.EqualTo(BugsIn(without)).And.Contain("the same in another scenario: Later"));
        Assert.That(with, Does.Contain("C, 0 of 100: not written yet").And.Not.Contain("Exam"));

        static string BugsIn(string report) => report[report.IndexOf("Start here", StringComparison.Ordinal)..].Split("\nPart A")[0];
    }

    [Test]
    public void The_first_five_bugs_are_run_again_and_in_a_share_each_scenario()
    {
        var result = Result([.. Mixed, .. "abcd".Select(letter => Lost($"More_{letter}", "D", $"rule {letter} is broken"))]);

        Assert.That(BugOrder.FailuresToTrace(result).Keys, Is.EquivalentTo([1, 3, 0, 5, 6]));
        Assert.That(BugOrder.FailuresToTrace(result)[1].Trial, Is.EqualTo(1), "the shortest trial");
        Assert.That(BugOrder.FailuresToTrace(result with { Shard = "1/2" }).Keys, Is.EquivalentTo([0, 1, 2, 3, 5, 6, 7, 8]));
    }

    [Test]
    public void A_failure_within_the_tolerance_is_not_the_place_to_start()
    {
        var tolerated = Lost("Slow", "A", "no leader") with { Verdict = TestVerdict.Passed, Score = 1, Passed = 99 };
        var report = StudentReports.Create(Result(tolerated), Echo);
        using var annotations = new StringWriter();

        Annotations.Write(annotations, report, "labs");

        Assert.That(Text(TextFile.Write, report), Does.Contain("Within tolerance: Slow").And.Not.Contain("Start here"));
        Assert.That(annotations.ToString(), Is.Empty);
    }

    [Test]
    [Category("Long")]
    public void The_log_the_summary_and_the_annotations_of_a_job_begin_with_the_same_trial()
    {
        using var course = DebugTests.Forgetful();
        (string, string)[] job = [("LABS_ROOT", course.Root), ("GITHUB_ACTIONS", "true")];

        string output = LabsProcess.RunWith(job, course.Root, "grade", "keeper", "--jobs", "1", "--markdown", "summary.md").Output;

        string[] texts = [.. output.Split("::error ", 2), File.ReadAllText(course.PathOf("summary.md"))];
        var command = new Regex(@"--scenario \w+ --seed \w+", RegexOptions.None, TimeSpan.FromMinutes(1));
        string[] trials = [.. texts.Select(text => command.Match(text).Value)];
        Assert.That(trials, Has.Length.EqualTo(3).And.All.EqualTo(trials[0]).And.All.Not.Empty);
        Assert.That(output, Does.Not.Contain("First failure"));
    }

    private static string PlainReport(LabResult result) => Text(TextFile.Write, StudentReports.Create(result, Echo));

    private static string Json(LabResult result) => Text((stream, _) => ResultFile.Write(stream, result), new StudentReport(result));

    private static string Text(Action<Stream, StudentReport> write, StudentReport report)
    {
        using var stream = new MemoryStream();
        write(stream, report);
        return Encoding.UTF8.GetString(stream.ToArray());
    }

    private static LabResult Result(params TestResult[] tests) => new()
    {
        Lab = "echo",
        Submission = "ada",
        SubmissionHash = "aa",
        BaseSeed = 1,
        WallTime = TimeSpan.Zero,
        Framework = Release.Current,
        SuiteHash = "bb",
        Tests = tests,
    };

    // Each trial fails after one of the times.
    private static TestResult Lost(
        string name, string part, string reason, int[]? seconds = null, int? line = null, bool isUnwritten = false)
    {
        var failures = (seconds ?? [1]).Select((time, trial) => new TrialFailure
        {
            Trial = trial,
            Seed = (ulong)trial,
            Kind = line is null ? "safety" : "exception",
            Reason = reason,
            Text = reason,
            At = TimeSpan.FromSeconds(time),
            Place = line is null ? null : new FailurePlace { File = "labs/echo/src/Theirs.cs", Line = line.Value, Method = "Theirs.Say" },
            IsUnwritten = isUnwritten,
            TraceHash = 1,
            Replay = "",
        }).ToList();
        return new TestResult
        {
            Name = name,
            Part = part,
            Points = 1,
            Score = 0,
            Verdict = TestVerdict.Failed,
            Passed = 0,
            Failed = failures.Count,
            Inconclusive = 0,
            Failures = failures,
            VirtualTime = TimeSpan.Zero,
            Rpcs = 0,
            Events = 0,
        };
    }
}
