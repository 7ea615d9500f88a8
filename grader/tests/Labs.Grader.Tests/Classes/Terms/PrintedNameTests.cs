namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that the instructor can copy a student's name from Labs' output into the decisions and the adjustments.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class PrintedNameTests
{
    private const string Columns = "Status,Grade,Maximum grade,Grade can be changed,Last modified (submission),Last modified (grade)";
    private const string Cells = "Submitted,,30.00,Yes,-,-";
    private const string Anonymous = $"Identifier,{Columns}\nParticipant 70,{Cells}\nParticipant 72,{Cells}";
    private const string Revealed = $"Identifier,Full name,Email address,{Columns}\n"
        + $"Participant 70,Ana Roth,ana@uni.example,{Cells}\nParticipant 72,Ben Ito,ben@uni.example,{Cells}";

    [TestCase(Anonymous, "Participant 70", "Participant 72")]
    [TestCase(Anonymous, "participant 70", "Participant\u00a072")]
    [TestCase(Revealed, "Participant 70", "Participant 72")]
    [TestCase(Revealed, "Ana Roth (ana)", "Ben Ito (ben)")]
    [TestCase("login,name\nana,Ana Roth\nana2,Ana Roth", "Ana Roth (ana)", "Ana Roth (ana2)")]
    [TestCase("Student,ID\nAna Roth,11\nBen Ito,12", "11", "12")]
    [TestCase("login,name\nali,علی\u200cرضا\nben,Ben Ito", "علی\u200cرضا", "ben")]
    public void A_name_is_accepted_in_both_tables(string roster, string first, string second)
    {
        using var course = Downloaded(roster);
        course.Decide($"stray,{first}");
        course.Folder.Write("out/adjustments.csv", $"student,set,reason,remark\n{first},,,A neat clerk.\n{second},excused,Ill,");

        course.Run("--only", first);

        Assert.That(SampleGradebook.Column(course.Folder.Read("out/gradebook.csv"), "state"), Is.EqualTo(["graded", "excused"]));
        Assert.That(course.Folder.Read("out/stray/report.txt"), Does.Contain("A neat clerk."));
    }

    [TestCase(Anonymous, "Participant 70, Participant 72")]
    [TestCase(Anonymous, "Participant 70; Participant 72")]
    [TestCase(Revealed, "Ana Roth, Ben Ito (ben)")]
    public void A_decision_may_list_names_with_spaces(string roster, string names)
    {
        using var course = Downloaded(roster);
        course.Decide($"stray,\"{names}\"");

        course.Run();

        Assert.That(SampleGradebook.Column(course.Folder.Read("out/gradebook.csv"), "final_score"), Is.EqualTo(["30", "30"]));
    }

    [Test]
    public void Without_a_roster_a_name_from_the_download_is_one_student()
    {
        var submission = SampleGradebook.Work("Ana Roth_70_assignsubmission_file") with { Authors = [new("Ana Roth", [])] };

        var students = Classes.DecidedStudents.Resolve(new("", "stray", "Ana Roth", At: null), Classes.Roster.None, [submission]);

        Assert.That(students.Select(student => student.Name), Is.EqualTo(["Ana Roth"]));
    }

    private static OneStudent Downloaded(string roster)
    {
        var course = new OneStudent { HasPenalty = false };
        course.Folder.Write("roster.csv", roster);
        course.Download(("stray/Server.cs", 99));
        return course;
    }
}
