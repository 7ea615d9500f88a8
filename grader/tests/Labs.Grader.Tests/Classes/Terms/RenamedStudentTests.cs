namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that a saved attempt is not forgotten if both its student's login and its submission's name change.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class RenamedStudentTests
{
    private const string Anonymous = "Participant_70_assignsubmission_file";
    private const string Named = "Ana Vell_70_assignsubmission_file";
    private const string OldName = "rothana_11";
    private const string Question = $"{OldName} from an earlier download belongs to no student now; it counted for ana";

    [TestCase(Anonymous, Named, true)]
    [TestCase(Anonymous, Named, false)]
    [TestCase("Ana O’Vell_70_assignsubmission_file", Named, false)]
    public void An_attempt_stays_with_its_participant_number(string first, string second, bool isDry)
    {
        using var course = new OneStudent();
        course.Download(($"{first}/Server.cs", 99));
        course.Folder.Write("roster.csv", Worksheet(names: "", student: "", "Thursday, 5 November 2026"));
        course.Run(isDry ? ["--dry-run"] : []);

        course.Download(($"{second}/Server.cs", 98));
        course.Folder.Write(
            "roster.csv", Worksheet("Full name,Email address,", "Ana Vell,avell@example.edu,", "Saturday, 7 November 2026"));

        Assert.That(new[] { course.Grade("--feedback", "back"), course.Grade() }, Is.All.EqualTo("30"), course.Output);
        Assert.That(course.Output, Does.Not.Contain("unresolved").And.Not.Contain("Moodle would"));
        Assert.That(course.Cell("name"), Is.EqualTo("Ana Vell"));
        Assert.That(Directory.GetDirectories($"{course.Folder.Path}/back"), Has.One.Items.And.All.EndWith("_70_assignsubmission_file"));

        static string Worksheet(string names, string student, string day) =>
            $"Identifier,{names}Status,Grade,Maximum Grade,Grade can be changed,Last modified (submission),Last modified (grade)\n"
            + $"Participant 70,{student}Submitted for grading,,30.00,Yes,\"{day}, 10:00 AM\",-\n";
    }

    [Test]
    public void A_student_does_not_inherit_the_attempt_of_a_group_with_the_same_number()
    {
        using var course = new OneStudent { HasPenalty = false };
        course.Folder.Write("roster.csv", "login,name,team\nana,Ana Vell,\nben,Ben Ito,Red\ncy,Cy Fox,Red\n");
        course.Download(("Red_70_assignsubmission_file/Server.cs", 99));
        course.Run("--teams", "yes");

        course.Download(($"{Named}/Server.cs", 0));
        course.Run();

        Assert.That(Column(course, "final_score"), Is.EqualTo(["0", "", ""]));
        Assert.That(course.Output, Does.Contain("Ben Ito (ben) has no submission, but an earlier download had"));
    }

    [Test]
    public void Any_other_attempt_without_a_student_holds_up_the_students_without_points()
    {
        using var course = Renamed(passes: 0);

        Assert.That(course.Output, Does.Contain(Question));
        Assert.That(course.Rows, Is.EqualTo([OldName]));
        Assert.That(Column(course, "state"), Is.EqualTo(["graded", "unresolved", "unresolved"]));
    }

    [TestCase($"{OldName},avell", "30")]
    [TestCase($"{OldName},ignore", "0")]
    [TestCase($"{OldName}_501_Server.cs,ignore", "0")]
    public void An_answer_gives_the_attempt_to_a_student_or_leaves_it_out(string answer, string score)
    {
        using var course = Renamed(passes: 0);

        course.Decide(answer, "vellana_21,,2026-11-07 10:00");
        course.Run();

        Assert.That(Column(course, "final_score"), Is.EqualTo(["30", score, ""]), course.Output);
        Assert.That(course.Output, Does.Not.Contain("unresolved").And.Not.Contain("has no effect"));
    }

    [TestCase("", "no submission")]
    [TestCase("LATE_", "unresolved")]
    public void The_same_sources_under_a_new_name_raise_a_question_only_if_they_came_again(string mark, string stateOfCy)
    {
        using var course = Renamed(passes: 99, mark);
        course.Run();

        Assert.That(Column(course, "state")[^1], Is.EqualTo(stateOfCy));
    }

    [Test]
    public void A_missing_skeleton_of_an_unknown_author_raises_no_question()
    {
        using var course = new OneStudent { HasPenalty = false };
        course.Download(("ana/Server.cs", 99));
        course.Folder.Write($"class/template/{MadeUpGrader.SourcePath}", MadeUpGrader.SourceOf(Work.Skeleton));
        course.Run("--dry-run");

        course.Download(("ana/Server.cs", 99));

        Assert.That((course.Grade(), course.Rows), Is.EqualTo(("30", Array.Empty<string>())));
    }

    // Ben's sources equal Ana's first attempt, which must not make that attempt look as if it were still in the download.
    private static OneStudent Renamed(int passes, string mark = "LATE_")
    {
        const string Others = "login,name,canvas id\nben,Ben Ito,12\ncy,Cy Fox,13\n";
        var course = new OneStudent();
        course.Folder.Write("roster.csv", $"{Others}ana,Ana Roth,11\n");
        course.Download(($"{OldName}_501_Server.cs", 99), ("itoben_12_502_Server.cs", 99));
        course.Run();
        course.Folder.Write("roster.csv", $"{Others}avell,Ana Vell,21\n");
        course.Download(($"vellana_{mark}21_503_Server.cs", passes), ("itoben_12_502_Server.cs", 99));
        if (mark != "") course.Decide("vellana_21,,2026-11-07 10:00");
        course.Run();
        return course;
    }

    private static string[] Column(OneStudent course, string name) => SampleGradebook.Column(course.Folder.Read("out/gradebook.csv"), name);
}
