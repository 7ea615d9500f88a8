using System.Text.Json.Nodes;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a grade can be repeated from its result file.</summary>
public sealed class VerifyTests
{
    [TestCase("--trials", "7", "--part", "A,B", "--seed", "0x77")]
    [TestCase("--part", "B", "--trials", "40")]
    [Category("Thorough")]
    public void A_result_can_be_verified_by_grading_again(params string[] options)
    {
        using var submission = EchoSubmission.Saying(EchoSubmission.Unreliable);
        submission.GradeToFile(options);

        var outcome = Verify(submission);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")), outcome.Output);
        Assert.That(outcome.Output, Does.EndWith("Verified: the second grading has the same result as the file.\n"));
    }

    [Test]
    public void A_last_grade_whose_scenarios_ended_early_is_verified()
    {
        using var course = DebugTests.Forgetful();
        Assert.That(course.Grade().Output, Does.Contain("ended early"));

        var outcome = course.Grade("--verify", ".labs/keeper/part-A.json");

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
    }

    [Test]
    public void An_end_after_three_tolerated_failures_is_verified_only_if_its_release_could_end_so([Values] bool isOfEarlierRelease)
    {
        using var submission = EchoSubmission.Saying("return node.Id == 1 && text == \"hello\" ? \"no\" : text;");
        var ofThree = JsonNode.Parse(submission.GradeToFile("--part", "A,B", "--trials", "3").Json)!["tests"]![1]!;
        var result = JsonNode.Parse(submission.GradeToFile("--part", "A,B", "--trials", "40").Json)!;
        result["tests"]![1] = ofThree.DeepClone();
        result["virtualSeconds"] = result["tests"]!.AsArray().Sum(test => (decimal)test!["virtualSeconds"]!);
        if (isOfEarlierRelease) result["framework"] = "1.15.0";
        File.WriteAllText(Path.Combine(submission.Folder, "result.json"), result.ToJsonString());

        var outcome = Verify(submission);

        Assert.That((int)ofThree["failed"]!, Is.EqualTo(3));
        Assert.That(outcome.Output, Does.Contain(isOfEarlierRelease ? "\nVerified" : "\nNot verified"), outcome.Error);
    }

    [Test]
    [Category("Thorough")]
    public void A_result_with_an_abandoned_scenario_can_be_verified()
    {
        using var submission = EchoSubmission.Saying("if (node.Id == 1) while (true) { } return text;");
        var (_, json) = submission.GradeToFile("--trials", "7", "--part", "A,B");
        Assert.That(json, Does.Contain("\"trials\": 7,").And.Contains("\"trials\": 3,"), "otherwise this test proves nothing");

        var outcome = Verify(submission);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")), outcome.Output);
    }

    [Test]
    [Category("Thorough")]
    public void A_result_with_secret_seeds_can_be_verified_only_with_the_secret()
    {
        using var submission = EchoSubmission.Saying(EchoSubmission.Unreliable);
        string secret = Path.Combine(submission.Folder, "secret");
        File.WriteAllText(secret, "0123456789abcdef");
        submission.GradeToFile("--trials", "12", "--seed-secret", secret);

        Assert.That(Verify(submission, "--seed-secret", secret).Status, Is.Zero);
        var without = Verify(submission);
        Assert.That(without.Status, Is.EqualTo(1), without.Output);
        Assert.That(without.Output, Does.Contain("Not verified").And.Contain("--seed-secret"));
        File.WriteAllText(secret, "fedcba9876543210");
        Assert.That(Verify(submission, "--seed-secret", secret).Error, Is.EqualTo("labs: the result was graded with the seeds of another secret\n"));
    }

    [TestCase("\"score\": 0", "\"score\": 3", "tests[0].score: 3 in the file, 0 now")]
    [TestCase("\"failed\": 3", "\"failed\": 1", "tests[0].failed: 1 in the file, 3 now")]
    [TestCase("\"suiteHash\": \"", "\"suiteHash\": \"0", "suiteHash: ")]
    [TestCase("\"suiteHash\": \"", "\"suiteHash\": \"0", "The lab or the framework has changed since the first grading.")]
    [TestCase("\"submissionHash\": \"", "\"submissionHash\": \"0", "submissionHash: ")]
    [TestCase("\"framework\": \"", "\"framework\": \"0", "framework: ")]
    [Category("Thorough")]
    public void A_forged_value_in_a_result_file_is_found(string original, string forged, string difference)
    {
        using var submission = EchoSubmission.Saying("return \"no\";");
        var (_, json) = submission.GradeToFile();
        Assert.That(json, Does.Contain(original), "otherwise this test proves nothing");
        File.WriteAllText(Path.Combine(submission.Folder, "result.json"), json.Replace(original, forged, StringComparison.Ordinal));

        var outcome = Verify(submission);

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(outcome.Output, Does.Contain("Not verified").And.Contain(difference).And.Not.Contain("secret"));
    }

