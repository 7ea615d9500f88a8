using System.Text.Json;
using System.Text.RegularExpressions;
using Labs.Grader.Commands;
using Labs.Grader.Grading;
using Labs.Simulation;

namespace Labs.Grader.Tests;

public sealed class ReplayTests
{
    private const string Scenario = "It_says_back_what_it_hears";

    [Test]
    [Category("Thorough")]
    public void A_replayed_failure_has_the_same_verdict_and_hash_and_shows_its_events()
    {
        using var submission = EchoSubmission.Saying("Console.WriteLine(\"on the console\"); return \"no\";");
        var (_, json) = submission.GradeToFile();
        using var document = JsonDocument.Parse(json);
        var failure = document.RootElement.GetProperty("tests")[0].GetProperty("failures")[2];

        // The words of the command line after './lab'.
        string[] command = failure.GetProperty("replay").GetString()!.Split("./lab ")[1].Split(' ');
        var outcome = LabsProcess.RunIn(submission.Folder, [.. command, "--trace", "events.jsonl"]);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((1, "")));
        Assert.That(outcome.Output, Does.StartWith($"{Scenario}, seed {failure.GetProperty("seed").GetString()}\n"));
        Assert.That(outcome.Output, Does.Match(@" s  echo/0 +log +0 heard hello\n"));
        Assert.That(outcome.Output, Does.Match("echo/0 .*on the console\n"));
        Assert.That(outcome.Output, Does.Match(@"Failed at \d\.\d{6} s of virtual time:\n  safety: server 0 heard 'hello' and said 'no'\n"));
        Assert.That(outcome.Output, Does.Contain($"Trace hash {failure.GetProperty("traceHash").GetString()}, "));
        string[] events = File.ReadAllLines(Path.Combine(submission.Folder, "events.jsonl"));
        Assert.That(events, Has.Some.Match(@"^\{""at"":0\.\d+,""node"":""echo/0"",""kind"":""log"",""text"":""0 heard hello"",""id"":\d+,""incarnation"":1,""source"":""theirs/echo/src/Theirs\.cs:\d+.*""\}$"));
    }

    [Test]
    public void A_terminal_gets_the_last_events_and_ends_with_the_reason()
    {
        const string Wrong = """for (int i = 0; i < 100; i++) node.Log($"step {i};"); throw new Exception("odd" + new string('\n', 40));""";
        using var submission = EchoSubmission.Saying(Wrong);

        string screen = OnScreen(submission);
        string all = Regex.Match(screen, @"(?<=--last\s+)\d+", RegexOptions.None, TimeSpan.FromMinutes(1)).Value;

        Assert.That(screen, Does.Contain("step 99;").And.Not.Contain("step 50;").And.Contain("Trace hash 0x"));
        Assert.That(screen.Split('\n').TakeLast(22), Has.Some.Contains("exception: server 0 threw"));
        Assert.That(OnScreen(submission, "--last", all), Does.Contain("heard hello").And.Not.Contain("--last"));
        Assert.That(submission.Run("replay").Output, Does.Contain("heard hello").And.Not.Contain("--last"));
    }

    [Test]
    public void The_changes_of_a_field_are_printed_only_on_request()
    {
        using var submission = EchoSubmission.Saying("return _last = text;", "private string _last = \"\";");
        string[] command = ["replay", "echo", "--scenario", Scenario, "--seed", "0x1", "--submission", "theirs"];

        var plain = LabsProcess.RunIn(submission.Folder, command);
        var chosen = LabsProcess.RunIn(submission.Folder, [.. command, "--field", "_last"]);
        var misspelled = LabsProcess.RunIn(submission.Folder, [.. command, "--field", "_lost"]);

        Assert.That(plain.Output, Does.Contain("Passed").And.Not.Contain("_last"), plain.Error);
        Assert.That(chosen.Output, Does.Match(@"echo/0 +field +\w+\._last: """" -> ""hello""  \(event \d+"));
        Assert.That(misspelled.Error, Does.Contain("no field or key '_lost' in this run; did you mean '_last'?"));
    }

    [TestCase(null, 2)]
    [TestCase("0", 4)]
    public void Calls_between_the_layers_of_a_node_are_printed_only_for_chosen_servers(string? servers, int lines)
    {
        TraceEvent[] trace =
        [
            new(TimeSpan.Zero, "server/0", "enter", "") { Id = 1, Type = "Submit" },
            new(TimeSpan.Zero, "server/0", "enter", "") { Id = 2, Type = "Apply", Variant = EventVariant.FromOtherLab },
            new(TimeSpan.Zero, "server/0", "exit", "") { Id = 3, Type = "Apply" },
            new(TimeSpan.Zero, "server/0", "exit", "") { Id = 4, Type = "Submit" },
        ];

        Assert.That(new EventLines(servers, last: null).Format(trace).Count(), Is.EqualTo(lines));
    }

    [Test]
    public void A_number_means_a_server_and_not_a_client()
    {
        TraceEvent[] trace =
        [
            new(TimeSpan.Zero, "server/0", "log", "hears") { Id = 1 },
            new(TimeSpan.Zero, "client/0", "log", "asks") { Id = 2 },
        ];

        Assert.That(new EventLines("0", last: null).Format(trace).Single(), Does.Contain("server/0"));
    }

    [Test]
    public void The_events_of_one_server_include_the_crashes_of_others()
    {
        TraceEvent[] trace =
        [
            new(TimeSpan.Zero, "server/0", "log", "waits") { Id = 1 },
            new(TimeSpan.Zero, "server/1", "log", "works") { Id = 2 },
            new(TimeSpan.Zero, "server/1", "crash", "") { Id = 3 },
        ];

        string[] lines = [.. new EventLines("0", last: null).Format(trace)];

        Assert.That(lines, Has.Length.EqualTo(2).And.Some.Contains("server/1  crash"));
    }

    [Test]
    public void The_replay_of_a_passing_trial_ends_with_status_0()
    {
        var outcome = LabsProcess.Run("replay", "echo", "--scenario", Scenario, "--seed", "0x5");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, Does.Match(@"\nPassed after \d\.\d{6} s of virtual time\.\nTrace hash 0x[0-9a-f]{16}, "));
    }

    [Test]
    [Category("Thorough")]
    public void A_replay_can_be_limited_to_the_last_events_and_to_some_servers()
    {
        string[] command = ["replay", "echo", "--scenario", Scenario, "--seed", "0x5", "--last", "3", "--server"];

        var shown = LabsProcess.Run([.. command, "0"]).Output.Split("\n\n")[1].Split('\n');
        var wrong = LabsProcess.Run([.. command, "77"]);

        Assert.That(shown, Has.Length.EqualTo(3).And.All.Match(@" s  (echo/0|world|tester) "));
        Assert.That((wrong.Status, wrong.Error), Is.EqualTo((2, "labs: this run has no server '77'; its nodes are echo/0, echo/1, echo/2\n")));
    }

    [Test]
    public void A_trial_without_events_can_be_limited_to_a_server()
    {
        Assert.That(new EventLines("0", last: null).Format([]), Is.Empty);
    }

    [Test]
    [Category("Thorough")]
    public void A_side_effect_in_a_log_line_is_reported()
    {
        using var submission = EchoSubmission.Saying("node.Log($\"{++_said}\"); return _said == 0 ? text : \"no\";", "private int _said;");

        var outcome = LabsProcess.RunIn(
            submission.Folder, "replay", "echo", "--scenario", Scenario, "--seed", "0x5", "--submission", EchoSubmission.Name);

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(
            outcome.Output,
            Does.Contain("The second run, which kept its events, differed").And.Contains("Passed after").And.Contains("  safety: "));
    }

    private static string OnScreen(EchoSubmission submission, params string[] options)
    {
        using var screen = new StringWriter { NewLine = "\n" };
        var context = CommandHost.Silent() with
        {
            Output = screen,
            Folder = submission.Folder,
            Variable = name => name == "LABS_ROOT" ? LabsProcess.Root : null,
            WindowWidth = () => 80,
        };
        CommandLine.Run(["replay", "echo", "--scenario", Scenario, "--seed", "0x5", "--submission", "theirs", .. options], context);
        return screen.ToString();
    }
}
