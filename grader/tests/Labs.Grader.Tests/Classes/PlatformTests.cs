using System.IO.Compression;
using Labs.Grader.Classes;

namespace Labs.Grader.Tests;

/// <summary>Tests the readers of the platforms' downloads.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class PlatformTests
{
    private const string Names = "login,name\ns01,Ana Alpha\ns02,Ben Beta\n";

    private const string Canvas = """
        Student,ID,SIS Login ID,raft (7)
            Points Possible,,,100.00
        "Alpha, Ana",11,s01,
        "Beta, Ben",123,s02,
        "Gamma, Cy",1,s03,
        """;

    private const string Worksheet = """
        Identifier,Full name,Email address,Group,Grade,Last modified (submission),Last modified (grade)
        Participant 71,Wei Alpha,s01@example.edu,Team 1,,"Thursday, 15 October 2026, 9:10 PM",-
        Participant 72,Wei Alpha,s02@example.edu,Default group,,"Saturday, 17 October 2026, 9:00 AM",-
        Participant 73,Lin Yang,s03@example.edu,Team 1,,-,-
        Participant 74,Yang Lin,s04@example.edu,Default group,,-,-
        """;

    [TestCase("moodle", "Bo_41_assignsubmission_file_lab_2026_10_15.zip", "Cy_42_assignsubmission_file_lab_2026_11_02.zip")]
    [TestCase("canvas", "ana_11_500_my_1_assignsubmission_file.zip", "bo_12_501_lab.zip")]
    [TestCase("canvas", "ana_11_500_lab.zip", "by-mail.zip")]
    [TestCase("blackboard", "Lab_1_2_ana_attempt_2026-10-15-21-10-05_lab.zip", "Lab_1_2_bo_attempt_2026-10-15-21-10-06_lab.zip")]
    [TestCase("brightspace", "11-55 - Ana - Oct 14, 2026 930 AM - a_1_2_b.zip", "12-55 - Bo - Oct 4, 2026 930 AM - a_1_2_b.zip")]
    [TestCase("folders", "ds_2026_4006831_rivera.zip", "ds_2026_4006832_oberg.zip")]
    [TestCase("folders", "alice_2026_10_15.zip", "bob_2026_10_16.zip")]
    [TestCase("folders", "2026-10 - Ana - raft.zip", "2026-10 - Bo - raft.zip")]
    [TestCase("git", "raft-ana/.git/HEAD", "raft-bo/.git/HEAD")]
    public void All_names_decide_the_platform_and_two_students_stay_two(string platform, string first, string second)
    {
        using var imported = new ImportedClass { IsUnpacked = true };

        var import = imported.Read([first, second]);

        string title = Classes.Platform.All.Single(one => one.Name == platform).Title;
        Assert.That(import.Listing.Fact, Does.EndWith($" is read as {title}: 2 submissions."));
    }

    [Test]
    public void The_instructor_can_name_the_platform_but_not_one_that_fits_no_name()
    {
        string[] files = ["ana_11_500_a.zip", "ana_11_501_b.zip"];
        using ImportedClass folders = new() { Platform = "folders" }, moodle = new() { Platform = "moodle" };

        Assert.That(folders.Read(files).Submissions, Has.Exactly(2).Items);
        Assert.That(() => moodle.Read(files), Throws.TypeOf<InputException>().With.Message.Contains(" has no name in the form of a download from Moodle"));
    }

    [TestCase("team_1_123_456_lab.zip", "s01: no submission | s02: unresolved | s03: unresolved")]
    [TestCase("team_1_999_456_lab.zip", "s01: no submission | s02: no submission | s03: unresolved")]
    [TestCase("team_2_123_456_lab.zip", "s01: unresolved | s02: team_2_123 on time | s03: unresolved")]
    [TestCase("team_1_LATE_123_456_lab.zip", "s01: unresolved | s02: team_1_123 late | s03: unresolved")]
    [TestCase("gammacy_1_123_456_lab.zip", "s01: no submission | s02: no submission | s03: gammacy_1 on time")]
    public void A_Canvas_name_with_two_readings_counts_only_if_the_gradebook_settles_it(string file, string outcomes) =>
        Assert.That(Outcomes(Canvas, file), Is.EqualTo(outcomes));

    [Test]
    public void The_roster_s_groups_settle_a_Canvas_name_and_the_gradebook_adds_the_ids()
    {
        using var imported = new ImportedClass { Roster = "login,group\ns01,Team 1\ns02,Team 1\ns03,\n", GradeFile = Canvas };

        var import = imported.Read(["team_1_123_456_lab.zip"]);

        Assert.That(GradeRecipient.All(import.Authorship, AdjustmentFile.None).Where(one => one.Submission is not null)
            .Select(one => one.Person.IdOf(IdKind.Canvas)), Is.EqualTo(new[] { "11", "123" }));
    }

    [Test]
    public void Canvas_s_names_begin_with_the_family_name() => Assert.That(
        Outcomes("login,name\ns01,Ana Alpha\ns02,Lin Yang\ns03,Yang Lin\n", "alphaana_11_500_lab.zip", "linyang_12_501_lab.zip"),
        Is.EqualTo("s01: alphaana_11 on time | s02: unresolved | s03: unresolved"));

    [TestCase(false, "Raft.cs", 2)]
    [TestCase(true, "Server.cs", 2)]
    [TestCase(true, "Raft.cs", 1)]
    public void A_numbered_Canvas_file_replaces_another_only_in_a_folder_and_with_the_same_sources(
        bool isUnpacked, string source, int graded)
    {
        using var imported = new ImportedClass { IsUnpacked = isUnpacked };
        string[] files = ["ana_11_100_src.zip", "ana_11_101_src-1.zip"];
        var import = imported.Read(files);
        if (isUnpacked)
        {
            foreach (var (file, inside) in files.Zip(["Raft.cs", source]))
            {
                using var zip = new ZipArchive(File.Create(imported.PathOf($"class/{file}")), ZipArchiveMode.Create);
                zip.CreateEntry(inside);
            }

            import = imported.Read([]);
        }

        Assert.That(import.Submissions.Single().DefaultVersion.Entries, Has.Exactly(graded).Items);
        Assert.That(import.Submissions[0].Candidates, Has.Exactly(3 - graded).Items);
    }

    [Test]
    public void Moodle_s_loose_files_are_grouped_by_student()
    {
        using var imported = new ImportedClass { Roster = Names };

        var import = imported.Read(["Ben Beta_72_assignsubmission_file_A.cs", "Ben Beta_72_assignsubmission_file_B_1.cs", "Ben Beta_72_assignsubmission_onlinetext_onlinetext.html"]);
        import.Listing.Unpacker.WriteCopies();

        Assert.That(ImportedClass.Outcomes(import), Is.EqualTo("s01: no submission | s02: Ben Beta_72_assignsubmission_file"));
        Assert.That(
            Directory.GetFiles(import.Submissions[0].DefaultVersion.Path).Select(Path.GetFileName),
            Is.EquivalentTo(new[] { "A.cs", "B_1.cs" }));
    }

    [TestCase("Wei Alpha_72", "s02 2026-10-17 09:00")]
    [TestCase("Yang Lin_74", "s04 ")]
    [TestCase("Participant_72", "s02 2026-10-17 09:00")]
    [TestCase("Teilnehmerin_74_", "s04 ")]
    [TestCase("Team 1-Lin Yang_73", "s01 s03 2026-10-15 21:10")]
    [TestCase("Team 1_74", "s01 s03 2026-10-15 21:10")]
    [TestCase("Team 2_74", " ")]
    [TestCase("Yang Lin_99", " ")]
    public void Moodle_s_worksheet_gives_the_student_and_the_time(string prefix, string expected)
    {
        using var imported = new ImportedClass { Roster = Worksheet };

        var import = imported.Read([$"{prefix}_assignsubmission_file/lab.zip"]);

        var logins = import.Authorship.StudentsOf(import.Submissions[0]).Select(member => member.Login);
        Assert.That($"{string.Join(' ', logins)} {ImportedClass.TableOf(import).Rows[0].Time}", Is.EqualTo(expected));
    }

    [Test]
    public void Moodle_3_s_groups_are_matched_without_a_worksheet() => Assert.That(
        Outcomes(Names, "A-Team-Ana Alpha_1_assignsubmission_file_/A.cs", "A-Team-Ben Beta_2_assignsubmission_file_/A.cs"),
        Is.EqualTo("s01: A-Team-Ana Alpha_1_assignsubmission_file_ | s02: A-Team-Ben Beta_2_assignsubmission_file_"));

    [Test]
    public void Blackboard_s_latest_attempt_with_code_counts() => Assert.That(
        Outcomes(
            "Last Name\tFirst Name\tUsername\tStudent ID\tLab 2 [Total Pts: 30 Score] |4711\nAlpha\tAna\ts_01\t901\t\nBeta\tBen\ts_02\t902\t\n",
            "Lab_2_s_01_attempt_2026-10-14-08-00-00_old.zip",
            "Lab_2_s_01_attempt_2026-10-15-21-10-05_lab.zip",
            "Lab_2_s_01_attempt_2026-10-15-21-10-05.txt",
            "Lab_2_s_01_attempt_2026-10-18-10-00-00_report.pdf",
            "Lab_2_s_02_attempt_2026-10-17-09-00-00_A.cs",
            "Lab_2_s_02_attempt_2026-10-17-09-00-00_B.cs"),
        Is.EqualTo("s_01: s_01 2026-10-15 21:10 | s_02: s_02 2026-10-17 09:00"));

    [Test]
    public void Blackboard_s_receipt_shows_where_the_user_name_begins() => Assert.That(
        Outcomes("login\nwei\n", "Lab_li_wei_Versuch_2026-10-15-21-10-05_lab.zip", "Lab_li_wei_Versuch_2026-10-15-21-10-05.txt\nName: Li Wei (li_wei)\r\n"),
        Is.EqualTo("wei: unresolved"));

    [TestCase("Ana Alpha", "/lab.zip")]
    [TestCase("Ana Alpha", " - lab - final.zip")]
    [TestCase("s01 Ana Alpha", "/lab.zip")]
    [TestCase("Team 1 - Ana Alpha", " - A.cs")]
    public void Brightspace_s_latest_attempt_counts(string who, string file)
    {
        using var imported = new ImportedClass { Roster = "OrgDefinedId,Username,Last Name,First Name,End-of-Line Indicator\n#900001,#s01,Alpha,Ana,#\n" };

        var import = imported.Read([$"11-55 - {who} - Oct 9, 2026 930 AM{file}", $"11-55 - {who} - Oct 15, 2026 1024 PM{file}", "index.html"]);

        Assert.That(ImportedClass.Outcomes(import), Does.Match("^s01: .*_11 2026-10-15 22:24$"));
        Assert.That(
            ImportedClass.TableOf(import).Rows.Where(row => row.Source == MatchingTable.OfDownload).Select(row => row.Outcome),
            Is.EquivalentTo(new[] { MatchingOutcome.Graded, MatchingOutcome.Replaced, MatchingOutcome.Ignored }));
    }

    [Test]
    public void Brightspace_s_attempts_in_an_unknown_order_are_unresolved() => Assert.That(
        Outcomes(Names, "11-55 - Ana Alpha - 9 loka 2026 0930/A.cs", "11-55 - Ana Alpha - 2 marras 2026 0930/A.cs"),
        Does.StartWith("s01: unresolved |"));

    [Test]
    public void Gradescope_s_metadata_is_read_as_YAML()
    {
        const string Metadata = """
            submission_metadata.yml
            ---
            submission_7:
              :history:
              - :submitters:
                - :email: s03@example.edu
                :results:
                  output: 'a text

            '
              :submitters:
              - {':name': "Ana \"A\" Alpha", ':sid': null, ':email': S01@example.edu}
              - :name: !binary |-
                  5byg5LiJ
              - :name: Di Delta
              :created_at: !ruby/object:ActiveSupport::TimeWithZone
                utc: &1 2026-10-16 06:59:59.123456000 Z
                time: *1
            submission_8:
              :submitters:
              - :sid: '903'
            """;
        using var imported = new ImportedClass { Roster = "email,name,sid\ns01@example.edu,Ana Alpha,901\ns02@example.edu,张三,902\ns03@example.edu,Cy,903\n" };

        var import = imported.Read([Metadata, "submission_7/A.cs"]);

        Assert.That(ImportedClass.Outcomes(import), Is.EqualTo("s01: S01@example.edu 2026-10-16 06:59 +00:00 | s02: S01@example.edu 2026-10-16 06:59 +00:00 | s03: unresolved"));
        Assert.That(import.Warnings(), Has.One.EndsWith("are not on the roster, and get no points: Di Delta (S01@example.edu)."));
    }

    [Test]
    public void Damaged_metadata_is_refused_with_its_line() => Assert.That(
        () => Outcomes(Names, "submission_metadata.yml\nsubmission_7:\n  :submitters: [\n"),
        Throws.TypeOf<InputException>().With.Message.StartsWith("submission_metadata.yml, line 3: "));

    private static string Outcomes(string roster, params string[] files)
    {
        using var imported = new ImportedClass { Roster = roster };
        return ImportedClass.Outcomes(imported.Read(files));
    }
}
