using System.IO.Compression;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that Canvas would give each score and each report to the right student.</summary>
[Parallelizable(ParallelScope.Children)]
[Category("Thorough")]
public sealed class CanvasTests
{
    private const string OfAna = "rothana_11_501_Server.cs";
    private const string OfBen = "itoben_12_502_Server.cs";
    private const string OfTeam = "red_12_503_Server.cs";
    private const string Setting = "Assign Grades to Each Student Individually";
    private const string Alone = "login,name\nana,Ana Roth\nben,Ben Ito\ncy,Cy Fox\n";
    private const string InTeam = "login,name,team\nana,Ana Roth,Red\nben,Ben Ito,Red\ncy,Cy Fox,\n";

    [TestCase(true)]
    [TestCase(false)]
    public void A_report_does_not_go_to_the_account_that_uploaded_the_work_of_another_student(bool hasIds)
    {
        using var course = ClassOf(Alone, OfAna, OfBen);
        course.Decide("rothana_11,ana", "itoben_12,cy");

        string[] gradeFile = hasIds ? ["--grade-file", "export.csv", "--grade-column", Term.Lab] : [];
        course.Run(["--feedback", "back", .. gradeFile]);

        Assert.That(Comments(course), Is.EqualTo([OfAna]));
        Assert.That(Unreached(course), Is.EqualTo("Cy Fox (itoben_12)."));
    }

    [TestCase(OfAna, "Cy Fox (cy); Ben Ito (rothana_11).")]
    [TestCase(OfTeam, "Cy Fox (cy).")]
    public void Teammates_outside_a_group_and_work_that_was_added_by_hand_are_named(string file, string unreached)
    {
        using var course = ClassOf(InTeam, file, "cy/Server.cs");

        HandBack(course, "--teams", "yes", "--platform", "canvas");

        Assert.That(Comments(course), Is.EqualTo([file]));
        Assert.That(Unreached(course), Is.EqualTo(unreached));
        Assert.That(course.Output, Does.Not.Contain(Setting));
    }

    [Test]
    public void The_report_of_an_unknown_author_waits()
    {
        using var course = ClassOf(Alone, OfAna, "novakdirk_77_504_Server.cs");

        HandBack(course);

        Assert.That(Comments(course), Is.EqualTo([OfAna]));
        Assert.That(Unreached(course), Is.EqualTo("the author of novakdirk_77."));
    }

    [Test]
    public void A_group_that_is_graded_individually_does_not_get_the_adjustment_of_one_member()
    {
        using var course = ClassOf(Alone, OfAna, "itoben_12_501_Server.cs");
        course.Folder.Write("out/adjustments.csv", "student,add,reason\nben,-10,Did no work.");

        HandBack(course);

        Assert.That(Comments(course), Is.EqualTo([OfAna]));
        Assert.That(Unreached(course), Is.EqualTo("Ben Ito (itoben_12)."));
    }

    [Test]
    public void A_group_that_is_graded_individually_does_not_get_a_remark_for_one_member()
    {
        using var course = ClassOf(Alone, OfAna, "itoben_12_501_Server.cs");
        HandBack(course);
        File.AppendAllText($"{course.Folder.Path}/back/itoben_12/report.md", "Ben, please come to my office hour.");

        HandBack(course);

        Assert.That(Comments(course), Is.EqualTo([OfAna]));
        Assert.That(Unreached(course), Is.EqualTo("Ben Ito (itoben_12)."));
    }

    [TestCase("ben,-10,,Style.", "20", OfTeam)]
    [TestCase("ben,-10,,Style.", "20", OfAna, OfBen)]
    [TestCase("ben,,excused,Ill.", "no score", OfTeam)]
    public void The_list_to_check_names_teammates_with_different_scores(string adjustment, string score, params string[] files)
    {
        using var course = ClassOf(InTeam, files);
        course.Folder.Write("out/adjustments.csv", $"student,add,set,reason\n{adjustment}");

        HandBack(course, "--teams", "yes");

        string note = course.Output.Split('\n').Single(line => line.StartsWith("  These teammates", StringComparison.Ordinal));
        Assert.That(note, Does.Contain("Ana Roth (30)").And.Contain($"Ben Ito ({score})").And.Contain(Setting));
        Assert.That(course.Folder.Read("out/index.html"), Does.Contain(Setting));
    }

    [Test]
    public void Students_who_work_alone_may_have_different_scores()
    {
        using var course = ClassOf(Alone, OfAna, OfBen);
        course.Folder.Write("out/adjustments.csv", "student,add,reason\nben,-10,Style.");

        HandBack(course);

        Assert.That(Comments(course), Is.EquivalentTo([OfAna, OfBen]));
        Assert.That(course.Output, Does.Not.Contain(Setting).And.Not.Contain("has no report"));
    }

    private static OneStudent ClassOf(string roster, params string[] files)
    {
        var course = new OneStudent();
        course.Folder.Write("roster.csv", roster);
        course.Folder.Write("export.csv", """
            Student,ID,SIS Login ID,kv-server (50)
            Points Possible,,,30
            Ana Roth,11,ana,
            Ben Ito,12,ben,
            Cy Fox,13,cy,
            """);
        course.Download([.. files.Select(file => (file, 99))]);
        return course;
    }

    private static void HandBack(OneStudent course, params string[] options) =>
        course.Run(["--feedback", "back", "--grade-file", "export.csv", "--grade-column", Term.Lab, .. options]);

    private static string[] Comments(OneStudent course)
    {
        using var comments = ZipFile.OpenRead(Path.Combine(course.Folder.Path, "back", "canvas-comments.zip"));
        return [.. comments.Entries.Select(entry => entry.Name)];
    }

    private static string Unreached(OneStudent course) => course.Output.Split('\n')
        .Single(line => line.StartsWith("canvas-comments.zip has no report", StringComparison.Ordinal)).Split("yourself: ")[1].Trim();
}
