using System.Text;
using Labs.Grader.Classes;
using Labs.Reporting;
using Labs.Testing;
using static Labs.Grader.Tests.SampleGradebook;

namespace Labs.Grader.Tests;

/// <summary>Tests which points count: deadlines, adjustments, and cases that wait for the instructor.</summary>
public sealed class CourseRulesTests
{
    private const string Due = "2026-10-15 23:59 +08:00, 10% a day, 3 days";

    private static readonly ClassSubmission Ana = new("ana", "");
    private static readonly Lab AnyLab = new("any", "Any", "", [], [], [new LabPart("A", "All")], []);

    [TestCase("2026-10-15 22:10", "30 of 30 points")]
    [TestCase("2026-10-15 22:10 UTC", "27 of 30 points")]
    [TestCase("2026-10-17 10:00", "24 of 30 points")]
    public void A_report_is_headed_by_the_points_that_count_and_times_are_in_the_deadlines_zone(string submitted, string heading) =>
        Assert.That(new SampleGradebook([Member("ana", submitted)], [Ana], Due).Report(0)[0], Is.EqualTo(heading));

    [Test]
    public void All_forms_of_a_report_have_the_final_points_in_the_heading()
    {
        var report = new StudentReport(SampleResult.Of("abc", points: 10)) { FinalPoints = "24 of 30 points", Terms = ["<b>"] };

        string[] files = [.. new Action<Stream, StudentReport>[] { TextFile.Write, MarkdownFile.Write, HtmlFile.Write }.Select(write =>
        {
            using var stream = new MemoryStream();
            write(stream, report);
            return Encoding.UTF8.GetString(stream.ToArray());
        })];

        Assert.That(files[0], Does.StartWith("any: 24 of 30 points\n"));
        Assert.That(files[1], Does.StartWith("# any: 24 of 30 points\n"));
        Assert.That(files[2], Does.Contain("<h1>any: 24 of 30 points</h1>\n<p>&lt;b&gt;</p>"));
    }

    [TestCase(Due, "", "", "")]
    [TestCase(Due, "2026-10-16 08:00", "", "27")]
    [TestCase(Due, "", "ana,,25,Agreed by mail.", "25")]
    [TestCase(Due, "", "ana,2,,Found a bug.", "")]
    [TestCase("2026-10-15 23:59 +08:00", "", "", "30")]
    public void Late_work_without_a_time_gets_no_score_until_the_instructor_decides(
        string deadline, string submitted, string adjustment, string score)
    {
        var late = Ana with
        {
            Candidates = [Ana.First with { Downloads = [new("ana_LATE_11_2210_lab.zip", "ana", "11", 2210, IsLate: true, "lab.zip")] }],
        };

        var sample = new SampleGradebook([Member("ana", submitted)], [late], deadline, adjustment);

        Assert.That(sample.Column("final_score"), Is.EqualTo(new[] { score }));
        Assert.That(sample.Report(0)[0], Is.EqualTo(score.Length == 0 ? "no final score yet" : $"{score} of 30 points"));
        Assert.That(
            sample.Column("note")[0].StartsWith("unresolved: ana is marked as late", StringComparison.Ordinal),
                Is.EqualTo(score.Length == 0));
        Assert.That(Page(sample).Contains("<h2>Unresolved: 1</h2>", StringComparison.Ordinal), Is.EqualTo(score.Length == 0));
    }

    [TestCase("ana,3,,Found a bug.", "27", "Adjusted by the instructor, 3 points added: Found a bug.")]
    [TestCase("ANA@example.edu,\"-1,5\",,No README.", "22.5", "Adjusted by the instructor, 1.5 points taken off: No README.")]
    [TestCase("ana,1,,Bonus.\nana,,30,Was ill.", "31", "Adjusted by the instructor, set to 30 points: Was ill.")]
    [TestCase("ana,-100,,Copied.", "0", "Adjusted by the instructor, 100 points taken off: Copied.")]
    [TestCase(",,0,It had a bug.,former b", "16", "The scenario 'b' does not count: It had a bug.")]
    public void An_adjustment_changes_the_final_score_and_the_report_gives_its_reason(string adjustments, string score, string sentence)
    {
        var sample = new SampleGradebook([Member("ana", "2026-10-17 10:00")], [Ana], Due, adjustments);

        Assert.That(sample.Column("final_score"), Is.EqualTo(new[] { score }));
        Assert.That(sample.Report(0), Does.Contain(sentence));
        Assert.That(sample.Report(0)[0], Does.StartWith($"{score} of "));
    }

