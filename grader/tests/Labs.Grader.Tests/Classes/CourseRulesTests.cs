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
    private const string OnTime = "on time: submitted 15 Oct 10:00 (roster.csv); due 15 Oct 23:59; no extension";
    private const string Late = "2 days late: submitted 17 Oct 10:00 (roster.csv); due 15 Oct 23:59; no extension";

    private static readonly ClassSubmission Ana = Work("ana");
    private static readonly Lab AnyLab = new("any", "Any", "", [], [], [new LabPart("A", "All")], []);

    [TestCase("2026-10-15 22:10", "30 of 30 points")]
    [TestCase("2026-10-15 22:10 UTC", "27 of 30 points")]
    [TestCase("2026-10-17 10:00", "24 of 30 points")]
    public void A_report_is_headed_by_the_points_that_count_and_times_are_in_the_deadlines_zone(string submitted, string heading) =>
        Assert.That(new SampleGradebook([Member("ana", submitted)], [Ana], Due).Report(0)[0], Is.EqualTo(heading));

    [Test]
    public void All_forms_of_a_report_have_the_final_points_in_the_heading()
    {
        var report = new StudentReport(SampleResult.Of("abc", points: 10)) { FinalPoints = "24 of 30 points", PolicyNotes = ["<b>"] };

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
        var uploads = new CanvasPlatform().Read([new("ana_LATE_11_2210_lab.zip", "", IsFolder: false)], new ImportSettings());
        var late = Ana with { Candidates = [Ana.DefaultVersion with { Uploads = [.. uploads] }] };

        var sample = new SampleGradebook([Member("ana", submitted)], [late], deadline, adjustment);

        Assert.That(sample.Column("final_score"), Is.EqualTo(new[] { score }));
        Assert.That(sample.Report(0)[0], Is.EqualTo(score.Length == 0 ? "no final score yet" : $"{score} of 30 points"));
        Assert.That(
            sample.Column("note")[0].StartsWith("unresolved: ana is marked as late", StringComparison.Ordinal),
                Is.EqualTo(score.Length == 0));
        Assert.That(Page(sample).Contains("<h3>Unresolved: 1</h3>", StringComparison.Ordinal), Is.EqualTo(score.Length == 0));
    }

    [TestCase("ana,3,,Found a bug.", "27", $"ANA: 27 = 30 - 6 + 3 ({Late}; 3 points added: Found a bug (adjustments.csv, line 2)).")]
    [TestCase("ANA@example.edu,\"-1,5\",,No README.", "22.5", $"ANA: 22.5 = 30 - 6 - 1.5 ({Late}; 1.5 points taken off: No README (adjustments.csv, line 2)).")]
    [TestCase("ana,,30,Was ill.", "30", "ANA: 30 (set to 30 points: Was ill (adjustments.csv, line 2)).")]
    [TestCase("ana,1,,Bonus.\nana,,30,Ill.", "31", "ANA: 31 = 30 + 1 (set to 30 points: Ill (adjustments.csv, line 3); 1 point added: Bonus (adjustments.csv, line 2)).")]
    [TestCase("ana,-100,,Copied.", "0", $"ANA: 0 = 30 - 6 - 100, but at least 0 ({Late}; 100 points taken off: Copied (adjustments.csv, line 2)).")]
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

        var sample = new SampleGradebook(members, [Work("reds")], adjustments: "Reds,-2,,Both.\nben,-8,,One.\ncy,,12,By mail.");

        Assert.That(sample.Column("final_score"), Is.EqualTo(new[] { "28", "20", "12", "" }));
        Assert.That(sample.Report(0)[0], Is.EqualTo("28 of 30 points"));
        Assert.That(sample.Report(0), Has.One.StartsWith("ANA; BEN: 28 = 30 - 2 (2 points taken off: Both ("));
    }

    [TestCase("ben,-8,,Copied.", false)]
    [TestCase("ana,,0,Copied.", false)]
    [TestCase("ben,,excused,In hospital.", false)]
    [TestCase("ana,2,,Found a bug.\nben,2,,Helped others.", false)]
    [TestCase("", true)]
    public void A_team_s_report_is_the_same_whatever_concerns_one_member(string adjustments, bool isExcusedInLms)
    {
        var (ana, ben) = (Member("ana", group: "Reds"), Member("ben", group: "Reds"));
        var plain = new SampleGradebook([ana, ben], [Work("reds")]);

        var changed = new SampleGradebook([ana, ben with { IsExcused = isExcusedInLms }], [Work("reds")], adjustments: adjustments);

        Assert.That(changed.Column("final_score"), Is.Not.EqualTo(plain.Column("final_score")));
        Assert.That(changed.Report(0), Is.EqualTo(plain.Report(0)));
    }

    [TestCase("anna,3,,Why.", "line 2: 'anna' is not exactly one student, group or submission; did you mean 'ana'?")]
    [TestCase("ana,3,,", "line 2: the reason is missing; ")]
    [TestCase("ana,3,4,Why.", "line 2: write a number in either 'add' or 'set'")]
    [TestCase("ana,100000,,Why.", "line 2: '100000' is too large; write a number of points below 100,000")]
    [TestCase("ana,three,,Why.", "line 2: 'three' is not a number of points; ")]
    [TestCase("ana,3,,Ill, with a note.", "line 2: name either a student or a scenario, and put a text that has commas in quotation marks")]
    [TestCase("ana,,3,Why.\nana,,4,Why.", "line 3: line 2 already sets the score of ANA; ")]
    [TestCase(",,3,Why.,z", "line 2: the lab has no scenario 'z'; ")]
    [TestCase(",,2.5,Why.,a", "line 2: write a scenario's new points in 'set', as a whole number; ")]
    public void A_wrong_adjustment_is_refused_with_its_line(string adjustments, string message) => Assert.That(
        () => new SampleGradebook([Member("ana")], [Ana], adjustments: adjustments),
        Throws.TypeOf<InputException>().With.Message.StartsWith($"adjustments.csv, {message}"));

    [TestCase("7", "the group of ANA (ana)")]
    [TestCase("2", "an id of CY (cy)")]
    public void An_adjustment_with_two_meanings_is_refused(string third, string meaning)
    {
        RosterStudent[] members =
            [Member("ana", group: "2"), Member("ben", group: "1") with { Numbers = ["2"] }, Member("cy") with { Numbers = [third] }];

        Assert.That(
            () => new SampleGradebook(members, [Ana], adjustments: "2,-5,,Why."),
            Throws.TypeOf<InputException>().With.Message.StartsWith($"adjustments.csv, line 2: '2' is an id of BEN (ben), but also {meaning}; "));
    }

    [Test]
    public void A_score_that_is_set_counts_although_the_grader_failed() => Assert.That(
        new SampleGradebook([Member("ana")], [Ana], adjustments: "ana,,25,Read by hand.")
            .Rules.ComputeGrades(Ana, null, absence: GradeState.Failed).FinalScore,
        Is.EqualTo(25));

    [TestCase("abc", true)]
    [TestCase("a", false)]
    public void Two_times_are_a_question_only_if_they_give_this_work_different_scores(string passed, bool isAsked)
    {
        var twice = Ana with { Candidates = [Ana.DefaultVersion with { At = Moment.Parse("2026-10-16 10:00") }] };
        var sample = new SampleGradebook([Member("ana", "2026-10-17 10:00")], [twice], "2026-10-15 23:59 UTC, 10 points a day");

        Assert.That(sample.Rules.ComputeGrades(twice, SampleResult.Of(passed, points: 10)).Question is not null, Is.EqualTo(isAsked));
    }

    [Test]
    public void The_list_to_check_has_all_students_but_the_plain_ones_by_reason()
    {
        RosterStudent[] members =
        [
            Member("ana", "2026-10-17 10:00"), Member("ben", "2026-10-15 10:00", "Reds"), Member("cy", group: "Reds"), Member("di"), Member("eve"),
            Member("flo", "2026-10-16 10:00") with { Extensions = [new(TimeSpan.FromDays(1))] },
            Member("gus", "2026-10-15 10:00") with { Extensions = [new(TimeSpan.FromDays(1))] },
            Member("hal", "2026-10-15 10:00") with { IsUnsubmitted = true }, Member("ida") with { IsExcused = true },
        ];
        var sample = new SampleGradebook(members, [Ana, Work("ben"), Work("flo"), Work("gus"), Work("hal")], Due);

        Assert.That(string.Join('\n', new Checklist(sample.Rows, sample.Rules.GradesWithoutSubmission()).Lines()), Is.EqualTo($"""
            Check before you upload:
              Excused (1):
                IDA: excused (roster.csv)
              No points (2):
                DI; EVE: no submission
              Late, with a penalty (1):
                ANA: 24 = 30 - 6 ({Late})
              After the deadline, without a penalty (1):
                FLO: 30 (on time: submitted 16 Oct 10:00 (roster.csv); due 15 Oct 23:59; an extension of 1 day (roster.csv))
              One of several versions, or a draft (1):
                HAL: 30 (it is only a draft in Moodle (roster.csv); {OnTime})
              A team's points (1):
                CY: 30 (the points of ben (team: Reds); {OnTime})
            """));
    }

    [Test]
    public void Trials_that_were_not_checked_are_counted_before_the_upload_and_beside_the_student()
    {
        var sample = new SampleGradebook([Member("ana"), Member("ben")], [Ana, Work("ben")]);
        var result = sample.Rows[0].Result!;
        result = result with { Tests = [.. result.Tests.Select(test => test with { Inconclusive = 1 })] };
        GradedSubmission[] rows = [sample.Rules.ComputeGrades(Ana, result), sample.Rows[1]];

        string page = new OverviewPage(AnyLab, rows, [], sample.Rules).Render();

        Assert.That(new Checklist(rows, []).Lines(), Has.One.StartsWith("  3 trials were not checked: ANA (3). "));
        Assert.That(page, Does.Contain("<p>3 trials were not checked: ANA (3). ").And.Contain("\"note\">3 trials were not checked"));
        Assert.That(new Checklist(sample.Rows, []).Lines(), Has.None.Contains("not checked"));
    }

    [Test]
    public void A_student_with_two_submissions_is_unresolved_in_the_gradebook_and_at_the_top_of_the_page()
    {
        var sample = new SampleGradebook([Member("ana")], [Ana, Ana with { Name = "any-ana" }]);

        string page = Page(sample);

        Assert.That(sample.Column("final_score"), Has.Length.EqualTo(3).And.All.Empty);
        Assert.That(sample.Column("note"), Is.All.StartsWith("unresolved: "));
        Assert.That(page[..page.IndexOf("<h2>Points", StringComparison.Ordinal)], Does.Contain("<h3>Unresolved: 1</h3>").And.Contain("any-ana"));
        Assert.That(page, Does.Not.Contain("no submission"));
    }

    [TestCase("reds", "ANA (ana) and BEN (ben) have several submissions: ana; reds")]
    [TestCase("stranger", "ana gets no points, but stranger may be from the same student")]
    public void No_points_is_no_final_score_if_another_submission_may_have_the_work(string other, string problem)
    {
        var sample = new SampleGradebook([Member("ana", group: "Reds"), Member("ben", group: "Reds")], [Ana, Work(other)]);

        var row = sample.Rules.ComputeGrades(Ana, SampleResult.Of("", points: 10));

        Assert.That((row.FinalScore, row.Question?.Problem), Is.EqualTo(((decimal?)null, problem)));
        Assert.That(sample.Rows[0].FinalScore, Is.EqualTo(other == "reds" ? null : 30));
    }

    [Test]
    public void A_bonus_is_no_final_score_while_a_submission_has_no_author() => Assert.That(
        new SampleGradebook([Member("ana")], [Work("stranger")], adjustments: "ana,2,,Found a bug.").Column("final_score"),
        Is.All.Empty);

    [Test]
    public void Setting_the_score_answers_the_question_about_a_missing_submission()
    {
        var sample = new SampleGradebook([Member("ana"), Member("ben", "2026-10-15 08:00")], [Ana], adjustments: "ben,,0,Withdrawn.");

        Assert.That(sample.Rules.Authorship.Questions, Has.Exactly(1).Items);
        Assert.That(sample.Rules.Questions(sample.Rows), Is.Empty);
    }

    [Test]
    public void The_page_shows_results_of_releases_with_different_scenarios()
    {
        var sample = new SampleGradebook([], [Ana, Work("ben")]);
        var old = SampleResult.Of("b", points: 7);
        old = old with { Submission = "ben", Framework = "1.0.0", Tests = [old.Tests[1], old.Tests[0] with { Name = "gone" }] };

        string page = Page(sample, [sample.Rows[0], sample.Rules.ComputeGrades(sample.Rows[1].Submission, old)]);

        Assert.That(page, Does.Contain("<td class=\"map\"><i></i><i></i><i></i><i class=\"x\"></i>"));
        Assert.That(page, Does.Match("<td>1.0.0<td class=\"map\"><i class=\"x\"></i><i></i><i class=\"x\"></i><a [^>]*href=\"ben/failures.html#s2\""));
        Assert.That(page, Does.Contain("<td>Final scores<td class=\"n\">14 or 30"));
    }

    [TestCase("24 26 30 30", "28")]
    [TestCase("30 25", "27.5")]
    [TestCase("30 0 26", "26")]
    public void The_median_of_an_even_class_lies_between_the_two_middle_scores(string scores, string median)
    {
        var students = scores.Split(' ').Select((score, index) => (Login: $"s{index}", Score: score)).ToList();
        var sample = new SampleGradebook(
            [.. students.Select(one => Member(one.Login))],
            [.. students.Select(one => Work(one.Login))],
            adjustments: string.Concat(students.Select(one => $"{one.Login},,{one.Score},Oral exam.\n")));

        Assert.That(Page(sample), Does.Contain($"<td>Final scores<td class=\"n\">30<td class=\"n\">{median}<"));
    }

    private static string Page(SampleGradebook sample, IReadOnlyList<GradedSubmission>? rows = null) =>
        new OverviewPage(AnyLab, rows ?? sample.Rows, sample.Rules.GradesWithoutSubmission(maxScore: 30), sample.Rules).Render();
}
