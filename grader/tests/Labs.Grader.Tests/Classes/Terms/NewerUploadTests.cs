using System.Globalization;
using System.IO.Compression;
using Labs.Grader.Classes;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests what happens if a student uploads again on Moodle after the last download.</summary>
[Parallelizable(ParallelScope.Children)]
[Category("Thorough")]
public sealed class NewerUploadTests
{
    private const string OfAna = "Ana Roth_501_assignsubmission_file/Server.cs";
    private const string OfBen = "Ben Ito_502_assignsubmission_file/Server.cs";
    private const string Question = "download the submissions again";
    private const string Extension = "Extension granted until: Tuesday, 10 November 2026, 11:59 PM";

    private static readonly Row Draft = new("Ana Roth", 501, Day: 4, Extension);
    private static readonly Row Final = Draft with { Day = 9 };
    private static readonly Row Ben = new("Ben Ito", 502, Day: 5);

    [TestCase("export.csv")]
    [TestCase("roster.csv")]
    public void A_worksheet_with_a_newer_upload_holds_the_score_until_the_next_download(string newer)
    {
        using var ana = Graded(0, Draft);

        Write(ana, newer, Final);
        Assert.That(new[] { Grade(ana), Grade(ana) }, Is.All.Empty);
        Assert.That(ana.Folder.Read("out/index.html"), Does.Contain(Question));
        Assert.That(SampleGradebook.Column(ana.Folder.Read("out/moodle.csv"), "Grade"), Is.All.Empty);

        // The other worksheet stays old.
        ana.Download((OfAna, 99));
        Assert.That(new[] { Grade(ana), Grade(ana) }, Is.All.EqualTo("30"), ana.Output);
    }

    [TestCase("export.csv")]
    [TestCase("roster.csv")]
    public void The_time_of_a_late_upload_never_goes_to_the_old_sources(string newer)
    {
        var late = new Row("Ana Roth", 501, Day: 6, "10 hours 1 min late");
        using var ana = Graded(1, late with { Day = 4, Remark = "" });

        Write(ana, newer, late);
        ana.Decide("Ana Roth_501_assignsubmission_file,,2026-11-06 10:00");
        Assert.That(Grade(ana), Is.Empty);
        Assert.That(ana.Cell("note"), Does.Contain("was changed at 2026-11-06 10:00").And.Not.Contain("two times"));

        ana.Download((OfAna, 99));
        Write(ana, "roster.csv", late);
        Assert.That(Grade(ana), Is.EqualTo("29"), ana.Output);
    }

    [Test]
    public void The_first_run_compares_the_grade_file_with_the_roster()
    {
        using var ana = new OneStudent();
        ana.Download((OfAna, 99));
        Write(ana, "roster.csv", Draft);
        Write(ana, "export.csv", Final);

        Assert.That(Grade(ana), Is.Empty);
    }

    [TestCase("login,name\nana,Ana Roth\n")]
    [TestCase("login,name,submitted\nana,Ana Roth,2026-11-04 10:00\n")]
    public void A_roster_that_is_not_a_worksheet_hides_no_newer_upload(string roster)
    {
        using var ana = new OneStudent();
        ana.Download((OfAna, 0));
        ana.Folder.Write("roster.csv", roster);
        Write(ana, "export.csv", Draft);
        Assert.That(Grade(ana), Is.EqualTo("0"));

        Write(ana, "export.csv", Final);
        Assert.That(Grade(ana), Is.Empty);

        ana.Download((OfAna, 99));
        Assert.That(Grade(ana), Is.EqualTo("30"), ana.Output);
    }

    [TestCase(true)]
    [TestCase(false)]
    public void A_new_download_settles_it_even_if_the_sources_are_the_same(bool isArchive)
    {
        using var ana = new OneStudent();
        Download();
        Write(ana, "roster.csv", Draft);
        ana.Grade();
        Write(ana, "roster.csv", Final);
        Assert.That(ana.Grade(), Is.Empty);

        Download();

        Assert.That(new[] { ana.Grade(), ana.Grade() }, Is.All.EqualTo("30"), ana.Output);

        void Download()
        {
            ana.Download((OfAna, 99));
            if (!isArchive) return;
            string folder = Path.Combine(ana.Folder.Path, "class", Path.GetDirectoryName(OfAna)!);
            ZipFile.CreateFromDirectory(folder, $"{ana.Folder.Path}/class/all.zip", CompressionLevel.Fastest, includeBaseDirectory: true);
            Folders.Delete(folder);
        }
    }

