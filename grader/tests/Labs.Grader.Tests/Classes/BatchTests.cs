using System.Diagnostics;
using System.Text.RegularExpressions;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

public sealed partial class BatchTests
{
    private EchoClass _class = null!;

    [SetUp]
    public void MakeClass() => _class = new EchoClass();

    [TearDown]
    public void DeleteClass() => _class.Dispose();

    [Test]
    [Category("Thorough")]
    public void Each_student_gets_a_line_and_no_submission_affects_another()
    {
        _class.Add("alice", "return text;");
        _class.Add("bob", "return \"no\";");
        _class.Add("carol", "return System.IO.File.ReadAllText(\"/etc/passwd\");");
        _class.Write("dave", "class Deep { int x = " + new string('(', 60_000) + "1" + new string(')', 60_000) + "; }");
        Directory.CreateDirectory(_class.PathOf("class/erin"));
        File.WriteAllText(_class.PathOf("class/frank.zip"), "not an archive");
        File.WriteAllText(_class.PathOf("class/notes.txt"), "");
        File.WriteAllText(_class.PathOf("class/heidi.cs"), "");
        _class.Add("grace", "while (true) { }");

        var outcome = _class.Grade("out");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((1, "")), outcome.Output);
        string[] lines = [.. outcome.Output.Split('\n').Select(line => Counter().Replace(line, ""))];
        Assert.That(lines, Does.Contain("alice: 5 of 5 points"));
        Assert.That(lines, Has.One.Match("^bob: [02] of 5 points"));
        string page = _class.Read("out/index.html");
        Assert.That(lines, Has.One.StartsWith("carol: 0 of 5 points; the submission breaks the rules, so no trial is run: labs/echo/src/Theirs.cs:6:61"));
        Assert.That(page, Does.Contain("<a href=\"carol/failures.html\">the submission breaks the rules, so no trial is run: labs/echo/src/Theirs.cs:6:61: "));
        Assert.That(lines, Has.One.StartsWith("dave: 0 of 5 points; the submission does not compile: the compiler crashed"));
        Assert.That(lines, Has.One.StartsWith("erin: no final score yet; unresolved: erin can't be opened: erin has no C# files for the lab echo"));
        Assert.That(lines, Does.Contain("frank: no final score yet; unresolved: frank can't be opened: frank.zip is damaged, or not an archive; submit a zip archive"));
        Assert.That(lines, Does.Contain("grace: 0 of 5 points; is stuck in a loop in every scenario"));
        Assert.That(lines, Does.Contain("notes.txt is skipped: it is neither a folder nor an archive."));
        Assert.That(lines, Does.Contain("heidi.cs is skipped: to grade it, move it into a folder with the student's name."));
        Assert.That(lines[^5], Does.StartWith("echo: 7 submissions, 1 with all points, 4 not run; in "));
        Assert.That(_class.Files("out").Keys.Where(file => file.StartsWith("bob", StringComparison.Ordinal)), Is.EqualTo(
            [
                "bob/.labs-results", "bob/failures.html", "bob/log.txt", "bob/picture-1.html", "bob/picture-2.html", "bob/report.txt",
                "bob/result.json",
            ]));
        Assert.That(_class.Read("out/grace/report.txt"), Does.Contain("busy-loop: "));
        Assert.That(_class.Read("out/carol/report.txt"), Does.Contain("echo/src/Theirs.cs:6:61: error RS0030: 'System.IO' can't be used"));
        string[] columns = ["student", "score", "max_score", "part_A", "part_B", "trials", "failed_scenarios", "note"];
        Assert.That(columns.Select(name => _class.Column(name)[0]), Is.EqualTo(["alice", "5", "5", "3", "2", "24", "0", ""]));
    }

    [Test]
    [Platform(Exclude = "Win")]
    [Category("Long")]
    public void A_killed_batch_resumes_and_writes_the_same_files()
    {
        for (int i = 0; i < 2; i++) _class.Add($"student{i}", EchoSubmission.Unreliable);
        _class.Write("student2", "class Broken {");
        var complete = _class.Grade("complete");
        var written = new Dictionary<string, DateTime>();
        var random = new Random(20261123);

        // Each run lasts longer than the previous one, so the kills hit every stage.
        for (int kill = 0; kill < 3; kill++)
        {
            using var labs = _class.Start("killed", "--resume");
            Thread.Sleep(random.Next(200, 900) * (kill + 1));
            labs.Send("KILL");
            labs.End();
            foreach (string file in Results()) written.TryAdd(file, File.GetLastWriteTimeUtc(file));
        }

        var resumed = _class.Grade("killed", "--resume");

        Assert.That((complete.Status, resumed.Status), Is.EqualTo((1, 1)), complete.Error + resumed.Error);
        Assert.That(_class.Files("killed"), Is.EqualTo(_class.Files("complete")));
        Assert.That(written.Select(file => File.GetLastWriteTimeUtc(file.Key)), Is.EqualTo(written.Values), "no student is graded twice");
    }

    [Test]
    [Category("Long")]
    public void A_batch_graded_in_shares_writes_the_same_files_as_a_single_run()
    {
        for (int i = 0; i < 2; i++) _class.Add($"student{i}", EchoSubmission.Unreliable);
        _class.Grade("complete");

        var second = _class.Grade("shared", "--shard", "2/2");
        bool hasOverview = File.Exists(_class.PathOf("shared/index.html"));
        _class.Grade("shared", "--shard", "1/2", "--resume");
        _class.Grade("shared", "--resume");

        Assert.That(second.Output, Does.Contain("Grading 1 submission for echo").And.Contains("1/1 student1: "));
        Assert.That(hasOverview, Is.False);
        Assert.That(_class.Files("shared"), Is.EqualTo(_class.Files("complete")));
    }

    [Test]
    public void Existing_results_are_neither_overwritten_nor_mixed_with_another_batch()
    {
        _class.Add("alice", "return text;");
        _class.Grade("out");

        var again = _class.Grade("out");
        var other = _class.Grade("out", "--resume", "--seed", "0x7");

        Assert.That(again, Is.EqualTo(new LabsProcess.Outcome(2, "", "labs: out already contains results; add --resume to continue with them\n")));
        Assert.That((other.Status, other.Output), Is.EqualTo((2, "")));
        Assert.That(other.Error, Does.StartWith("labs: out contains the results of another batch, "));
    }

    [Test]
    public void A_wrong_reference_solution_costs_no_student_any_points()
    {
        _class.Add("alice", "return text;");

        var outcome = _class.Grade("out", "--with-reference", "relay");

        Assert.That(outcome, Is.EqualTo(new LabsProcess.Outcome(2, "", "labs: echo builds on no other lab; remove --with-reference relay\n")));
        Assert.That(Directory.Exists(_class.PathOf("out")), Is.False);
    }

    [Test]
    [Category("Thorough")]
    public void Text_from_students_is_escaped_in_HTML_and_CSV_files()
    {
        _class.Add("@SUM(A1)", "throw new InvalidOperationException(\"<script>alert(1)</script>\");");
        _class.Add("<b>bold</b>".Replace('/', '|'), "throw new InvalidOperationException(\"<script>alert(2)</script>\");");

        _class.Grade("out");

        string page = _class.Read("out/index.html");
        Assert.That(page.Split("<script"), Has.Length.EqualTo(2), "the page has only its own script");
        Assert.That(page, Does.Not.Contain("<b>"));
        Assert.That(page, Does.Contain("&lt;script&gt;alert(1)&lt;/script&gt;"), "only one of the similar failures is shown");
        Assert.That(page, Does.Contain("<br>in It says back what it hears and 1 more"), "similar failures of both scenarios are grouped");
        Assert.That(_class.Read("out/gradebook.csv"), Does.Contain("\"'@SUM(A1)\"").And.Not.Contain("\"@"));
    }

    [Test]
    [Category("Thorough")]
    public void Changed_submissions_are_graded_again_and_the_summary_lists_the_changes()
    {
        foreach (string name in (string[])["alice", "bob", "carol"]) _class.Add(name, name == "bob" ? "return text;" : "return \"no\";");
        var first = _class.Grade("class/results");
        _class.Add("alice", "return text;");
        _class.Write("bob", "class Broken {");
        Directory.Delete(_class.PathOf("class/carol"), recursive: true);
        _class.Add("dora", "return \"no\";");
        var sources = File.GetLastWriteTimeUtc(_class.PathOf("class/results/bob/result.json"));

        var second = _class.Grade("class/../class/results", "--resume");
        _class.Add("dora", "return \"never\";");
        var third = _class.Grade("class/results", "--only", "Alice", "--quiet");

        Assert.That(first.Output, Does.Contain("Grading 3 submissions").And.Not.Contains("resubmitted"));
        Assert.That(first.Output, Does.Contain("The seeds are the lab's default ones (0x"));
        Assert.That(second.Output, Does.Contain("Grading 3 submissions"), "the results folder does not count as a submission");
        Assert.That(second.Output, Does.Contain("The gradebook will show the previous run until the whole batch has finished."));
        Assert.That(second.Output, Does.Contain("\nalice resubmitted, and previously had 0 points. Now: 5.\n"));
        Assert.That(second.Output, Does.Match(@"\nbob resubmitted, and previously had 5 points. Now: 0 \(doesn't compile, or breaks a rule; bob~\w{7} \(graded earlier\) would get up to 5 points\).\n"));
        Assert.That(second.Output, Does.Contain("\ncarol had 0 points, and is no longer in the gradebook.\n"));
        Assert.That(second.Output, Does.Contain("\ndora is new. Now: 0 ("));
        Assert.That(_class.Read("class/results/gradebook.csv"), Does.Contain("\"alice\",\"graded\",\"5\"").And.Not.Contain("carol"));
        Assert.That((third.Status, third.Error), Is.EqualTo((0, "")), "alice has all points");
        Assert.That(third.Output, Does.StartWith("1 submission has no result yet; --resume without --only grades them.\necho: 3 submissions, 1 with "));
        Assert.That(File.GetLastWriteTimeUtc(_class.PathOf("class/results/bob/result.json")), Is.GreaterThan(sources));
    }

    [Test]
    public void Results_are_kept_if_a_students_folder_is_renamed_or_a_deadline_is_added()
    {
        foreach (string name in (string[])["alice", "bob"]) _class.Add(name, "return text;");
        _class.Grade("out");
        foreach (string folder in (string[])["class", "out"])
            Directory.Move(_class.PathOf($"{folder}/bob"), _class.PathOf($"{folder}/carol"));

        var outcome = _class.Grade("out", "--resume", "--deadline", "2026-10-15");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, Does.Contain("\n  Time unknown (2):\n    alice; carol: 5 (the time is unknown, so it counts as on time)\n"));
        Assert.That(_class.Read("out/index.html"), Does.Contain("<li>2 submissions: alice · carol"), "identical files");
    }

    [Test]
    [Category("Thorough")]
    public void The_common_work_of_a_team_counts_once_among_the_similar_failures()
    {
        File.WriteAllText(_class.PathOf("roster.csv"), "login,team\nana,Team 1\nbo,Team 1\ncy,Team 2\ndi,Team 2\ned,\n");
        foreach (string name in (string[])["ana", "bo"]) _class.Add(name, "throw new InvalidOperationException();");
        foreach (string name in (string[])["cy", "di", "ed"]) _class.Add(name, "return \"no\";");

        _class.Grade("out", "--roster", "roster.csv", "--teams", "yes");

        string similar = _class.Read("out/index.html").Split("<h2 id=\"similar\">")[1].Split("<h2>")[0];
        Assert.That(similar, Does.Match(">2<td>.*>cy; di</a> · .*>ed</a>").And.Not.Contain(">ana"));
    }

    [Test]
    public void A_submission_that_cannot_be_read_is_not_reported_as_handed_in_again()
    {
        _class.Add("alice", "return text;");
        Directory.CreateDirectory(_class.PathOf("class/bob"));
        _class.Grade("out");

        var outcome = _class.Grade("out", "--only", "alice");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((1, "")));
        Assert.That(outcome.Output, Does.Not.Contain("no result yet"));
    }

    [Test]
    [Category("Thorough")]
    public void A_group_is_graded_once_and_loses_points_for_a_late_commit()
    {
        File.WriteAllText(_class.PathOf("roster.csv"), "login;name;group\nana;Ana;Team 7\nbo;Bo;Team 7\ncleo;Cleo;\n");
        _class.Add("team-7", "return text;");
        Git(_class.PathOf("class/team-7"), "init", "--quiet");
        Git(_class.PathOf("class/team-7"), "add", ".");
        Git(_class.PathOf("class/team-7"), "-c", "user.name=Ana", "-c", "user.email=a", "commit", "--quiet", "--message", "work");

        var outcome = _class.Grade("out", "--roster", "roster.csv", "--teams", "yes", "--deadline", "2026-10-15 23:59 Z, 20% a day");

        const string Line = @"3 = 5 - 2 \(2 days late: submitted 17 Oct 06:00 \(commit [0-9a-f]{7}\); due 15 Oct 23:59; no extension";
        Assert.That(outcome.Output, Does.Match($"\n    Cleo: no submission\n.*\n    Ana; Bo: {Line}; the points of team-7"), outcome.Error);
        Assert.That(_class.Read("out/team-7/report.txt"), Does.Match($"^echo: 3 of 5 points\n\nThis result counts for Ana; Bo.\nAna; Bo: {Line}"));
        Assert.That(SampleGradebook.Column(_class.Read("out/gradebook.csv"), "login"), Is.EqualTo(new[] { "ana", "bo", "cleo" }));
        Assert.That(
            ((string[])["final_score", "days_late", "handed_in"]).Select(name => _class.Column(name)[1]),
            Is.EqualTo(["3", "2", "2026-10-17 08:00 +02:00"]));
    }

    [Test]
    public void A_dry_run_shows_an_unresolved_case_and_a_decision_about_it_survives_the_batch()
    {
        File.WriteAllText(_class.PathOf("roster.csv"), "Account,Notes\nana,\nbo,\n");
        _class.Add("echo-ana", "return \"no\";");
        _class.Add("echo-ana-1", "return text;");
        string[] options = ["--roster", "roster.csv", "--deadline", "2026-10-15 23:59 Europe/Berlin"];

        var dry = _class.Grade("out", [.. options, "--dry-run"]);
        string[] written = [.. _class.Files("out").Keys];
        File.WriteAllText(
            _class.PathOf("out/decisions.csv"),
            _class.Read("out/decisions.csv").Replace("-1\",\"\"", "-1\",ana", StringComparison.Ordinal));
        var graded = _class.Grade("out", options);

        Assert.That((dry.Status, dry.Error), Is.EqualTo((1, "")));
        Assert.That(dry.Output, Does.StartWith("""
            class is read as one folder or archive for each student: 2 submissions.
            roster.csv (UTF-8, separated by commas) has 2 students. Columns used: 'Account' as login. Ignored: 'Notes'.
            Times without a zone are in Europe/Berlin, from the deadline.
            """));
        Assert.That(dry.Output, Does.Contain("\n  ana may have several submissions: echo-ana; echo-ana-1.\n"));
        Assert.That(
            written.Select(file => file.Split('/', '\\')[0]).Except([".labs-lock", ".labs-questions", ".labs-results"]),
            Is.EqualTo(["adjustments.csv", "attempts.csv", "decisions.csv", "matching.csv", "options.csv", "submissions", "versions.csv"]));
        Assert.That((graded.Status, graded.Error), Is.EqualTo((0, "")));
        Assert.That(_class.Read("out/decisions.csv"), Does.EndWith("\"echo-ana-1\",\"ana\",\"\",\"ana may have several submissions: echo-ana; echo-ana-1\"\r\n"));
        Assert.That(_class.Read("out/matching.csv"), Does.Contain("\"echo-ana\",\"replaced\","));
        Assert.That(((string[])["student", "score", "login"]).Select(name => _class.Column(name)[0]), Is.EqualTo(["echo-ana-1", "5", "ana"]));
    }

    [Test]
    [Category("Thorough")]
    public void The_requested_column_of_a_Canvas_gradebook_is_filled_in()
    {
        _class.Add("arivera", "return text;");
        File.WriteAllText(_class.PathOf("canvas.csv"), "Student;ID;SIS Login ID;Essay (7);Echo (8)\n    Points Possible;;;20,00;10,00\nAna;11;arivera;9,00;\n");

        var outcome = _class.Grade("out", "--grade-file", "canvas.csv", "--grade-column", "essay", "--part", "A");
        var refused = _class.Grade("other", "--grade-file", "canvas.csv", "--grade-column", "Exam");

        Assert.That(_class.Read("out/canvas.csv"), Does.EndWith("\nAna;11;arivera;20\n"));
        Assert.That(outcome.Output, Does.Contain(
            "canvas.csv has 1 score in its column 'Essay (7)', scaled from 3 to the 20 points of the assignment in Canvas.\n"
            + "  Scores in Canvas that were replaced: Ana 9,00 -> 20.\n"));
        Assert.That(refused, Is.EqualTo(new LabsProcess.Outcome(
            2, "", "labs: canvas.csv has no assignment 'Exam'. An upload overwrites its grades. Add --grade-column with one of these: Essay, Echo\n")));
    }

    [Test]
    [Category("Thorough")]
    public void Secret_seeds_are_shown_only_on_request_and_another_secret_is_refused()
    {
        _class.Add("alice", "return \"no\";");
        File.WriteAllText(_class.PathOf("secret"), "0123456789abcdef");
        File.WriteAllText(_class.PathOf("other"), "fedcba9876543210");

        _class.Grade("out", "--seed-secret", "secret", "--feedback", "back");
        string closed = _class.Read("out/alice/report.txt");
        var feedback = _class.Files("back");
        var other = _class.Grade("out", "--seed-secret", "other", "--resume");
        _class.Grade("out", "--seed-secret", "secret", "--resume", "--show-seeds");
        string open = _class.Read("out/alice/report.txt");

        Assert.That(closed, Does.Match(@"  trial \d+\n").And.Not.Contain("--seed"));
        Assert.That(feedback.Keys, Is.EqualTo(new[] { ".labs-feedback", "alice/report.html", "alice/report.md" }));
        Assert.That(feedback.Values, Has.None.Contains("--seed"));
        Assert.That(other.Error, Does.StartWith("labs: out contains the results of another batch, "));
        Assert.That(open, Does.Match(@"  trial \d+, seed 0x").And.Contain("--seed 0x"));
    }

    [Test]
    [Category("Thorough")]
    public void An_outdated_journal_is_replaced_and_a_locked_one_leaves_no_result()
    {
        using var compiler = new CompilerClient(ProcessLimits.Default);
        _class.Add("alice", "return text;");
        string journal = _class.PathOf("out/alice/journal.jsonl");
        Directory.CreateDirectory(_class.PathOf("out/alice"));
        File.WriteAllText(journal, "labs-journal/1 echo of something else\n{}\n");

        using (new FileStream(journal, FileMode.Open, FileAccess.ReadWrite, FileShare.None))
        {
            var error = Assert.Throws<GraderException>(() => _class.GradeStudent(compiler, "alice", "out"))!;
            Assert.That(error.Message, Does.EndWith("does another batch write to the same folder?"));
            Assert.That(File.Exists(_class.PathOf("out/alice/result.json")), Is.False);
        }

        Assert.That(_class.GradeStudent(compiler, "alice", "out").Score, Is.EqualTo(5));
        Assert.That(_class.Files("out/alice").Keys, Is.EqualTo([".labs-results", "log.txt", "report.txt", "result.json"]));
    }

    [TestCase("")]
    [TestCase("{}\n{}\n")]
    [Category("Thorough")]
    public void A_journal_that_begins_with_zero_bytes_starts_again(string rest)
    {
        using var compiler = new CompilerClient(ProcessLimits.Default);
        _class.Add("alice", "return text;");
        Directory.CreateDirectory(_class.PathOf("out/alice"));
        File.WriteAllText(_class.PathOf("out/alice/journal.jsonl"), new string('\0', 4096) + rest);

        Assert.That(_class.GradeStudent(compiler, "alice", "out").Score, Is.EqualTo(5));
    }

    [GeneratedRegex("^[0-9]+/[0-9]+ ", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Counter();

    private static void Git(string folder, params string[] arguments)
    {
        var start = new ProcessStartInfo("git", arguments) { WorkingDirectory = folder };
        start.Environment["GIT_AUTHOR_DATE"] = start.Environment["GIT_COMMITTER_DATE"] = "2026-10-17T08:00:00+02:00";
        using var git = Process.Start(start)!;
        git.WaitForExit();
        Assert.That(git.ExitCode, Is.Zero);
    }

    private IEnumerable<string> Results() => Directory.Exists(_class.PathOf("killed"))
        ? Directory.EnumerateFiles(_class.PathOf("killed"), "result.json", SearchOption.AllDirectories)
        : [];
}