    [Test]
    public void A_scenario_that_was_renamed_since_the_grade_is_reported()
    {
        using var submission = EchoSubmission.Saying("return \"no\";");
        var (_, json) = submission.GradeToFile();
        File.WriteAllText(Path.Combine(submission.Folder, "result.json"), json.Replace("It_says", "It_said", StringComparison.Ordinal));

        var outcome = Verify(submission);

        Assert.That(outcome.Error, Does.StartWith("labs: echo has no scenario 'It_said_back_what_it_hears', which is in the result; "));
    }

    [Test]
    public void A_changed_submission_is_detected_by_its_hash_without_a_trial()
    {
        using var submission = EchoSubmission.Saying("return \"no\";");
        submission.GradeToFile();
        submission.Write("echo/src/More.cs", "public sealed class More;");

        var outcome = Verify(submission);

        Assert.That((outcome.Status, outcome.Output.Split('\n')[0]), Is.EqualTo((1, "Not verified: the second grading differs from the file.")));
        Assert.That(outcome.Output, Does.Contain("submissionHash: ").And.Not.Contain("trials"));
    }

    [Test]
    [Category("Thorough")]
    public void The_verification_of_a_partial_result_mentions_the_missing_scenarios()
    {
        using var submission = EchoSubmission.Saying("return text;");
        submission.GradeToFile("--part", "A");

        var outcome = Verify(submission);

        Assert.That(outcome.Status, Is.Zero, outcome.Error);
        Assert.That(outcome.Output, Does.Match("\nThe file has only 1 of the lab's [0-9]+ scenarios; [^\n]+\nVerified: "));
    }

    [TestCase("\"tests\": [", "\"tests\": [{COPY},")]
    [TestCase("\"trials\": 3,", "\"trials\": 3000000000,")]
    [TestCase("\"score\": 0,", "\"score\": 5, \"score\": 0,")]
    [Category("Thorough")]
    public void An_inconsistent_result_file_is_refused_in_one_line(string original, string forged)
    {
        using var submission = EchoSubmission.Saying("return \"no\";");
        var (_, json) = submission.GradeToFile();
        string copy = JsonNode.Parse(json)!["tests"]![0]!.ToJsonString();
        string text = json.Replace(original, forged.Replace("{COPY}", copy, StringComparison.Ordinal), StringComparison.Ordinal);
        Assert.That(text, Is.Not.EqualTo(json), "otherwise this test proves nothing");
        File.WriteAllText(Path.Combine(submission.Folder, "result.json"), text);

        var outcome = Verify(submission);

        Assert.That((outcome.Status, outcome.Output), Is.EqualTo((2, "")), outcome.Error);
        Assert.That(outcome.Error, Does.Match("^labs: [^\n]*is not a result of the schema labs-result/1: [^\n]+\n$"));
    }

    [TestCase("{}")]
    [TestCase("not JSON")]
    [TestCase("{\"schema\":\"labs-result/9\"}")]
    [TestCase("{\"schema\":\"labs-result/1\",\"baseSeed\":\"x\",\"tests\":[]}")]
    public void A_file_that_is_not_a_result_is_refused(string text)
    {
        using var submission = EchoSubmission.Saying("return text;");
        File.WriteAllText(Path.Combine(submission.Folder, "result.json"), text);

        var outcome = Verify(submission);

        Assert.That((outcome.Status, outcome.Output), Is.EqualTo((2, "")));
        Assert.That(outcome.Error, Does.Contain("schema labs-result/1"));
    }

