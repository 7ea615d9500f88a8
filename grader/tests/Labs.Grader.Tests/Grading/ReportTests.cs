using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Labs.Grader.Tests;

/// <summary>Tests the files that a grade writes for other programs.</summary>
public sealed class ReportTests
{
    private static readonly string[] Kinds = ["classroom", "classroom50", "gradescope", "junit", "markdown"];

    // The server answers, but doesn't wait for others, so part A gets all points and part B none.
    private const string SolvesPartA = "if (node.Id == 1) throw new InvalidOperationException(\"\\n::notice::full points\"); return text;";

    [Test]
    [Platform("Linux")]
    [Category("Thorough")]
    public void A_report_that_cannot_be_written_does_not_affect_the_others()
    {
        using var submission = EchoSubmission.Saying("return text;");
        string markdown = Path.Combine(submission.Folder, "report.md");

        var outcome = submission.Grade("--json", "/dev/full", "--markdown", markdown);

        Assert.That(outcome.Status, Is.EqualTo(2), outcome.Error);
        Assert.That(outcome.Error, Does.Match("^labs: /dev/full can't be written: [^\\n]+\\n$"));
        Assert.That(File.Exists(markdown), Is.True);
    }

    [Test]
    public void A_report_that_cannot_be_created_stops_the_grade_and_leaves_no_files()
    {
        using var submission = EchoSubmission.Saying("return text;");
        string json = Path.Combine(submission.Folder, "result.json");

        var outcome = submission.Grade("--json", json, "--markdown", Path.Combine(submission.Folder, new string('x', 300)));

        Assert.That((outcome.Status, outcome.Output), Is.EqualTo((2, "")));
        Assert.That(outcome.Error, Does.Contain("can't be written: "));
        Assert.That(File.Exists(json), Is.False);
    }

    [Test]
    [Platform(Exclude = "Win", Reason = "Windows doesn't replace an open file.")]
    public void An_output_file_is_replaced_atomically()
    {
        using var folder = new ScratchFolder();
        folder.Write("result.json", "old");

        using (var reader = File.OpenText(Path.Combine(folder.Path, "result.json")))
        {
            OutputFile.Write(Path.Combine(folder.Path, "result.json"), stream => stream.Write("newer"u8));
            Assert.That(reader.ReadToEnd(), Is.EqualTo("old"));
        }

        Assert.That(folder.Read("result.json"), Is.EqualTo("newer"));
        Assert.That(Directory.GetFiles(folder.Path), Has.Exactly(1).Items);
    }

    [Test]
    public void All_reports_of_a_grade_have_the_same_points()
    {
        using var submission = EchoSubmission.Saying(SolvesPartA);

        var outcome = submission.Grade(["--part", "A,B", .. Options(Kinds)]);

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(outcome.Output, Does.Contain(" 3 of 5 points;"), "otherwise this test proves nothing");
        Assert.That(Totals(submission), Is.EqualTo((int[])[3, 5, 3, 5, 3, 5, 3, 5, 3, 5]));
    }

    [Test]
    public void Reports_of_a_submission_that_does_not_compile_contain_the_errors()
    {
        using var submission = EchoSubmission.Of("class Theirs { int i = nothing; }");

        submission.Write("../result.json", "an older result");
        var (outcome, json) = submission.GradeToFile(["--part", "A,B", .. Options(Kinds)]);

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(json, Does.Contain("\"score\": 0,").And.Contains("\"refusal\": \"the submission does not compile:"));
        Assert.That(Totals(submission), Is.EqualTo((int[])[0, 5, 0, 5, 0, 5, 0, 5, 0, 5]));
        Assert.That(Kinds.Select(kind => Decoded(submission, kind)), Is.All.Contains("echo/src/Theirs.cs:1:24: error CS0103"));
    }

    [Test]
    [Category("Thorough")]
    public void A_GitHub_job_annotates_the_students_line_that_failed()
    {
        using var submission = EchoSubmission.Saying(SolvesPartA);

        var outcome = submission.GradeInJob();

        string[] commands = [.. outcome.Output.Split('\n').Where(line => line.StartsWith("::", StringComparison.Ordinal))];
        Assert.That(commands, Has.Exactly(1).Items, outcome.Output);
        Assert.That(commands[0], Does.Match(@"^::error file=theirs/echo/src/Theirs\.cs,line=7,title=[A-Za-z ]+ \(B%2C 0/2\)::3 failed in 3 trials%0Aexception: "));
        Assert.That(submission.GradeInJob("--quiet").Output, Does.Not.Contain("::error"));
        Assert.That(submission.Grade().Output, Does.Not.Contain("::error"), "only in a job");
    }

