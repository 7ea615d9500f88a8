using System.Text;
using CsCheck;
using Labs.Grader.Classes;
using Labs.Grader.Commands;

namespace Labs.Grader.Tests;

/// <summary>Checks that an instructor's slip changes no score, and reveals nothing, in silence.</summary>
/// <remarks>Ada has all points, but is two days late. Bob fails the hidden scenarios.</remarks>
[Category("Thorough")]
public sealed class TermTests
{
    private const string Due = "2026-10-15 23:59 UTC, 10% a day";
    private const string Part = "\"title\": \"Doubling\"";
    private const string PartInHandout = Part + ", \"hiddenPoints\": 15";

    private static readonly string[] Batch = ["batch", "vault", "class", "--out", "out"];
    private static readonly string[] Course = ["course", "course.csv", "--out", "sum"];

    private static readonly string[][] Remembered =
    [
        ["--roster", "roster.csv"], ["--roster-column", "login=Who"], ["--platform", "folders"], ["--encoding", "gbk"], ["--teams", "no"],
        ["--deadline", Due], ["--attempts", "best"], ["--grade-file", "export.csv"], ["--grade-column", "Essay"], ["--feedback", "back"],
        ["--part", "A"], ["--trials", "1"], ["--seed-secret", "secret"], ["--time-limit", "77"], ["--with-model", "none"],
        ["--require-isolation", "false"],
    ];

    private VaultCourse _course = null!;

    [SetUp]
    public void MakeCourse()
    {
        _course = new VaultCourse();
        _course.Add("ada", "2 * n");
        _course.Add("bob", "n < 10 ? 2 * n : 0");
        Write("roster.csv", "Who,submitted\nada,2026-10-17 12:00\nbob,2026-10-15 12:00\n");
        Write("export.csv", "Student,ID,SIS Login ID,Essay (7),Exam (8)\nAda,1,ada,11,\nBob,2,bob,12,\n");
        Write("secret", "0123456789abcdef");
        Write("course.csv", "results\nout\n");
    }

    [TearDown]
    public void RemoveCourse() => _course.Dispose();

    [Test]
    public void Leaving_out_any_option_changes_no_file_and_the_command_says_what_it_kept()
    {
        Run([.. Batch, .. Remembered.SelectMany(words => words), "--dry-run"]);
        Run("batch", "out");
        LeaveOutEach([.. Batch, "--resume"], Remembered);
        Upload();
        LeaveOutEach(Course, [["--late-days", "1"], ["--grade-file", "export.csv"], ["--grade-column", "Exam"]]);

        Assert.That(Scores(), Is.EqualTo(["80", "80"]));
        Assert.That(Totals("total"), Is.EqualTo(["90", "80"]));
        Assert.That(Files().Values, Has.None.Contains(_course.Read("secret")));
        Assert.That(_course.Run(Batch).Error, Does.Contain("add --resume"));
        Assert.That(_course.Run("batch", "vault", "class", "--resume").Error, Does.Contain("--out is missing"));
    }

    [Test]
    public void Each_option_is_remembered_unless_it_reveals_seeds_or_is_meant_for_one_run()
    {
        var options = new BatchCommand(CommandHost.Silent()).Make().Options.Select(option => option.Name);

        var others = options.Where(name => _course.Run("batch", "vault", "nowhere", "--out", "out", "--forget", name[2..]).Error
            .Contains("remembers no such option", StringComparison.Ordinal));

        Assert.That(others, Is.EquivalentTo(
        [
            "--out", "--dry-run", "--resume", "--forget", "--only", "--regrade", "--detailed-status", "--preview", "--show-seeds", "--jobs",
            "--shard", "--quiet",
        ]));
    }

    [Test]
    public void A_result_with_a_hidden_plan_is_kept_and_verified_whatever_the_number_of_trials()
    {
        Run([.. Batch, "--jobs", "1", "--trials", "3"]);
        var before = Files();

        Run("batch", "out");

        Assert.That(Files(), Is.EqualTo(before));
        Assert.That(Run("grade", "vault", "--submission", "class/ada", "--verify", "out/ada/result.json"), Does.Contain("Verified"));
    }

    [Test]
    public void A_large_class_gets_preliminary_results_although_some_scenarios_have_few_trials()
    {
        _course.Change("\"points\": 80, \"trials\": 2", "\"points\": 80, \"trials\": 30");
        for (int student = 0; student < 8; student++) _course.Add($"student{student}", "2 * n");

        Assert.That(Run([.. Batch, "--jobs", "1"]), Does.Contain("has preliminary results after "));
    }