    [Test]
    public void An_adjustment_can_be_for_a_group_for_one_member_or_for_a_student_without_a_submission()
    {
        RosterStudent[] members = [Member("ana", group: "Reds"), Member("ben", group: "Reds"), Member("cy"), Member("di")];

        var sample = new SampleGradebook(members, [new("reds", "")], adjustments: "Reds,-2,,Both.\nben,-8,,One.\ncy,,12,By mail.");

        Assert.That(sample.Column("final_score"), Is.EqualTo(new[] { "28", "20", "12", "" }));
        Assert.That(sample.Report(0)[0], Is.EqualTo("28 of 30 points for ANA; 20 of 30 points for BEN"));
        Assert.That(sample.Report(0), Does.Contain("Adjusted by the instructor for BEN, 8 points taken off: One."));
    }

    [TestCase("anna,3,,Why.", "line 2: 'anna' is not exactly one student, group or submission; did you mean 'ana'?")]
    [TestCase("ana,3,,", "line 2: the reason is missing; ")]
    [TestCase("ana,3,4,Why.", "line 2: write a number in either 'add' or 'set'")]
    [TestCase("ana,three,,Why.", "line 2: 'three' is not a number of points; ")]
    [TestCase("ana,3,,Ill, with a note.", "line 2: name either a student or a scenario, and put a text that has commas in quotation marks")]
    [TestCase("ana,,3,Why.\nana,,4,Why.", "line 3: line 2 already sets the score of ANA; ")]
    [TestCase(",,3,Why.,z", "line 2: the lab has no scenario 'z'; ")]
    [TestCase(",,2.5,Why.,a", "line 2: write a scenario's new points in 'set', as a whole number; ")]
    public void A_wrong_adjustment_is_refused_with_its_line(string adjustments, string message) => Assert.That(
        () => new SampleGradebook([Member("ana")], [Ana], adjustments: adjustments),
        Throws.TypeOf<InputException>().With.Message.StartsWith($"adjustments.csv, {message}"));

    [Test]
    public void A_student_with_two_submissions_is_unresolved_in_the_gradebook_and_at_the_top_of_the_page()
    {
        var sample = new SampleGradebook([Member("ana")], [Ana, Ana with { Name = "any-ana" }]);

        string page = Page(sample);

        Assert.That(sample.Column("final_score"), Has.Length.EqualTo(3).And.All.Empty);
        Assert.That(sample.Column("note"), Is.All.StartsWith("unresolved: "));
        Assert.That(page[..page.IndexOf("<h2>Points", StringComparison.Ordinal)], Does.Contain("<h2>Unresolved: 1</h2>").And.Contain("any-ana"));
        Assert.That(page, Does.Not.Contain("no submission"));
    }

    [TestCase("reds", "ana gets no points, but reds may be from the same student")]
    [TestCase("stranger", "ana gets no points, but stranger may be from the same student")]
    public void No_points_is_no_final_score_if_another_submission_may_have_the_work(string other, string problem)
    {
        var sample = new SampleGradebook([Member("ana", group: "Reds"), Member("ben", group: "Reds")], [Ana, new(other, "")]);

        var row = sample.Rules.Apply(Ana, SampleResult.Of("", points: 10));

        Assert.That((row.FinalScore, row.Hold?.Problem), Is.EqualTo(((decimal?)null, problem)));
        Assert.That(sample.Rows[0].FinalScore, Is.EqualTo(30));
    }

    [Test]
    public void A_bonus_is_no_final_score_while_a_submission_has_no_author() => Assert.That(
        new SampleGradebook([Member("ana")], [new("stranger", "")], adjustments: "ana,2,,Found a bug.").Column("final_score"),
        Is.All.Empty);

    [Test]
    public void Setting_the_score_answers_the_question_about_a_missing_submission()
    {
        var sample = new SampleGradebook([Member("ana"), Member("ben", "2026-10-15 08:00")], [Ana], adjustments: "ben,,0,Withdrawn.");

        Assert.That(sample.Rules.Authorship.Unresolved, Has.Exactly(1).Items);
        Assert.That(sample.Rules.Questions(sample.Rows), Is.Empty);
    }

    [Test]
    public void The_page_shows_results_of_releases_with_different_scenarios()
    {
        var sample = new SampleGradebook([], [Ana, new("ben", "")]);
        var old = SampleResult.Of("b", points: 7);
        old = old with { Submission = "ben", Framework = "1.0.0", Tests = [old.Tests[1], old.Tests[0] with { Name = "gone" }] };

        string page = Page(sample, [sample.Rows[0], sample.Rules.Apply(sample.Rows[1].Submission, old)]);

        Assert.That(page, Does.Contain("<td class=\"map\"><i></i><i></i><i></i><i class=\"x\"></i>"));
        Assert.That(page, Does.Match("<td>1.0.0<td class=\"map\"><i class=\"x\"></i><i></i><i class=\"x\"></i><a [^>]*href=\"ben/failures.html#s2\""));
        Assert.That(page, Does.Contain("<td>Final scores<td class=\"n\">14 or 30"));
    }

    private static string Page(SampleGradebook sample, IReadOnlyList<GradedSubmission>? rows = null) =>
        new OverviewPage(AnyLab, rows ?? sample.Rows, sample.Rules.Others(maxScore: 30), sample.Rules).Write();
}
