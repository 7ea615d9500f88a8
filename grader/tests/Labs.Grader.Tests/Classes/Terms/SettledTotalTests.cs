namespace Labs.Grader.Tests.Terms;

/// <summary>Follows the advice that <c>labs course</c> gives for an empty or refused total, and checks that it settles the total.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class SettledTotalTests
{
    private const string Due = "2026-11-05 23:59 UTC";

    [Test]
    public void A_student_with_two_logins_gets_a_total_once_the_rosters_share_an_id()
    {
        using var folder = new ScratchFolder();
        Grade(folder, "one", "login\nana-gh\n", ["ana-gh"]);
        Grade(folder, "two", "login,student number\narivera,4001\n", ["arivera"]);

        Assert.That(Course(folder).Output, Does.Contain("the same login, e-mail address or student number").And.Contain("labs batch one"));
        Assert.That(Percentages(folder), Is.EqualTo(["", ""]));

        folder.Write("one.csv", "login,student number\nana-gh,4001\n");
        Resume(folder, "one");
        Course(folder);

        Assert.That(Percentages(folder), Is.EqualTo(["100"]));
    }

    [TestCase("", "50")]
    [TestCase("ben,,excused,Joined late.", "100")]
    public void A_student_who_joined_late_gets_a_total_once_the_earlier_roster_has_a_row(string adjustment, string percent)
    {
        using var folder = new ScratchFolder();
        Grade(folder, "one", "login\nana\n", ["ana"]);
        Grade(folder, "two", "login\nana\nben\n", ["ana", "ben"]);

        Assert.That(Course(folder).Output, Does.Contain("Not in the gradebook of one: ben.").And.Contain("joined late"));
        Assert.That(Percentages(folder), Is.EqualTo(["100", ""]));

        folder.Write("one.csv", "login\nana\nben\n");
        folder.Write("one/adjustments.csv", $"student,add,set,reason\n{adjustment}");
        Resume(folder, "one");
        Course(folder);

        Assert.That(Percentages(folder), Is.EqualTo(["100", percent]));
    }

    [Test]
    public void A_score_from_the_LMS_counts_once_the_printed_points_are_set()
    {
        using var folder = new ScratchFolder();
        Grade(folder, "one", "login\nana\ncy\n", ["ana"]);
        Grade(folder, "two", "login\nana\ncy\n", ["ana", "cy"]);
        folder.Write("export.csv", "Student,ID,SIS Login ID,one (7),two (8),Labs (9)\nPoints Possible,,,70,70,100\nCy,3,cy,50,70,\n");

        string output = Course(folder, "--grade-file", "export.csv", "--grade-column", "Labs").Output;

        Assert.That(output, Does.Contain("cy (50 in Canvas is 21.43 of 30 points, but Labs has 'no submission')"));
        Assert.That(Percentages(folder), Is.EqualTo(["100", ""]));

        folder.Write("one/adjustments.csv", "student,set,reason\ncy,21.43,By mail.");
        Resume(folder, "one");
        Course(folder);

        Assert.That(Percentages(folder), Is.EqualTo(["100", "85.72"]));
    }

    [Test]
    public void A_student_who_is_not_assigned_a_lab_gets_a_total_despite_an_untouched_skeleton()
    {
        using var folder = new ScratchFolder();
        folder.Write("export.csv", "Student,ID,SIS Login ID,one (7),two (8),Labs (9)\nAna,1,ana,,,\nCy,3,cy,N/A,,\n");
        folder.Write($"class-one/cy/{MadeUpGrader.SourcePath}", MadeUpGrader.SourceOf(Work.Skeleton));
        Grade(folder, "one", "login\nana\ncy\n", ["ana"], "--grade-file", "export.csv", "--grade-column", "one");
        Grade(folder, "two", "login\nana\ncy\n", ["ana", "cy"]);
        Assert.That(SampleGradebook.Column(folder.Read("one/gradebook.csv"), "state"), Is.EqualTo(["graded", "excused"]));

        Course(folder, "--grade-file", "export.csv", "--grade-column", "Labs");

        Assert.That(Percentages(folder), Is.EqualTo(["100", "100"]));
    }

    [TestCase("0 days")]
    [TestCase("1 day")]
    [TestCase("10% a day, 1 free day, 1 day")]
    public void Late_days_that_no_lab_takes_are_refused_until_the_deadlines_have_the_advised_rule(string rule)
    {
        using var folder = new ScratchFolder();
        Grade(folder, "one", "login,submitted\nana,2026-11-07 10:00\n", ["ana"], "--deadline", $"{Due}, {rule}");
        Grade(folder, "two", "login\nana\n", ["ana"]);

        Assert.That(Course(folder, "--late-days", "5").Error, Does.Contain("no late day can ever be spent").And.Contain("'100% a day'"));

        Resume(folder, "one", "--deadline", $"{Due}, 100% a day");
        Course(folder, "--late-days", "5");

        Assert.That(Percentages(folder), Is.EqualTo(["100"]));
    }

    [Test]
    public void If_only_some_labs_take_late_days_the_others_and_their_late_students_are_named()
    {
        using var folder = new ScratchFolder();
        folder.Write("due.txt", $"{Due}, 0 days");
        Grade(folder, "one", "login,submitted\nana,2026-11-07 10:00\n", ["ana"], "--deadline", "due.txt");
        Grade(folder, "two", "login,submitted\nana,2026-11-05 10:00\n", ["ana"], "--deadline", $"{Due}, 10% a day");

        string output = Course(folder, "--late-days", "5").Output;

        Assert.That(output, Does.Contain("No late day can be spent on these labs: one.").And.Contain("ana in one."));
        Assert.That(Percentages(folder), Is.EqualTo(["50"]));
    }

    private static void Grade(ScratchFolder folder, string name, string roster, string[] submissions, params string[] options)
    {
        folder.Write($"{name}.csv", roster);
        foreach (string student in submissions)
            folder.Write($"class-{name}/{student}/{MadeUpGrader.SourcePath}", MadeUpGrader.SourceOf(new Work(Passes: 99, Id: 1)));
        TermRun.Run(
            folder,
            ["batch", Term.Lab, $"class-{name}", "--out", name, "--part", "A", "--trials", "1", "--roster", $"{name}.csv", .. options],
            graded: []);
    }

    private static void Resume(ScratchFolder folder, string name, params string[] options) =>
        TermRun.Run(folder, ["batch", name, .. options], graded: []);

    private static LabsProcess.Outcome Course(ScratchFolder folder, params string[] options)
    {
        folder.Write("course.csv", "results,name,repeat\none,one,\ntwo,two,yes\n");
        return LabsProcess.RunWith([("LABS_ROOT", Releases.Root)], folder.Path, ["course", "course.csv", "--out", "out", .. options]);
    }

    private static string[] Percentages(ScratchFolder folder) => SampleGradebook.Column(folder.Read("out/totals.csv"), "percent");
}