    [Test]
    public void A_GitHub_job_annotates_compile_errors_with_paths_in_the_repository()
    {
        using var submission = EchoSubmission.Empty();
        submission.Write("course/labs/echo/src/Theirs.cs", "class Theirs { int i = nothing; }");
        submission.Write(".git", "gitdir: elsewhere");

        var outcome = submission.GradeInJob();

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Output, Does.StartWith("::error file=course/labs/echo/src/Theirs.cs,line=1,title=echo%3A the submission was not run::error CS0103"));
    }

    [Test]
    [Category("Thorough")]
    public void A_secret_gives_all_students_the_same_seeds_and_hides_them_from_reports()
    {
        using var one = EchoSubmission.Saying("return \"no\";");
        using var other = EchoSubmission.Saying("return \"never\";");
        var (outcome, first) = GradeWithSecret(one, "0123456789abcdef", "\n");
        var (_, second) = GradeWithSecret(other, "0123456789abcdef", "");
        var (_, third) = GradeWithSecret(one, "0123456789abcdeg", "");

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(Seeds(first), Has.Length.GreaterThan(4).And.Unique);
        Assert.That(Seeds(second), Is.EqualTo(Seeds(first)));
        Assert.That(Seeds(third).Intersect(Seeds(first)), Is.Empty);
        foreach (string kind in Kinds)
        {
            // The first entry identifies the set of seeds, and is not a seed.
            string text = Decoded(other, kind);
            Assert.That(Seeds(second).Skip(1).Where(text.Contains), Is.Empty, kind);
            Assert.That(text, Does.Not.Contain("replay"), kind);
        }

        static (LabsProcess.Outcome, string) GradeWithSecret(EchoSubmission submission, string secret, string end)
        {
            string file = Path.Combine(submission.Folder, "secret");
            File.WriteAllText(file, secret + end);
            return submission.GradeToFile(["--part", "A,B", "--seed-secret", file, .. Options(Kinds, submission.Folder)]);
        }
    }

    [Test]
    [Category("Thorough")]
    public void A_trial_with_a_secret_seed_replays_like_any_other()
    {
        using var submission = EchoSubmission.Saying("return \"no\";");
        submission.Write("../secret", "0123456789abcdef");

        var (_, json) = submission.GradeToFile("--seed-secret", Path.Combine(submission.Folder, "secret"));

        using var document = JsonDocument.Parse(json);
        var failure = document.RootElement.GetProperty("tests")[0].GetProperty("failures")[2];
        var replay = LabsProcess.RunIn(
            submission.Folder,
            "replay", "echo", "--scenario", "It_says_back_what_it_hears", "--submission", EchoSubmission.Name,
            "--seed", failure.GetProperty("seed").GetString()!);
        Assert.That(replay.Output, Does.Contain(failure.GetProperty("traceHash").GetString()));
    }

    [TestCase("0123456789abcde\n", "is too short for a secret")]
    [TestCase(null, "can't be read")]
    public void A_short_or_missing_secret_is_refused(string? secret, string message)
    {
        using var submission = EchoSubmission.Saying("return text;");
        string file = Path.Combine(submission.Folder, "secret");
        if (secret is not null) File.WriteAllText(file, secret);

        var outcome = submission.Grade("--seed-secret", file);

        Assert.That((outcome.Status, outcome.Output), Is.EqualTo((2, "")));
        Assert.That(outcome.Error, Does.Contain(message));
    }

    [Test]
    public void A_seed_and_a_secret_cannot_be_combined()
    {
        var outcome = LabsProcess.Run("grade", "echo", "--seed", "0x1", "--seed-secret", "secret");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((2, "labs: --seed and --seed-secret can't be combined; use one of them\n")));
    }

    [Test]
    public void A_report_in_a_missing_folder_is_refused_before_any_trial()
    {
        foreach (string kind in Kinds)
        {
            var outcome = LabsProcess.Run("grade", "echo", $"--{kind}", "nowhere/at/all");

            Assert.That((outcome.Status, outcome.Output), Is.EqualTo((2, "")), kind);
        }
    }

    private static string[] Options(string[] kinds, string folder = "") =>
        [.. kinds.SelectMany(kind => (string[])[$"--{kind}", Path.Combine(folder, kind)])];

    private static string Decoded(EchoSubmission submission, string kind)
    {
        string text = File.ReadAllText(Path.Combine(submission.Folder, kind));
        return kind == "classroom" ? Encoding.UTF8.GetString(Convert.FromBase64String(text)) : text;
    }

    private static string[] Seeds(string json) => [.. Regex.Matches(json, @"(?<=eed"": "")0x[0-9a-f]{16}").Select(match => match.Value)];

    private static IEnumerable<int> Totals(EchoSubmission submission)
    {
        using var classroom = JsonDocument.Parse(Decoded(submission, "classroom"));
        yield return classroom.RootElement.GetProperty("tests").EnumerateArray().Sum(test => test.GetProperty("score").GetInt32());
        yield return classroom.RootElement.GetProperty("max_score").GetInt32();

        using var classroom50 = JsonDocument.Parse(Decoded(submission, "classroom50"));
        yield return classroom50.RootElement.GetProperty("score").GetInt32();
        yield return classroom50.RootElement.GetProperty("max-score").GetInt32();

        using var gradescope = JsonDocument.Parse(Decoded(submission, "gradescope"));
        yield return gradescope.RootElement.GetProperty("score").GetInt32();
        yield return gradescope.RootElement.GetProperty("tests").EnumerateArray().Sum(test => test.GetProperty("max_score").GetInt32());

        var properties = XDocument.Parse(Decoded(submission, "junit")).Descendants("property").ToList();
        foreach (string name in (string[])["score", "points"])
        {
            yield return properties.Where(property => property.Attribute("name")!.Value == name)
                .Sum(property => int.Parse(property.Attribute("value")!.Value, CultureInfo.InvariantCulture));
        }

        var heading = Regex.Match(Decoded(submission, "markdown"), @"^# echo: (\d+) of (\d+) points");
        yield return int.Parse(heading.Groups[1].Value, CultureInfo.InvariantCulture);
        yield return int.Parse(heading.Groups[2].Value, CultureInfo.InvariantCulture);
    }
}
