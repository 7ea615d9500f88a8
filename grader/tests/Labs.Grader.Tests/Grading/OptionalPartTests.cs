using System.Text;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Spectre.Console;

namespace Labs.Grader.Tests;

/// <summary>Tests the grade of a part that has its own interface.</summary>
public sealed class OptionalPartTests
{
    private const int Trials = 50;

    [Test]
    public void A_part_without_points_and_without_its_interface_is_one_line()
    {
        var (result, output) = Grade(points: 0, "IRelay");

        Assert.That((result.Score, result.MaxScore), Is.EqualTo((3, 3)));
        Assert.That(output, Does.Contain("Note: Part C is optional, and not written yet.\n").And.Not.Contain("shouts"));
        Assert.That(output, Does.Contain("3 of 3 points; no failure in 2 trials"));
    }

    [Test]
    public void A_part_with_points_loses_them_without_its_interface()
    {
        var (result, output) = Grade(points: 4, "IRelay");

        Assert.That((result.Score, result.MaxScore), Is.EqualTo((3, 7)));
        Assert.That(output, Does.Match(@"\n  C  Shouting +0 of 4  not written yet\n"));
        Assert.That(output, Does.Contain("no class implements ILoudRelay, so part C is not written yet"));
        Assert.That(result.Tests[2].Trials, Is.EqualTo(Trials));
        Assert.That(result.Tests[2].Failures.Select(failure => failure.Seed), Is.Unique);
    }

    [Test]
    public void A_failure_in_a_part_without_points_is_shown_and_costs_nothing()
    {
        var (result, output) = Grade(points: 0, "ILoudRelay");

        Assert.That((result.Score, result.MaxScore), Is.EqualTo((3, 3)));
        Assert.That(output, Does.Contain("Start here: A loud relay shouts (part C)\n  safety: the relay did not shout"));
        Assert.That(output, Does.Contain("Only optional parts have failures, which cost no points."));
    }

    private static (LabResult Result, string Output) Grade(int points, string contract)
    {
        using var folder = new ScratchFolder();
        var catalog = new LabCatalog(LabsProcess.Root);
        var built = catalog.LoadSuite("relay");
        var files = built.Files with { Lab = Path.Combine(folder.Path, "lab.json") };
        File.WriteAllText(files.Lab, $$"""
            {
              "name": "relay", "title": "Relay", "assembly": "Labs.Relay", "buildsOn": ["echo"],
              "parts": [{ "name": "A", "title": "A" }, { "name": "B", "title": "B" }, { "name": "C", "title": "Shouting" }],
              "scenarios": [
                { "name": "A_relay_passes_on_an_echo", "points": 2, "trials": 1 },
                { "name": "The_echo_answers_without_a_relay", "points": 1, "trials": 1 },
                { "name": "A_loud_relay_shouts", "points": {{points}}, "trials": {{Trials}} },
              ],
            }
            """);
        var suite = built with { Suite = BuiltSuite.Load(files), Files = files };
        string source = $"public class R(Labs.Echo.IEcho echo) : Labs.Relay.{contract} {{ public string Pass(string s) => echo.Say(s); }}";
        var request = new GradeRequest
        {
            Suite = suite,
            Scenarios = suite.Suite.Scenarios,
            Submission = LoadedSubmission.Compile(
                suite, "theirs", [new("relay/src/R.cs", Encoding.UTF8.GetBytes(source))], LoadedSubmission.CompileBelow(suite, catalog)),
            BaseSeed = 1,
            Jobs = 1,
            Limits = WorkerLimits.Default,
        };
        using var screen = new StringWriter { NewLine = "\n" };
        var console = TestConsole.On(new AnsiConsoleOutput(screen));
        console.Profile.Width = 160;
        var report = new GradeReport(console, catalog, request, GradeDetail.Normal);
        using var run = new GradingRun(request, (_, _) => { });
        run.Run(CancellationToken.None);
        report.Print(run.Result, order => run.Replay(order, CancellationToken.None));
        return (run.Result, screen.ToString().ReplaceLineEndings("\n"));
    }
}
