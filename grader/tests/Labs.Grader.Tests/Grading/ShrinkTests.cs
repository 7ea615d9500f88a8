namespace Labs.Grader.Tests;

public sealed class ShrinkTests
{
    private const string Scenario = "It_says_back_what_it_hears";

    [Test]
    [Category("Thorough")]
    public void A_shrunk_failure_is_described_and_saved_and_can_be_replayed()
    {
        using var submission = EchoSubmission.Saying("return \"no\";");

        var outcome = submission.Run("shrink", "--out", "small.json");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, Does.StartWith($"Shrinking {Scenario}, seed 0x0000000000000005.\n\n"));
        Assert.That(outcome.Output, Does.Match(@"\nSmaller run: no faults or delays\. Shrinking took \d+ runs and \d+\.\d s\.\n"));
        Assert.That(outcome.Output, Does.Match(@"\n  1\. 0\.\d{6} s  server 0 heard 'hello' and said 'no'\n"));
        string command = outcome.Output.Split('\n')[^2].Split("./lab ")[1];
        Assert.That(
            command, Is.EqualTo($"replay echo --scenario {Scenario} --seed 0x0000000000000005 --submission theirs --schedule small.json"));

        var replay = LabsProcess.RunIn(submission.Folder, command.Split(' '));
        Assert.That((replay.Status, replay.Error), Is.EqualTo((1, "")));
        Assert.That(replay.Output, Does.EndWith("\nThe run is the same as that of the file, event by event.\n"));

        // The file contains the trial, so the command needs no scenario and seed.
        var bare = LabsProcess.RunIn(submission.Folder, "replay", "echo", "--submission", "theirs", "--schedule", "small.json");
        Assert.That(bare, Is.EqualTo(replay));

        // The file now has a key that is never used, and another failure.
        string file = Path.Combine(submission.Folder, "small.json");
        string text = File.ReadAllText(file).Replace("'no'", "'nay'").Replace("\"safety\"", "\"liveness\"");
        File.WriteAllText(file, text.Replace("\"deviations\": []", "\"deviations\": [{\"key\": \"crash echo/0 #1\"}]"));
        var edited = LabsProcess.RunIn(submission.Folder, command.Split(' '));
        Assert.That(
            edited.Output, Does.Contain("\nThe file recorded a different failure (liveness): server 0 heard 'hello' and said 'nay'\n"));
        Assert.That(edited.Output, Does.EndWith("\n1 of 1 faults and delays in the file didn't happen:\n  crash echo/0 #1\n"));
    }

    [Test]
    [Category("Long")]
    public void A_search_that_reaches_its_time_limit_saves_its_best_result()
    {
        // A trial takes longer than the time limit of the search, which therefore ends during the second one.
        using var submission = EchoSubmission.Saying(
            "for (int i = 0; i < 50; i++) text += System.Numerics.BigInteger.Pow(3, 300_000).IsZero ? \"\" : \"!\"; return text;");

        var outcome = submission.Run("shrink", "--time-limit", "1", "--jobs", "2", "--out", "small.json");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, Does.Contain("\nThe search reached its time limit; a longer --time-limit may find a smaller run.\n"));
        Assert.That(File.Exists(Path.Combine(submission.Folder, "small.json")), Is.True);
    }

    [Test]
    public void A_passing_trial_cannot_be_shrunk()
    {
        using var submission = EchoSubmission.Saying("return text;");

        var outcome = submission.Run("shrink", "--out", "small.json");

        Assert.That((outcome.Status, outcome.Output.Split('\n').Length), Is.EqualTo((2, 2)));
        Assert.That(outcome.Error, Is.EqualTo("labs: the trial with seed 0x0000000000000005 passes; choose one that a report lists as failed\n"));
        Assert.That(File.Exists(Path.Combine(submission.Folder, "small.json")), Is.False);
    }

    [Test]
    public void The_control_characters_of_a_schedule_do_not_reach_the_terminal()
    {
        using var submission = EchoSubmission.Saying("return text;");
        File.WriteAllText(Path.Combine(submission.Folder, "small.json"), $$"""
            {
              "schema": "labs-schedule/1", "lab": "echo", "scenario": "{{Scenario}}", "seed": "0x5", "servers": 3, "variation": 0,
              "failure": { "kind": "\u001b[2J", "reason": "\u001b[2J" }, "traceHash": "0x0", "deviations": []
            }
            """);

        var outcome = submission.Run("replay", "--schedule", "small.json");

        Assert.That(outcome.Output, Does.Contain("The file recorded a different failure"));
        Assert.That(outcome.Output.Contains('\u001b'), Is.False);
    }

    [TestCase("{", "small.json, line 1: this is not valid JSON; create the file again with labs shrink")]
    [TestCase("""{"schema": "labs-schedule/1", "lab": "echo"}""", "small.json, line 1: failure is missing; write an object with kind and reason, or create the file again with labs shrink")]
    [TestCase(null, "small.json is a schedule of seed 0x0000000000000006, not 0x0000000000000005; remove the option, or give another schedule")]
    public void An_invalid_or_mismatched_schedule_is_refused(string? text, string message)
    {
        using var submission = EchoSubmission.Saying("return text;");
        File.WriteAllText(Path.Combine(submission.Folder, "small.json"), text ?? $$"""
            {
              "schema": "labs-schedule/1", "lab": "echo", "scenario": "{{Scenario}}", "seed": "0x6", "servers": 3, "variation": 0,
              "failure": { "kind": "safety", "reason": "none" }, "traceHash": "0x0", "deviations": []
            }
            """);

        var outcome = submission.Run("replay", "--schedule", "small.json");

        Assert.That((outcome.Status, outcome.Output, outcome.Error), Is.EqualTo((2, "", $"labs: {message}\n")));
    }
}