    [Test]
    public void A_full_command_line_has_only_its_own_options_and_names_those_that_it_drops()
    {
        string[] full = [.. Batch, "--roster", "roster.csv", "--roster-column", "login=Who", "--trials", "1", "--jobs", "1", "--quiet"];
        Run([.. full, "--deadline", Due, "--feedback", "back", "--dry-run"]);
        Assert.That(Run("batch", "out", "--dry-run", "--quiet"), Does.StartWith("Kept from the last run: --deadline "));

        Assert.That(Run(full), Does.Contain("don't apply: --deadline ").And.Not.Contain("--feedback back"));
        Assert.That(Scores(), Is.EqualTo(["100", "80"]));
    }

    [Test]
    public void A_dropped_deadline_is_named_at_the_start_at_the_end_and_in_the_overview()
    {
        const string Warning = "graded without --deadline, which an earlier run had";

        string output = GradeWithout("--deadline", Due);

        Assert.That(output, Does.Match($"(?s){Warning}.*Grading 2 submissions.*{Warning}"));
        Assert.That(output, Does.Contain($"labs batch out --deadline '{Due}'\n"));
        Assert.That(_course.Read("out/index.html"), Does.Contain(Warning));
    }

    [TestCase("--jobs", "1", ExpectedResult = true)]
    [TestCase("--deadline", Due, ExpectedResult = false)]
    [TestCase("--forget", "deadline", ExpectedResult = false)]
    public bool The_warning_stays_until_the_dropped_option_is_given_or_forgotten(string option, string value)
    {
        GradeWithout("--deadline", Due);
        Run("batch", "out", option, value);

        return Run("batch", "out", "--quiet").Contains("without --deadline", StringComparison.Ordinal);
    }

    [Test]
    public void The_printed_command_grades_with_a_dropped_secret()
    {
        Write("secret.txt", "0123456789abcdef0123456789abcdef");
        string command = GradeWithout("--seed-secret", "secret.txt").Split(": labs ")[1].Split('\n')[0];

        Assert.That(Run(command.Split(' ')), Does.Contain("secret seed set").And.Not.Contain("Warning"));
    }

    [Test]
    public void A_folder_that_has_only_had_a_dry_run_takes_another_lab()
    {
        Run([.. Batch, "--deadline", "2026-10-15", "--dry-run"]);
        Write("out/options.csv", _course.Read("out/options.csv").Replace("vault", "other", StringComparison.Ordinal));

        Run([.. Batch, "--resume", "--dry-run"]);

        Assert.That(_course.Read("out/options.csv"), Does.Contain("vault").And.Not.Contain("deadline"));
    }

    [Test]
    public void A_random_seed_is_drawn_only_once()
    {
        Run([.. Batch, "--seed", "random", "--dry-run"]);

        Assert.That(Run("batch", "out", "--dry-run"), Does.StartWith("Kept from the last run: --seed 0x"));
    }

    [Test]
    public void Seeds_and_hidden_scenarios_are_never_revealed_in_silence()
    {
        Grade();
        _course.Change("\"parts\"", "\"releaseHidden\": \"reports\", \"parts\"");

        Assert.That(Run("batch", "out", "--show-seeds"), Does.Contain("show the secret seeds").And.Contain("failures of the hidden scenarios"));
        Assert.That(_course.Read("back/bob/report.md"), Does.Contain("--seed 0x"));
        Assert.That(Run("batch", "--resume", "out"), Does.Contain("reports show no seeds"));
        Assert.That(_course.Read("back/bob/report.md"), Does.Not.Contain("--seed 0x"));
    }

    [Test]
    public void An_option_can_be_changed_or_switched_off_but_not_by_a_dry_run_or_a_refused_run()
    {
        Grade();
        Write("due.txt", "2026-10-16 23:59 UTC, 10% a day");
        string options = _course.Read("out/options.csv");
        Run("batch", "out", "--deadline", "due.txt", "--dry-run");
        Assert.That(_course.Run("batch", "out", "--forget", "seed-secret").Error, Does.Contain("other seeds"));
        Assert.That(_course.Read("out/options.csv"), Is.EqualTo(options));

        Assert.That(Run("batch", "out", "--deadline", "due.txt"), Does.Contain("switched off: --deadline ").And.Contain("ada had 80 points. Now: 90 "));
        File.Delete(_course.PathOf("due.txt"));
        Assert.That(_course.Run("batch", "out").Error, Does.StartWith("labs: out remembers --deadline due.txt, but that file is gone; "));
        Run("batch", "out", "--forget", "deadline", "--forget", "roster", "--forget", "grade-file");
        Assert.That(Run("batch", "out"), Does.Contain("There is no --deadline").And.Contain("canvas.csv is from an earlier run"));
        Assert.That(Scores(), Is.EqualTo(["100", "80"]));
    }