    // The worksheet's 10:00 may be any second of that minute.
    [TestCase("09:57:00", ExpectedResult = "")]
    [TestCase("10:00:30", ExpectedResult = "")]
    [TestCase("10:01:00", ExpectedResult = "0")]
    [Platform("Linux")]
    public string A_new_download_settles_it_only_if_it_was_saved_after_the_upload(string savedAt)
    {
        using var ana = new OneStudent();
        ana.Download((OfAna, 0));
        Write(ana, "roster.csv", Draft);
        ana.Grade();
        File.SetLastWriteTimeUtc($"{ana.Folder.Path}/out/times.csv", new DateTime(2026, 11, 6, 8, 0, 0, DateTimeKind.Utc));

        var saved = DateTimeOffset.Parse($"2026-11-09T{savedAt}Z", CultureInfo.InvariantCulture).UtcDateTime;
        File.SetLastWriteTimeUtc($"{ana.Folder.Path}/class/{OfAna}", saved);
        Directory.SetLastWriteTimeUtc($"{ana.Folder.Path}/class/{Path.GetDirectoryName(OfAna)}", saved);
        Write(ana, "roster.csv", Final);

        return ana.Grade();
    }

    [Test]
    public void A_set_score_needs_no_new_download()
    {
        using var ana = Graded(0, Draft);
        Write(ana, "export.csv", Final);
        ana.Folder.Write("out/adjustments.csv", "student,set,reason\nana,12,Oral exam.");

        Assert.That(Grade(ana), Is.EqualTo("12"));
        Assert.That(ana.Output, Does.Not.Contain("unresolved"));
    }

    [TestCase(true, "export.csv")]
    [TestCase(true, "roster.csv")]
    [TestCase(false, "export.csv")]
    [TestCase(false, "roster.csv")]
    public void The_newer_upload_of_one_member_holds_the_score_of_the_team(bool hasCopy, string newer)
    {
        using var ana = new OneStudent();
        ana.Download(hasCopy ? [(OfAna, 99), (OfBen, 99)] : [(OfAna, 99)]);
        Row[] team = [Draft with { Group = "Team 1" }, Ben with { Group = "Team 1", Day = hasCopy ? Ben.Day : null }];
        Write(ana, "roster.csv", team);
        Write(ana, "export.csv", team);
        Assert.That(Grade(ana, "--teams", "yes"), Is.EqualTo("30"));

        Write(ana, newer, team[0], team[1] with { Day = 9 });
        Grade(ana, "--teams", "yes");

        Assert.That(SampleGradebook.Column(ana.Folder.Read("out/gradebook.csv"), "state"), Is.EqualTo(["unresolved", "unresolved"]));
    }

    [Test]
    public void The_totals_wait_for_a_batch_if_the_grade_file_has_other_times()
    {
        using var ana = Graded(0, Draft);
        string results = Path.Combine(ana.Folder.Path, "out");

        ana.Folder.Write("export.csv", ana.Folder.Read("export.csv").Replace(",,30.00,", ",12,30.00,", StringComparison.Ordinal));
        Assert.That(BatchInputs.FindChange(results), Is.Null);

        Write(ana, "export.csv", Final);
        Assert.That(BatchInputs.FindChange(results), Does.Contain("export.csv has changed"));
    }

    [Test]
    public void The_dry_run_says_that_it_reads_the_status()
    {
        using var ana = Graded(0, Draft);

        ana.Run("--dry-run");

        Assert.That(ana.Output, Does.Contain("'Status' for Moodle's extensions").And.Not.Match("Ignored: .*'Status'"));
    }

    private static OneStudent Graded(int passes, Row row)
    {
        var ana = new OneStudent();
        ana.Download((OfAna, passes));
        Write(ana, "roster.csv", row);
        Write(ana, "export.csv", row);
        Assert.That(Grade(ana), Is.Not.Empty);
        return ana;
    }

    private static string Grade(OneStudent ana, params string[] options) => ana.Grade(["--grade-file", "export.csv", .. options]);

    private static void Write(OneStudent ana, string file, params Row[] rows) => ana.Folder.Write(
        file,
        "Identifier,Full name,Email address,Status,Group,Grade,Maximum Grade,Grade can be changed,"
        + $"Last modified (submission),Last modified (grade)\n{string.Concat(rows.Select(row => row.Line))}");

    private sealed record Row(string Name, int Number, int? Day, string Remark = "", string Group = "")
    {
        public string Line =>
            $"Participant {Number},{Name},{Name[..3].ToLowerInvariant()}@uni.example,\"{Status}\",{Group},,30.00,Yes,{Time},-\n";

        private string Status => $"{(Day is null ? "No submission" : "Submitted for grading")} - {Remark}";

        private string Time => Day is null ? "-" : $"\"{Day} November 2026, 10:00 AM\"";
    }
}
