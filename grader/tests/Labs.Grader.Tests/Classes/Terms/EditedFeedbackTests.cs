using System.IO.Compression;

namespace Labs.Grader.Tests.Terms;

/// <summary>Tests that a batch keeps what the instructor has written in the feedback folder, and still writes everything else.</summary>
[Parallelizable(ParallelScope.Children)]
public sealed class EditedFeedbackTests
{
    private const string Remark = "Please come to my office hour.";
    private const string AnasReport = "back/rothana_11/report.md";
    private const string BensReport = "back/itoben_12/report.md";
    private const string Archive = "back/canvas-comments.zip";

    [TestCase(Remark)]
    [TestCase("@")]
    [TestCase("$")]
    public void An_edited_report_stays_and_goes_to_Canvas_while_it_is_current(string remark)
    {
        using var course = HandedBack();
        string edited = Edit(course, remark);

        HandBack(course);

        Assert.That((course.Folder.Read(AnasReport), AnasComment(course)), Is.EqualTo((edited, edited)));
        Assert.That(course.Output, Does.Contain("still current: rothana_11/report.md.").And.Not.Contain("out of date"));
    }

    [Test]
    public void An_edited_report_is_named_when_its_score_changes_and_all_other_files_get_the_new_scores()
    {
        using var course = HandedBack();
        string edited = Edit(course, Remark);
        course.Folder.Write("out/adjustments.csv", "student,set,reason\nana,21,Oral exam\nben,22,Oral exam\n");

        HandBack(course, "--quiet");

        Assert.That(course.Folder.Read(AnasReport), Is.EqualTo(edited));
        Assert.That(SampleGradebook.Column(course.Folder.Read("out/gradebook.csv"), "final_score"), Is.EquivalentTo(["21", "22"]));
        Assert.That(course.Folder.Read(BensReport), Does.Contain("22 of 30"));
        Assert.That(new[] { course.Folder.Read("back/rothana_11/report.html"), AnasComment(course) }, Has.All.Contains("21 of 30"));
        Assert.That(new[] { course.Output, course.Folder.Read("out/index.html") }, Has.All.Contains("out of date: rothana_11/report.md."));
    }

    [TestCase("student,set,reason\nana,21,Oral exam\n", "21 of 30")]
    [TestCase("student,remark\nana,Well done\n", "Well done")]
    public void An_edit_of_an_older_copy_is_not_current(string adjustments, string news)
    {
        using var course = HandedBack();
        string olderCopy = course.Folder.Read(AnasReport) + Remark;
        course.Folder.Write("out/adjustments.csv", adjustments);
        HandBack(course);
        course.Folder.Write(AnasReport, olderCopy);

        Assert.That(HandBack(course), Does.Contain("out of date: rothana_11/report.md.").And.Not.Contain("still current"));
        Assert.That(AnasComment(course), Does.Contain(news).And.Not.Contain(Remark));
        Assert.That(course.Folder.Read(AnasReport), Is.EqualTo(olderCopy));
    }

    [TestCase(AnasReport)]
    [TestCase("back/rothana_11/report.html")]
    public void A_report_with_a_typed_score_is_not_current(string path)
    {
        using var course = HandedBack();
        course.Folder.Write(path, course.Folder.Read(path).Replace(": 30 of 30", ": 130 of 30", StringComparison.Ordinal));

        Assert.That(HandBack(course), Does.Contain($"out of date: {path["back/".Length..]}."));
        Assert.That(AnasComment(course), Does.Not.Contain("130"));
    }

    [Test]
    public void A_report_stays_out_of_date_until_it_is_moved_away()
    {
        using var course = HandedBack();
        Edit(course, Remark);
        course.Folder.Write("out/adjustments.csv", "student,set,reason\nana,21,Oral exam\n");
        HandBack(course);

        Assert.That(HandBack(course), Does.Contain("out of date: rothana_11/report.md."));
        File.Move($"{course.Folder.Path}/{AnasReport}", $"{course.Folder.Path}/remarks.md");
        Assert.That(HandBack(course), Does.Not.Contain("out of date"));
        Assert.That(course.Folder.Read(AnasReport), Does.Contain("21 of 30"));
    }