    [Test]
    public void The_options_verify_and_trials_cannot_be_combined()
    {
        var outcome = LabsProcess.Run("grade", "echo", "--verify", "any", "--trials", "3");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((2, "labs: --verify takes its settings from the file; remove --trials\n")));
    }

    [Test]
    public void A_scenario_may_be_abandoned_after_more_failures_than_the_file_lists()
    {
        var scenarios = new LabCatalog(LabsProcess.Root).LoadSuite("echo").Suite.Scenarios;
        using var folder = new ScratchFolder();
        string path = Path.Combine(folder.Path, "result.json");
        using (var file = File.Create(path))
        {
            ResultFile.Write(file, new LabResult
            {
                Lab = "echo",
                Submission = "theirs",
                SubmissionHash = "",
                BaseSeed = 1,
                Tests = [Trials(scenarios[0].Name, failed: 13), Trials(scenarios[1].Name, passed: scenarios[1].Trials)],
                WallTime = TimeSpan.Zero,
                Framework = "",
                SuiteHash = "",
            });
        }

        Assert.That(new PlannedTrials(SavedResult.Read(path)).Infer(scenarios), Is.Null);
    }

    [TestCase("bad-links", ExpectedResult = true)]
    [TestCase("catch-up", ExpectedResult = false)]
    public bool Advice_of_an_earlier_release_may_differ_only_in_its_wording(string rule)
    {
        var stored = Trials("any", passed: 1) with { AdvisedRule = new CheckFinding { Rule = "bad-links", Text = "old words" } };
        var now = stored with { AdvisedRule = new CheckFinding { Rule = rule, Text = "new words" } };

        return ReleaseDifferences.WithWordsOf(stored, now).AdvisedRule == stored.AdvisedRule;
    }

    [TestCase("busy-loop", "1.6.0", ExpectedResult = true)]
    [TestCase("busy-loop", "1.7.0", ExpectedResult = false)]
    [TestCase("safety", "1.6.0", ExpectedResult = false)]
    public bool Only_an_endless_loop_of_an_earlier_release_may_have_run_longer(string kind, string release)
    {
        var stored = Trials("any", failed: 1);

        return ChangedTrials.HasLongerLoop(stored with { Failures = [stored.Failures[0] with { Kind = kind }] }, release);
    }

    [TestCase("patient", "1.8.0", ExpectedResult = true)]
    [TestCase("patient", "1.9.0", ExpectedResult = false)]
    [TestCase("strict", "1.8.0", ExpectedResult = false)]
    public bool Only_a_failure_of_a_rule_that_was_loosened_since_may_run_differently(string broken, string release)
    {
        var stored = Trials("any", failed: 1);
        Rule[] rules = [Rule.Safety("patient", "A", "Any.") with { LoosenedIn = "1.9.0" }, Rule.Safety("strict", "A", "Any.")];

        return ChangedTrials.MayBreakLoosenedRule(
            stored with { Failures = [stored.Failures[0] with { Rule = broken }] }, release, rules);
    }

    [TestCase(11, "1.9.0", "1.10.0", ExpectedResult = true)]
    [TestCase(10, "1.9.0", "1.10.0", ExpectedResult = false)]
    [TestCase(11, "1.10.0", "1.9.0", ExpectedResult = false)]
    [TestCase(11, "1.9.0", null, ExpectedResult = false)]
    public bool A_failure_that_is_not_listed_may_have_broken_a_loosened_rule(int failed, string release, string? loosenedIn)
    {
        var rule = Rule.Safety("patient", "A", "Any.") with { LoosenedIn = loosenedIn };

        return ChangedTrials.MayBreakLoosenedRule(Trials("any", failed: failed), release, [rule]);
    }

    [Test]
    [Category("Thorough")]
    public void The_last_line_has_the_score_of_today_if_unchecked_points_differ()
    {
        using var submission = EchoSubmission.Saying("return text;");
        var file = ResultReader.Read(System.Text.Encoding.UTF8.GetBytes(submission.GradeToFile("--part", "A").Json));
        var edited = file with
        {
            Framework = "1.9.0",
            SuiteHash = "0",
            Tests = [.. file.Tests.Select(test => test with { Points = test.Points + 1, Score = test.Score + 1 })],
        };
        using (var stream = File.Create(Path.Combine(submission.Folder, "result.json"))) ResultFile.Write(stream, edited);

        var outcome = Verify(submission);

        Assert.That(outcome.Status, Is.Zero, outcome.Output + outcome.Error);
        Assert.That(
            outcome.Output,
            Does.EndWith($"Today's score differs: {file.Score} of {file.MaxScore}, not {edited.Score} of {edited.MaxScore}.\n"));
    }

    private static TestResult Trials(string scenario, int passed = 0, int failed = 0) => new()
    {
        Name = scenario,
        Part = "A",
        Points = 1,
        Score = 0,
        Verdict = failed == 0 ? TestVerdict.Passed : TestVerdict.Failed,
        Passed = passed,
        Failed = failed,
        Inconclusive = 0,
        Failures =
        [
            .. Enumerable.Range(0, Math.Min(failed, TestResult.FailuresMax))
                .Select(trial => new TrialFailure { Trial = trial, Seed = 1, Kind = "safety", Reason = "wrong", Replay = "" }),
        ],
        VirtualTime = TimeSpan.Zero,
        Rpcs = 0,
        Events = 0,
    };

    private static LabsProcess.Outcome Verify(EchoSubmission submission, params string[] options) => LabsProcess.RunIn(
        submission.Folder, ["grade", "echo", "--submission", EchoSubmission.Name, "--verify", "result.json", .. options]);
}
