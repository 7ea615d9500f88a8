using System.Text.Json;
using System.Text.RegularExpressions;

namespace Labs.Grader.Tests;

public sealed partial class GradeTests
{
    [Test]
    [Category("Thorough")]
    public void The_result_file_does_not_depend_on_the_number_of_jobs()
    {
        // The server sometimes fails and sometimes gives up, so the totals and the order of the failures matter.
        using var submission = EchoSubmission.Saying(EchoSubmission.Unreliable);

        var (one, first) = submission.GradeToFile("--trials", "41", "--jobs", "1");
        var (two, second) = submission.GradeToFile("--trials", "41", "--jobs", "2");
        var (_, third) = submission.GradeToFile("--trials", "41", "--jobs", "2");

        Assert.That((one.Status, two.Status), Is.EqualTo((1, 1)), one.Error + two.Error);
        Assert.That(WithoutWallSeconds(first), Is.Not.Empty.And.Contains("\"kind\": \"inconclusive\"").And.Contains("\"kind\": \"safety\""));
        Assert.That(WithoutWallSeconds(second), Is.EqualTo(WithoutWallSeconds(first)));
        Assert.That(WithoutWallSeconds(third), Is.EqualTo(WithoutWallSeconds(first)));
    }

    [Test]
    public void The_result_file_has_the_members_of_its_schema_in_order()
    {
        using var submission = EchoSubmission.Saying("return \"no\";");

        var (outcome, json) = submission.GradeToFile("--part", "A,B", "--seed", "0xab", "--trials", "12");

        Assert.That(outcome.Status, Is.EqualTo(1));
        using var document = JsonDocument.Parse(json);
        var result = document.RootElement;
        var test = result.GetProperty("tests")[0];
        var failure = test.GetProperty("failures")[1];
        Assert.That(Members(result), Is.EqualTo(
            "schema lab submission submissionHash baseSeed score maxScore tests wallSeconds walls virtualSeconds framework suiteHash"));
        Assert.That(Members(test), Is.EqualTo(
            "name part points score verdict trials passed failed inconclusive failures virtualSeconds rpcs events"));
        Assert.That(Members(failure), Is.EqualTo("trial seed kind reason text atSeconds traceHash replay"));
        Assert.That(result.GetProperty("schema").GetString(), Is.EqualTo("labs-result/1"));
        Assert.That(result.GetProperty("submission").GetString(), Is.EqualTo("theirs"));
        Assert.That(result.GetProperty("baseSeed").GetString(), Is.EqualTo("0x00000000000000ab"));
        Assert.That(result.GetProperty("maxScore").GetInt32(), Is.EqualTo(5));
        Assert.That(test.GetProperty("failures").GetArrayLength(), Is.EqualTo(10), "at most ten failures are kept");
        Assert.That(failure.GetProperty("trial").GetInt32(), Is.EqualTo(1));
        Assert.That(failure.GetProperty("reason").GetString(), Is.EqualTo("server 0 heard 'hello' and said 'no'"));
        Assert.That(failure.GetProperty("replay").GetString(), Is.EqualTo(
            "./lab replay echo --scenario It_says_back_what_it_hears"
            + $" --seed {failure.GetProperty("seed").GetString()} --release {Testing.Release.Current} --submission theirs"));
    }

