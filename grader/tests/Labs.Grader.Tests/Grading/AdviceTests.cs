using System.Text;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Tests what a grade and its files say about wrong states and broken rules that cost no points.</summary>
public sealed class AdviceTests
{
    private const string WentBack = "server 1 went back from term 4 to term 3; see labs/toy/README.md#terms";
    private const string WentBackFurther = "server 2 went back from term 9 to term 0; see labs/toy/README.md#terms";
    private const string VotedTwice = "server 0 voted twice in term 2; see labs/toy/README.md#votes";

    private static readonly Rule Soon = Rule.Progress("soon", "A", "An answer comes soon.", path: "/labs/toy/tests/Rules.cs");
    private static readonly BuiltSuite Vault = new LabCatalog(LabsProcess.Root).LoadSuite("vault");
    private static readonly Scenario[] Scenarios = [.. Vault.Suite.Scenarios.Where(scenario => scenario.Plan is null)];

    [Test]
    public void Scenarios_with_the_same_wrong_state_share_a_line()
    {
        Assert.That(LinesOf(Passed(WentBack), Passed(VotedTwice), Passed(WentBackFurther, scenario: 1)), Is.EqualTo((string[])
        [
            "Advice (no points lost): your probe shows that server 1 went back from term 4 to term 3 (also in 1 other scenario)",
            "  read     labs/toy/README.md#terms",
            "  run      replay 0",
            "Advice (no points lost): your probe shows that server 0 voted twice in term 2",
            "  read     labs/toy/README.md#votes",
            "  run      replay 0",
        ]));
    }

    [Test]
    public void A_broken_rule_is_stated_once_with_the_command_that_shows_its_run()
    {
        var late = Passed(advice: null) with
        {
            AdvisedRule = new() { Text = "no answer", See = "labs/toy/FAILURES.md#slow", Rule = "soon", Trial = 7 },
        };

        Assert.That(LinesOf(late, late), Is.EqualTo((string[])
        [
            "Advice (no points lost): no answer",
            "  rule     soon: An answer comes soon.",
            "  read     labs/toy/FAILURES.md#slow",
            "  run      replay 7",
        ]));
    }

    [Test]
    public void A_wrong_state_that_explains_a_failure_is_not_repeated()
    {
        var failed = Failed($"{WentBackFurther}. After that: term 1 has two leaders; see labs/toy/README.md#two-leaders");

        Assert.That(LinesOf(Passed(WentBack), failed), Is.Empty);
        Assert.That(LinesOf(Passed(VotedTwice), failed), Has.Exactly(3).Items);
    }

    [Test]
    public void A_probe_that_explains_a_failure_by_its_exception_is_not_reported_again()
    {
        const string Broken = "the probe of server 1 can't be read: ArgumentOutOfRangeException: no such index";

        Assert.That(LinesOf(Passed(Broken), Failed($"{Broken}. After that: {VotedTwice}")), Is.Empty);
    }

    [Test]
    public void A_result_file_gives_the_same_advice_as_the_grade_that_wrote_it() =>
        Assert.That(LinesOf(Passed(WentBack) with { AdvisedState = null }), Is.EqualTo(LinesOf(Passed(WentBack))));

    [Test]
    public void No_file_has_advice_from_a_hidden_scenario()
    {
        var hidden = Passed(VotedTwice, scenario: 1) with { IsHidden = true, AdvisedRule = new() { Text = "secret step", Rule = "soon" } };
        var alike = Passed(WentBackFurther, scenario: 1) with { IsHidden = true };

        string[] files = FilesOf(ReportOn(Passed(WentBack), hidden, alike));

        Assert.That(files, Is.All.Contains("went back from term 4").And.All.Contains("--seed"));
        Assert.That(files, Has.None.Match($"voted twice|secret step|other scenario|{hidden.Name}"));
    }

    [Test]
    public void Advice_reveals_no_secret_seed() => Assert.That(
        FilesOf(ReportOn(Passed(WentBack)) with { ShowsSeeds = false }), Is.All.Contains("went back").And.None.Contains("--seed"));

    private static string[] LinesOf(params TestResult[] tests) =>
    [
        .. from block in new AdviceFormatter(Vault.Suite with { Rules = [Soon] }, (_, trial) => (ulong)trial).BlocksFor(tests)
           from line in block.WithReplayCommand((_, seed) => $"replay {seed}")
           select line.ToString(),
    ];

    private static string[] FilesOf(StudentReport report)
    {
        Action<Stream, StudentReport>[] formats =
            [MarkdownFile.Write, TextFile.Write, HtmlFile.Write, (file, shown) => GradescopeFile.Write(file, shown, false)];
        return Array.ConvertAll(formats, write =>
        {
            using var file = new MemoryStream();
            write(file, report);
            return Encoding.UTF8.GetString(file.ToArray());
        });
    }

    private static StudentReport ReportOn(params TestResult[] tests)
    {
        var result = new LabResult
        {
            Lab = "vault",
            Submission = "theirs",
            SubmissionHash = "",
            BaseSeed = 1,
            Tests = tests,
            WallTime = TimeSpan.Zero,
            Framework = "",
            SuiteHash = "",
        };
        var settings = new Settings { Suite = Vault, Scenarios = Scenarios, BaseSeed = 1, Limits = WorkerLimits.Default };
        return StudentReports.Create(result, settings, references: []);
    }

    private static TestResult Passed(string? advice, int scenario = 0) => new()
    {
        Name = Scenarios[scenario].Name,
        Part = "A",
        Points = 1,
        Score = 1,
        Verdict = TestVerdict.Passed,
        Passed = 1,
        Failed = 0,
        Inconclusive = 0,
        Failures = [],
        Advice = advice,
        AdvisedState = advice is null ? null : new CheckFinding { Text = Violation.Read(advice).Text, See = Violation.Read(advice).See },
        VirtualTime = TimeSpan.Zero,
        Rpcs = 0,
        Events = 0,
    };

    private static TestResult Failed(string reason) => Passed(advice: null, scenario: 1) with
    {
        Score = 0,
        Verdict = TestVerdict.Failed,
        Passed = 0,
        Failed = 1,
        Failures = [new TrialFailure { Trial = 0, Seed = 1, Kind = "safety", Reason = reason, Replay = "" }],
    };

    private sealed record Settings : GradeSettings;
}
