using System.IO.Compression;
using System.Text;
using Labs.Grader.Classes;
using Labs.Grader.Files;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests the column <c>remark</c> of <c>adjustments.csv</c>.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class RemarkTests
{
    private const string OfAna = "rothana_11_501_Server.cs";
    private const string OfBen = "itoben_12_502_Server.cs";
    private const string Alone = "login,name,canvas id\nana,Ana Roth,11\nben,Ben Ito,12\n";
    private const string InTeam = "login,name,canvas id,team\nana,Ana Roth,11,Red\nben,Ben Ito,12,Red\n";

    [Test]
    public void A_remark_is_text_in_each_form_of_the_report_and_changes_no_score()
    {
        string essay = string.Concat(Enumerable.Repeat("word ", 1900)) + "end";
        using var course = HandedBack(Alone, $"student,remark\nana,\"# <b>Neat</b> @ben\r\n\r\n    $x$\"\nana,{essay}", OfAna, OfBen);

        Assert.That(course.Folder.Read("out/rothana_11/report.txt"), Does.StartWith(
            "kv-server: 30 of 30 points (only part A)\n\nRemark from your instructor:\n  # <b>Neat</b> @ben\n\n      $x$\n\nRemark"));
        Assert.That(course.Folder.Read("back/rothana_11/report.md"),
            Does.Contain("> \\# &lt;b\\>Neat&lt;\\/b\\> &#64;ben  \n>   \n> &nbsp;&nbsp;&nbsp;&nbsp;\\$x\\$\n\n"));
        Assert.That(course.Folder.Read("back/rothana_11/report.html"), Does.Contain("\"># &lt;b&gt;Neat&lt;/b&gt; @ben\n\n    $x$</"));
        Assert.That(FormsOf(course, "rothana_11", OfAna), Has.All.Contains(essay));
        Assert.That(FormsOf(course, "itoben_12", OfBen), Has.None.Contains("Neat"));
        Assert.That(course.Output, Does.Not.Contain("Ana Roth").And.Not.Contain("yourself"));
        Assert.That(SampleGradebook.Column(course.Folder.Read("out/gradebook.csv"), "adjustments"), Is.All.Empty);
    }

    [Test]
    public void A_remark_beside_points_survives_new_work_and_does_not_outdate_the_gradebook()
    {
        using var course = HandedBack(Alone, "student,add,reason,remark\nana,-5,Style,Neat clerk", OfAna);
        course.Download(("rothana_11_503_Server.cs", 98));
        course.Run("--regrade");

        Assert.That(FormsOf(course, "rothana_11", "rothana_11_503_Server.cs"), Has.All.Contains("Neat clerk").And.All.Contains("25 of 30"));
        File.AppendAllText($"{course.Folder.Path}/out/adjustments.csv", "\nben,,,Where is your work?");
        course.Folder.Write("course.csv", "results\nout\n");
        var totals = LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], course.Folder.Path, "course", "course.csv", "--out", "course");
        Assert.That(totals.Error, Is.Empty);
    }

    [TestCase("Red,Good split")]
    [TestCase("ana,Good split\nben,Good split")]
    public void A_team_gets_only_the_remarks_for_all_its_members(string rows)
    {
        const string OfTeam = "red_12_503_Server.cs";
        using var course = HandedBack(InTeam, $"student,remark\nben,Do more\n{rows}", OfTeam);

        Assert.That(FormsOf(course, "red_12", OfTeam), Has.All.Matches<string>(text => text.Split("Good split").Length == 2));
        Assert.That(FormsOf(course, "red_12", OfTeam), Has.None.Contains("Do more"));
        Assert.That(new[] { course.Output, course.Folder.Read("out/index.html") }, Has.All.Contains("yourself: Ben Ito (line 2)."));
    }

    [TestCase("ben,Do more", false)]
    [TestCase("ana,Do more\nben,Do more", true)]
    public void A_Canvas_group_that_is_graded_individually_sees_only_a_remark_for_all(string rows, bool isForAll)
    {
        const string BensCopy = "itoben_12_501_Server.cs";
        using var course = HandedBack(Alone, $"student,remark\n{rows}", OfAna, BensCopy);

        using var archive = ZipFile.OpenRead($"{course.Folder.Path}/back/canvas-comments.zip");
        Assert.That(archive.Entries.Select(entry => entry.Name), Is.EquivalentTo(isForAll ? [OfAna, BensCopy] : (string[])[OfAna]));
        Assert.That(course.Output.Contains("Ben Ito (itoben_12)", StringComparison.Ordinal), Is.Not.EqualTo(isForAll));
        Assert.That(course.Folder.Read("back/itoben_12/report.md"), Does.Contain("Do more"));
    }

    [Test]
    public void A_remark_for_a_student_without_a_report_is_named_and_gives_no_score()
    {
        using var course = HandedBack(Alone, "student,remark\nben,Where is your work?", OfAna);
        course.Run("--quiet");

        Assert.That(course.Output, Does.Match(@"These students have no report, .*: Ben Ito \(line 2\)\."));
        Assert.That(SampleGradebook.Column(course.Folder.Read("out/gradebook.csv"), "state"), Is.EqualTo(["graded", "no submission"]));
    }

    [TestCase("ana,,,Reported a bug,,", "line 2: write a number in either 'add' or 'set'; a text that changes no score belongs in")]
    [TestCase("ana,,,Reported a bug,,Thanks", "line 2: write a number")]
    [TestCase("ana,3,,,,Thanks", "line 2: the reason is missing")]
    [TestCase(",,,,,Thanks", "line 2: name either a student or a scenario")]
    [TestCase(",,0,Unfair,It_works,Sorry", "line 2: a remark needs a student")]
    [TestCase(",,,,It_works,Sorry", "line 2: a remark needs a student")]
    [TestCase("ana,,,,,Neat, but long", "in quotation marks")]
    [TestCase("ana,,,,,LONG", "line 2: the remark has 50,001 characters, but the limit is 50,000")]
    public void An_unclear_row_is_refused(string row, string message)
    {
        string text = AdjustmentFile.Empty + row.Replace("LONG", new string('x', 50_001), StringComparison.Ordinal);

        Assert.That(() => AdjustmentFile.Read("adjustments.csv", Table.Parse("adjustments.csv", Encoding.UTF8.GetBytes(text))),
            Throws.TypeOf<InputException>().With.Message.Contains(message));
    }

    [Test]
    public void A_row_with_only_a_name_is_skipped()
    {
        using var course = HandedBack(Alone, "student,remark\nana,Neat\nben,\ngone", OfAna, OfBen);

        Assert.That(course.Folder.Read("out/rothana_11/report.txt"), Does.Contain("Neat"));
    }

    [TestCase("student,add,reason,remarks\nana,1,Bonus,Neat\nben,,,Tidy", "the column 'remarks' (2 rows, from line 2)")]
    [TestCase("student,remark,\nana,,\nben,,Neat", "column 3 (1 row, from line 3)")]
    public void Text_under_an_unknown_heading_is_named(string table, string named)
    {
        using var course = HandedBack(Alone, table, OfAna, OfBen);
        string graded = course.Output;
        course.Run("--dry-run");

        Assert.That(new[] { graded, course.Output }, Has.All.Contains($"adjustments.csv has text in {named}, which is in no report"));
        Assert.That(FormsOf(course, "rothana_11", OfAna), Has.None.Contains("Neat"));
    }

    [Test]
    public void A_header_without_a_known_column_for_the_text_is_quoted() => Assert.That(
        () => HandedBack(Alone, "student,comment\nana,Neat", OfAna).Dispose(),
        Throws.TypeOf<InputException>().With.Message.Contains("line 1: the header has 'student', 'comment', but none of"));

    [Test]
    public void A_reason_keeps_its_joiners()
    {
        const string Reason = "می\u200cخواهم 👩\u200d💻";
        using var course = HandedBack(Alone, $"student,add,reason\nana,1,{Reason} a\u200db", OfAna);

        Assert.That(course.Folder.Read("out/rothana_11/report.txt"), Does.Contain($@"{Reason} a\u{{200d}}b"));
    }

    [Test]
    public void A_remark_without_its_column_is_refused_with_advice() => Assert.That(
        () => AdjustmentFile.Read("adjustments.csv", Table.Parse("", [.. "student,add,set,reason,scenario\nana,,,,,Neat"u8])),
        Throws.TypeOf<InputException>().With.Message.EndWith("for a remark, add 'remark' to the header"));

    [Test]
    public void A_remark_for_an_unknown_student_is_refused() => Assert.That(
        () => HandedBack(Alone, "student,remark\nanna,Neat", OfAna).Dispose(),
        Throws.TypeOf<InputException>().With.Message.Contains("line 2: 'anna' is not exactly one student"));

    private static OneStudent HandedBack(string roster, string adjustments, params string[] files)
    {
        var course = new OneStudent { HasPenalty = false };
        try
        {
            course.Folder.Write("roster.csv", roster);
            course.Folder.Write("out/adjustments.csv", adjustments);
            course.Download([.. files.Select(file => (file, 99))]);
            course.Run("--feedback", "back", "--teams", roster == InTeam ? "yes" : "no");
            return course;
        }
        catch (InputException)
        {
            course.Dispose();
            throw;
        }
    }

    private static string[] FormsOf(OneStudent course, string submission, string upload)
    {
        using var archive = ZipFile.OpenRead($"{course.Folder.Path}/back/canvas-comments.zip");
        using var comment = new StreamReader(archive.GetEntry(upload)!.Open());
        string[] files = [$"out/{submission}/report.txt", $"back/{submission}/report.md", $"back/{submission}/report.html"];
        return [.. files.Select(course.Folder.Read), comment.ReadToEnd()];
    }
}