    [Test]
    public void A_folder_can_move_with_its_inputs_and_be_resumed_from_another_place()
    {
        Grade();
        Directory.CreateDirectory(_course.PathOf("last term"));
        foreach (string name in (string[])["out", "class", "roster.csv", "export.csv", "secret"])
            Directory.Move(_course.PathOf(name), _course.PathOf($"last term/{name}"));
        File.WriteAllText(_course.PathOf("last term/out/options.csv"), _course.Read("last term/out/options.csv"), Encoding.Unicode);

        Run("batch", "last term/out/");

        Assert.That(_course.Read("last term/back/ada/report.html"), Does.Contain("80 = 100 - 20 (2 days late"));
    }

    [TestCase("show-seeds,true", ", line 2: 'show-seeds' is not an option that this command keeps; ")]
    [TestCase("deadline,", ", line 2: deadline has no value; ")]
    [TestCase("trials,many", ": 'many' is not a valid number for --trials; ")]
    public void A_damaged_file_of_options_is_refused(string line, string message)
    {
        Directory.CreateDirectory(_course.PathOf("out"));
        Write("out/options.csv", $"option,value\n{line}\n");

        Assert.That(_course.Run([.. Batch, "--resume"]).Error, Does.Contain($"options.csv{message}"));
    }

    [Test]
    public void Any_value_is_read_as_it_was_stored() => Seeded.Check(
        Gen.Select(Gen.Char["=-+@a"], Gen.String[Gen.Char["a ,;\t\"'=\n年ä"], 0, 12], (first, rest) => $"{first}{rest}z"),
        value =>
        {
            StoredOption[] options = [new("deadline", value, Path: null)];
            StoredOption.WriteAll(_course.PathOf("class"), options);
            Assert.That(StoredOption.ReadAll(_course.PathOf("class"), ["deadline"]), Is.EqualTo(options));
        },
        count: 100);

    [Test]
    public void Totals_and_reports_are_written_again_or_named_as_old()
    {
        Grade();
        Upload();
        Run([.. Course, "--grade-file", "export.csv", "--grade-column", "Exam"]);
        Assert.That(Run("batch", "out"), Does.Not.Contain("out of date").And.Not.Contain(" old "));

        _course.Change("\"points\": 15", "\"points\": 0");
        Assert.That(_course.Run(Course).Error, Does.Contain("lab.json has changed since"));
        Assert.That(Run("batch", "out"), Does.Contain("totals.csv is out of date"));
        Assert.That(_course.Read("out/index.html"), Does.Contain("totals.csv is out of date"));
        Assert.That(_course.Read("back/bob/report.md"), Does.Contain("80 of 85 points"));
        Assert.That(
            Run([.. Course, "--forget", "grade-file"]),
            Does.Contain("ada had 80 points. Now: 68 ").And.Contain("canvas.csv is from an earlier run").And.Not.Contain("has changed"));

        Directory.Delete(_course.PathOf("class/bob"), recursive: true);
        Assert.That(Run("batch", "out"), Does.Contain("no longer count: bob.").And.Contain("before you return the feedback: bob."));
        Assert.That(Run("batch", "out", "--feedback", "other"), Does.Contain("back has old reports"));
    }

    [Test]
    public void A_regrade_keeps_each_result_that_it_replaces_and_a_partial_one_shows_in_the_course()
    {
        Grade();
        string first = _course.Read("out/ada/result.json");
        _course.Change("\"points\": 80,", "\"points\": 80, \"tolerance\": \"1/10\",");
        Assert.That(Run(Course), Does.Contain("lab.json of vault has changed since out was graded"));

        Run("batch", "out", "--regrade", "--only", "ada");
        string second = _course.Read("out/ada/result.json");
        Run("batch", "out", "--only", "ada");

        Assert.That(_course.Read($"out/ada/result-{Testing.Release.Current}.json"), Is.EqualTo(first));
        Assert.That(_course.Read($"out/ada/result-{Testing.Release.Current}-2.json"), Is.EqualTo(second));
        Assert.That(Run(Course), Does.Contain("mixed from several versions of its suite"));
    }

