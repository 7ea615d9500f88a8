using System.Text.RegularExpressions;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests the copies of replaced attempts, and which attempt gets the time beside a name.</summary>
[Parallelizable(ParallelScope.Children)]
[Category("Thorough")]
public sealed partial class KeptAttemptTests
{
    private const string OnTime = "rothana_11_501_Server.cs";
    private const string Late = "rothana_LATE_11_502_Server.cs";
    private const string Later = "rothana_LATE_11_503_Server.cs";
    private const string Punctual = "2026-11-05 23:59";
    private const string DayOne = "2026-11-06 09:30";
    private const string DayThree = "2026-11-08 09:30";

    [Test]
    public void An_appeal_replays_and_verifies_the_replaced_attempt_that_counts()
    {
        const string Name = "Ana Roth_501_assignsubmission_file";
        using var echo = new EchoClass();
        Upload("""return $"{node.Id}".EndsWith('0') ? text : "no";""", Punctual);
        Upload("return text;", DayThree);
        string copy = $"out/submissions/{Name}~{echo.Column("submission_hash")[0][..7]}";

        var command = Replay().Match(System.Net.WebUtility.HtmlDecode(echo.Read($"out/{Name}/failures.html"))).Groups;
        var replayed = LabsProcess.RunIn(echo.Folder, [.. command["words"].Value.Split(' '), command["path"].Value]);
        var verified = LabsProcess.RunIn(echo.Folder, "grade", "echo", "--submission", copy, "--verify", $"out/{Name}/result.json");

        Assert.That((echo.Column("final_score")[0], replayed.Status), Is.EqualTo(("3", 1)), replayed.Output + replayed.Error);
        Assert.That(verified.Output, Does.Contain("Verified"), verified.Error);
        Assert.That(Directory.GetFiles(echo.PathOf($"out/{Name}"), "picture-*"), Is.Not.Empty);

        void Upload(string code, string time)
        {
            echo.Add(Name, code);
            File.WriteAllText(echo.PathOf("roster.csv"), $"login,name,submitted\nana,Ana Roth,{time}\n");
            echo.Grade("out", "--resume", "--roster", "roster.csv", "--attempts", "best", "--deadline", $"{Punctual} UTC, 1 point a day");
        }
    }

    [Test]
    public void A_new_folder_with_the_files_of_the_guide_has_the_replaced_attempts()
    {
        using var ana = Graded(OnTime, 99);
        ana.Download((Late, -1));
        ana.Grade();
        string root = ana.Folder.Path;
        Directory.Move($"{root}/out", $"{root}/old");

        foreach (string table in (string[])["decisions", "adjustments", "versions", "attempts"])
            ana.Folder.Write($"out/{table}.csv", ana.Folder.Read($"old/{table}.csv"));
        Directory.Move($"{root}/old/submissions", $"{root}/out/submissions");

        Assert.That(ana.Grade("--seed", "0x7"), Is.EqualTo("30"), ana.Output);
    }

    [TestCase("--dry-run")]
    [TestCase("--quiet")]
    public void A_folder_with_the_instructors_own_submissions_gets_no_results(string option)
    {
        using var echo = new EchoClass();
        echo.Add("ana", "return text;");
        Directory.CreateDirectory(echo.PathOf("out/submissions/ben"));

        Assert.That(echo.Grade("out", option).Error, Does.Contain("out contains other files"));
    }

    [Test]
    public void An_edited_copy_without_a_record_is_not_graded_and_the_old_download_restores_it()
    {
        using var ana = Graded(OnTime, 99);
        ana.Download((Late, 0));
        ana.Grade();
        ana.Folder.Write($"out/submissions/rothana_11~{ana.Cell("submission_hash")[..7]}/{Term.Lab}/src/Server.cs", "// passes 2 1");
        Array.ForEach(Directory.GetFiles($"{ana.Folder.Path}/out/submissions", "*.json"), File.Delete);
        TermRun.ChangeSuite(ana.Folder, "out");

        Assert.That(new[] { ana.Grade("--regrade"), ana.Grade() }, Is.All.Empty);
        Assert.That(ana.Folder.Read("out/index.html"), Does.Contain("resume once with the download"));
        ana.Download((OnTime, 99));
        ana.Grade();
        ana.Download((Late, 0));
        Assert.That(ana.Grade(), Is.EqualTo("30"));
        Assert.That(ana.Cell("suite_hash").Trim('0'), Is.Not.Empty, "the result is that of the corrected suite");
    }

    [Test]
    public void Without_a_policy_a_replaced_attempt_is_offered_before_a_0_is_final()
    {
        using var ana = new OneStudent { Attempts = null };
        ana.Download((OnTime, 99));
        ana.Grade();
        ana.Download((Late, -1));
        Assert.That(ana.Grade(), Is.Empty);

        ana.Decide($"{ana.Rows[1]},counts");

        Assert.That(ana.Grade(), Is.EqualTo("30"));
    }

    [TestCase(true)]
    [TestCase(false)]
    public void A_corrected_time_stays_with_the_attempt_that_the_instructor_could_see(bool keepsRow)
    {
        using var ana = Graded(Late, 6, DayOne);
        string points = ana.Cell("score");
        ana.Decide($"rothana_11,,{Punctual}");
        ana.Download((Later, 99));

        Assert.That(new[] { ana.Grade(), ana.Grade() }, Is.All.Empty);
        ana.Decide(keepsRow ? [$"rothana_11,,{Punctual}", $"{ana.Rows.Single()},,2026-11-20 10:00"] : ["rothana_11,,2026-11-20 10:00"]);

        Assert.That(ana.Grade(), Is.EqualTo(points), ana.Output);
        Assert.That(ana.Output, Does.Not.Contain("has no effect"));
    }