    [TestCase("back/rothana_11/picture-of-whiteboard.jpg", "not part of the reports: rothana_11/picture-of-whiteboard.jpg.")]
    [TestCase(AnasReport, "may be out of date: rothana_11/report.md.")]
    [TestCase(Archive, "may be out of date: canvas-comments.zip.")]
    [TestCase("back/rothana_11", "may be out of date: rothana_11/report.html; rothana_11/report.md.")]
    public void A_file_that_no_batch_wrote_stays_and_is_named(string path, string message)
    {
        using var course = Downloaded();
        course.Folder.Write(path, Remark);

        Assert.That(HandBack(course), Does.Contain(message));
        Assert.That(course.Folder.Read(path), Is.EqualTo(Remark));
        Assert.That(course.Folder.Read(BensReport), Does.Contain("30 of 30"));
    }

    [Test]
    public void A_run_for_one_student_keeps_the_other_reports_and_still_knows_them_later()
    {
        using var course = HandedBack();
        string before = course.Folder.Read(BensReport);
        course.Download(("rothana_11_501_Server.cs", 99), ("itoben_12_503_Server.cs", 0));

        Assert.That(HandBack(course, "--only", "ana"), Does.Contain("before you return the feedback: itoben_12."));
        Assert.That(course.Folder.Read(BensReport), Is.EqualTo(before));
        course.Folder.Write("out/adjustments.csv", "student,set,reason\nben,22,Oral exam\n");
        Assert.That(HandBack(course), Does.Not.Contain("out of date"));
        Assert.That(course.Folder.Read(BensReport), Does.Contain("22 of 30"));
    }

    [Test]
    public void A_dry_run_does_not_create_the_folder()
    {
        using var course = Downloaded();

        HandBack(course, "--dry-run");

        Assert.That($"{course.Folder.Path}/back", Does.Not.Exist);
    }

    [TestCase("roster.csv", "roster.csv can't be created: it is a file")]
    [TestCase("class", "class contains the submissions")]
    [TestCase("out", "out is a results folder")]
    public void An_unfit_place_for_feedback_is_refused_before_any_grading(string place, string message)
    {
        using var course = Downloaded();

        var outcome = LabsProcess.RunWith(
            [("LABS_ROOT", Releases.Root)], course.Folder.Path, "batch", Term.Lab, "class", "--out", "out", "--feedback", place);

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.StartWith($"labs: {message}"));
        Assert.That($"{course.Folder.Path}/out", Does.Not.Exist);
    }

    private static OneStudent Downloaded()
    {
        var course = new OneStudent { HasPenalty = false };
        course.Folder.Write("roster.csv", "login,name,canvas id\nana,Ana Roth,11\nben,Ben Ito,12\n");
        course.Download(("rothana_11_501_Server.cs", 99), ("itoben_12_502_Server.cs", 99));
        return course;
    }

    private static OneStudent HandedBack()
    {
        var course = Downloaded();
        HandBack(course);
        return course;
    }

    private static string HandBack(OneStudent course, params string[] options)
    {
        course.Run(["--feedback", "back", .. options]);
        return course.Output;
    }

    private static string Edit(OneStudent course, string remark)
    {
        course.Folder.Write(AnasReport, course.Folder.Read(AnasReport) + remark);
        return course.Folder.Read(AnasReport);
    }

    private static string AnasComment(OneStudent course)
    {
        using var archive = ZipFile.OpenRead($"{course.Folder.Path}/{Archive}");
        using var comment = new StreamReader(archive.GetEntry("rothana_11_501_Server.cs")!.Open());
        return comment.ReadToEnd();
    }
}