    [Test]
    public void A_grade_without_the_hidden_scenarios_is_marked_and_counts_for_no_total()
    {
        const string Mark = "incomplete: hidden scenarios worth 15 points are missing";
        _course.Change(Part, PartInHandout);

        Assert.That(Run("batch", "vault", "class", "--dry-run", "--quiet"), Does.Contain(Mark));
        Assert.That(Grade().Split("Grading 2 submissions")[0], Does.Contain(Mark));
        string[] files = ["out/index.html", "out/gradebook.csv", "out/bob/report.txt", "back/bob/report.html"];
        Assert.That(files.Select(_course.Read), Has.All.Contains(Mark));
        Assert.That(_course.Read("out/canvas.csv"), Does.EndWith("ada,11\nBob,2,bob,12\n"));

        _course.Change(PartInHandout, Part);
        Assert.That(_course.Run("batch", "out").Error, Does.Contain("was graded without the hidden scenarios; add --regrade"));
        Assert.That(Run("batch", "out", "--regrade", "--only", "ada"), Does.Contain("lack the hidden scenarios: bob."));
        Assert.That(Run(Course), Does.Contain("vault has incomplete grades"));
        Assert.That(Totals("total").Concat(Totals("note")), Is.EqualTo(["80", "", "", "vault: incomplete"]));

        // The gradebook of an earlier release lacks the column, and is in no list.
        File.Delete(_course.PathOf("out/.labs-results"));
        Write("out/gradebook.csv", _course.Read("out/gradebook.csv").Replace("missing_points", "other", StringComparison.Ordinal));
        Assert.That(Run(Course), Does.Contain("vault has incomplete grades"));
    }

    [Test]
    public void A_set_score_without_a_submission_counts_for_no_total_while_its_maximum_lacks_the_hidden_points()
    {
        _course.Change(Part, PartInHandout);
        Write("roster.csv", "login\nada\nbob\ncy\n");
        Run([.. Batch, "--roster", "roster.csv", "--trials", "1", "--jobs", "1"]);
        Write("out/adjustments.csv", "student,set,reason\ncy,5,Oral exam.\n");
        Run("batch", "out", "--resume");

        Run(Course);

        Assert.That(Totals("total").Zip(Totals("note")), Has.Exactly(3).EqualTo(("", "vault: incomplete")));
    }

    [Test]
    public void A_grade_without_the_hidden_scenarios_never_replaces_a_complete_one()
    {
        Grade();
        var before = Files();
        _course.Change(Part, PartInHandout);
        string[] options = ["--resume", "--regrade", "--only=ada", "--dry-run"];

        Assert.That(options.Select(option => _course.Run("batch", "out", option).Error), Has.All.Contains("lacks the hidden scenarios"));
        Assert.That(Files(), Is.EqualTo(before));
    }

    private void LeaveOutEach(string[] command, string[][] options)
    {
        Assert.That(Run([.. command, .. options.SelectMany(words => words)]), Does.Not.Contain("Kept ").And.Not.Contain("switched off"));
        var before = Files();
        foreach (string[] left in options)
        {
            string output = Run([.. command, .. options.Except([left]).SelectMany(words => words)]);

            Assert.That(output, Does.StartWith($"Kept from the last run: {left[0]} "));
            Assert.That(Files(), Is.EqualTo(before), left[0]);
        }
    }

    private string Grade() => Run([.. Batch, "--jobs", "1", .. Remembered.SelectMany(words => words)]);

    private void Upload() => Write("export.csv", "Student,ID,SIS Login ID,Essay (7),Exam (8)\nAda,1,ada,80,\nBob,2,bob,80,\n");

    // Only the dry run gets the option.
    private string GradeWithout(string option, string value)
    {
        string[] withTimes = option == "--deadline" ? ["--roster", "roster.csv", "--roster-column", "login=Who"] : [];
        Run([.. Batch, .. withTimes, option, value, "--dry-run"]);
        return Run([.. Batch, .. withTimes, "--trials", "1", "--jobs", "1"]);
    }

    private string Run(params string[] arguments)
    {
        var outcome = _course.Run(arguments);
        Assert.That(outcome.Error, Is.Empty);
        return outcome.Output;
    }

    private Dictionary<string, string> Files()
    {
        string[] folders = ["out", "back", "sum"];
        return folders.Select(_course.PathOf).Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
            .ToDictionary(file => file, File.ReadAllText);
    }

    private void Write(string path, string text) => File.WriteAllText(_course.PathOf(path), text);

    private string[] Scores() => SampleGradebook.Column(_course.Read("out/gradebook.csv"), "final_score");

    private string[] Totals(string column) => SampleGradebook.Column(_course.Read("sum/totals.csv"), column);
}