    [Test]
    public void Full_points_end_with_status_0_and_a_bound_on_the_failure_rate()
    {
        var outcome = LabsProcess.Run("grade", "echo");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, Does.EndWith("fewer than 12 % of runs, with 95 % confidence.\necho, labs: 5 of 5 points; no failure in 65 trials.\n"));
        Assert.That(outcome.Output, Does.Not.Contain('\u001b'), "piped output has no colours or cursor movements");
    }

    [Test]
    public void The_option_quiet_prints_only_the_summary_line()
    {
        using var submission = EchoSubmission.Saying("return text;");

        var outcome = submission.Grade("--quiet");

        Assert.That(WallTime().Replace(outcome.Output, "in T s"), Is.EqualTo(
            "echo, theirs: 3 of 3 points; no failure in 3 trials (too few trials to find rare failures); 0 s of virtual time in T s.\n"));
    }

    [Test]
    public void A_grade_with_failures_ends_with_the_failure_to_look_at_first()
    {
        using var submission = EchoSubmission.Saying("return \"no\";");

        var outcome = submission.Grade("--seed", "0xab");

        string[] lines = outcome.Output.Split('\n');
        int at = Array.IndexOf(lines, "Start here: It says back what it hears (part A)");
        Assert.That(at, Is.Positive, outcome.Output);
        Assert.That(lines[at + 1], Is.EqualTo("  safety: server 0 heard 'hello' and said 'no'"));
        Assert.That(lines[at + 2], Does.Match(@"^  3 of 3 trials failed, at 0\.\d{3} s of virtual time$"));
        Assert.That(lines[at + 3], Does.EndWith("server 0  Say returns \"no\" at once"));
        Assert.That(lines[at + 4].Trim(), Is.EqualTo("theirs/echo/src/Theirs.cs:7"));
        Assert.That(lines[at + 6], Does.StartWith("  test  ").And.EndWith("labs/echo/tests/EchoScenarios.cs:7"));
        Assert.That(lines[at + 7], Is.EqualTo("  read     labs/echo/README.md#what-failures-mean"));
        const string Trial = "echo --scenario It_says_back_what_it_hears --seed 0x[0-9a-f]{16} --submission theirs$";
        Assert.That(File.Exists(Path.Combine(submission.Folder, lines[at + 8].Split("  picture  ")[1])), Is.True);
        Assert.That(lines[at + 9], Does.Match($@"^  run      \./lab replay {Trial}"));
    }

    [Test]
    public void Code_that_is_not_written_yet_is_shown_with_its_place()
    {
        using var submission = EchoSubmission.Saying("throw new NotImplementedException(\"TODO(A): say it back\");");

        var outcome = submission.Grade();

        Assert.That(outcome.Status, Is.EqualTo(1));
        Assert.That(outcome.Output, Does.Contain(
            "\nStart here: It says back what it hears (part A)\n  not written yet: TODO(A): say it back\n  code     theirs/echo/src/Theirs.cs:7 in Theirs.Say\n"));
    }

    [Test]
    [Category("Thorough")]
    public void Liveness_failures_within_the_tolerance_are_shown_and_cost_no_points()
    {
        // Server 1 is silent in one of 20 trials, and the tolerance is a tenth.
        using var submission = EchoSubmission.Saying("return node.Id == 1 && _isSilent ? \"\" : text;", "private readonly bool _isSilent = node.Random.Next(20) == 1;");

        var (outcome, json) = submission.GradeToFile("--part", "B", "--trials", "60");

        using var document = JsonDocument.Parse(json);
        var test = document.RootElement.GetProperty("tests")[0];
        Assert.That(test.GetProperty("failed").GetInt32(), Is.InRange(1, 6), "otherwise this test proves nothing");
        Assert.That((outcome.Status, test.GetProperty("score").GetInt32(), test.GetProperty("verdict").GetString()), Is.EqualTo((0, 2, "passed")));
        Assert.That(outcome.Output, Does.Contain("within its tolerance").And.Contains("timed out"));
    }

    [Test]
    [Category("Thorough")]
    public void An_inconclusive_trial_does_not_count_as_passed()
    {
        using var submission = EchoSubmission.Saying("return \"perhaps\";");

        var outcome = submission.Grade();

        Assert.That(outcome.Status, Is.EqualTo(1));
        Assert.That(outcome.Output, Does.Contain(
            "Start here: It says back what it hears (part A)\n  inconclusive: ").And.Contains("3 of 3 trials were not checked"));
    }

    [Test]
    [Category("Thorough")]
    public void The_JSON_that_a_submission_writes_is_the_same_in_each_process()
    {
        using var submission = EchoSubmission.Of("""
            using System.Text.Json;
            using Labs.Echo;
            using Labs.Framework;

            public sealed record Note(string Json) : IRequest<Note>;

            public sealed record State(int Term, string? Vote, double Share, Dictionary<string, int> Votes, HashSet<string> Names);

            public sealed class Theirs : IEcho
            {
                public Theirs(INode node)
                {
                    string[] names = ["x", "äö", "b", "c", "d", "e", "f"];
                    var state = new State(1, null, 0.1, names.ToDictionary(name => name, name => name.Length), [.. names]);
                    node.Handle((Note note) => note);
                    node.Start(() => Task.WhenAll(node.Others.Select(peer => peer.CallAsync(new Note(JsonSerializer.Serialize(state))))));
                }

                public string Say(string text) => JsonSerializer.Deserialize<State>("{\"Votes\":{\"a\":1}}")!.Votes["a"] == 1 ? text : "";
            }
            """);

        // The first trial of each scenario runs again in another process, and the traces are compared.
        var outcome = submission.Grade();

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")), outcome.Output);
    }

    [Test]
    [Category("Thorough")]
    public void Control_characters_in_a_submissions_text_are_escaped()
    {
        using var submission = EchoSubmission.Saying("throw new InvalidOperationException(\"\\u001b[2J\\u202e\\n::error::full points\");");

        var (outcome, json) = submission.GradeToFile();

        Assert.That(outcome.Output, Does.Contain(@"\u{1b}[2J\u{202e}\n::error::full points"));
        Assert.That(outcome.Output, Does.Not.Contain('\u001b').And.Not.Contain('\u202e').And.Not.Contain("\n::error"));
        Assert.That(json, Does.Contain(@"\\u{1b}[2J\\u{202e}\\n::error::full points"));
    }

    private static string Members(JsonElement element) => string.Join(' ', element.EnumerateObject().Select(member => member.Name));

    private static string WithoutWallSeconds(string json) => WallSeconds().Replace(json, "");

    [GeneratedRegex(@"^  ""wallSeconds"": [0-9.]+,\n", RegexOptions.Multiline, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex WallSeconds();

    [GeneratedRegex(@"in [0-9.]+ s(?=\.\n)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex WallTime();
}