    [TestCase(0, $",{Punctual}", "30")]
    [TestCase(0, "counts", "30")]
    [TestCase(1, $",{Punctual}", "29")]
    public void A_waived_delay_that_fits_two_attempts_is_a_question_until_a_row_answers_it(int row, string answer, string score)
    {
        using var ana = Graded(Late, 99, DayOne);
        ana.Download((Later, 2));
        ana.Grade();
        ana.Decide($"rothana_11,,{DayThree}");
        Assert.That(ana.Grade(), Is.EqualTo("29"));

        ana.Decide($"rothana_11,,{Punctual}");
        Assert.That(new[] { ana.Grade(), ana.Grade() }, Is.All.Empty);
        ana.Download(("rothana_LATE_11_504_Server.cs", 0));
        Assert.That(ana.Grade(), Is.Empty);
        Assert.That(ana.Cell("note"), Does.Contain($"which attempt the time beside rothana_11 is for: {Late}~"));

        ana.Decide($"rothana_11,,{Punctual}", $"{ana.Rows[row]},{answer}");
        Assert.That(new[] { ana.Grade(), ana.Grade() }, Is.All.EqualTo(score), ana.Output);
    }

    [TestCase(0, "27")]
    [TestCase(1, "29")]
    public void A_later_time_that_is_first_read_with_a_new_download_may_be_for_either_attempt(int row, string score)
    {
        using var ana = Graded(Late, 99, DayOne);
        ana.Download((Later, 2));
        ana.Decide($"rothana_11,,{DayThree}");
        Assert.That(new[] { ana.Grade(), ana.Grade() }, Is.All.Empty);

        ana.Decide($"{ana.Rows[row]},,{DayThree}");

        Assert.That(ana.Grade(), Is.EqualTo(score), ana.Output);
    }

    [Test]
    public void A_question_about_two_attempts_stays_open_when_a_download_replaces_both()
    {
        using var ana = new OneStudent();
        ana.Download((OfDay(6), 99), (OfDay(7), 2));
        ana.Grade();
        ana.Decide($"ana,,{Punctual}");
        Assert.That(ana.Grade(), Is.Empty);

        ana.Download((OfDay(8), 0));

        Assert.That(new[] { ana.Grade(), ana.Grade() }, Is.All.Empty, ana.Output);
        Assert.That(ana.Rows.Select(row => row.Split('~')[0]), Is.EqualTo(new[] { OfDay(6), OfDay(7) }));
    }

    [TestCase(false)]
    [TestCase(true)]
    public void The_latest_of_several_vanished_attempts_is_offered_first(bool choosesLatest)
    {
        using var ana = new OneStudent();
        ana.Folder.Write("roster.csv", "login,name\nana,Ana Roth\nben,Ben Voss\n");
        ana.Download((OfDay(3), 1), (OfDay(4), 2), (OfDay(5), 99));
        if (choosesLatest) ana.Decide($"{OfDay(5)},counts");
        ana.Grade();

        ana.Download((OfDay(5, "ben"), 99));
        ana.Grade();

        Assert.That(ana.Rows.Select(row => row.Split('~')[0]), Is.EqualTo(new[] { OfDay(5), OfDay(4), OfDay(3) }), ana.Output);
    }

    [TestCase("11/6/2026 9:30")]
    [TestCase("06.11.26 09:30")]
    public void Records_that_a_spreadsheet_has_saved_keep_their_times(string time)
    {
        using var ana = Graded(Late, 99, DayOne);
        ana.Download((Later, 2));
        ana.Grade();
        var records = ((string[])["out/times.csv", "out/attempts.csv"]).ToDictionary(file => file, ana.Folder.Read);

        foreach (var (file, text) in records) ana.Folder.Write(file, text.Replace(DayOne, time, StringComparison.Ordinal));

        Assert.That(ana.Grade(), Is.EqualTo("29"));
        Assert.That(records.Keys.Select(ana.Folder.Read), Is.EqualTo(records.Values).And.All.Contain(DayOne));
    }

    [TestCase("times.csv", "", "the time is missing")]
    [TestCase("times.csv", "3/4/2027 9:30", "spreadsheet")]
    [TestCase("attempts.csv", "11/6/2026", "has lost its time of day")]
    [TestCase("attempts.csv", "soon", "soon")]
    public void An_unreadable_time_is_refused_with_its_file_line_and_cause(string file, string time, string cause)
    {
        using var ana = Graded(Late, 99, DayOne);
        string text = ana.Folder.Read($"out/{file}").Replace(DayOne, time, StringComparison.Ordinal);
        ana.Folder.Write($"out/{file}", text);

        var outcome = LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], ana.Folder.Path, "batch", "out");

        Assert.That(outcome.Error, Does.Contain($"{file}, line 2: ").And.Contain(cause));
        Assert.That(ana.Folder.Read($"out/{file}"), Is.EqualTo(text));
    }

    // Blackboard's download can hold several attempts of a student.
    private static string OfDay(int day, string login = "ana") => $"Lab_{login}_attempt_2026-11-0{day}-09-30-00_Server.cs";

    private static OneStudent Graded(string file, int passes, string time = "")
    {
        var ana = new OneStudent();
        ana.Download((file, passes));
        ana.Decide($"rothana_11,,{time}");
        ana.Grade();
        return ana;
    }

    [GeneratedRegex("lab (?<words>replay .* --submission) .(?<path>[^<\n]*).[<\n]", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Replay();
}
