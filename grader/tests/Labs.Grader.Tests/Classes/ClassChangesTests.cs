using Labs.Grader.Classes;
using Labs.Reporting;

namespace Labs.Grader.Tests;

/// <summary>Tests the summary of changes after a class was graded again.</summary>
public sealed class ClassChangesTests
{
    [TestCase("a b c", "a b c", "")]
    [TestCase("a b", "a b c", "s handed in again: 2 -> 3 of 3 points (+1).")]
    [TestCase("a b c", "b", "s handed in again: 3 -> 1 of 3 points (-2); now fails 'a' and 1 more.")]
    [TestCase("a", "b", "s handed in again: still 1 of 3 points.")]
    public void A_changed_result_is_summarized_with_the_reason_for_lost_points(string before, string now, string change)
    {
        var old = Result(before);
        var rows = new[] { Row("s", Result(now)) };

        var changes = ClassChanges.Since(gradebook: null, new Dictionary<string, LabResult> { ["s"] = old }, rows);

        Assert.That(changes, Is.EqualTo(change.Length == 0 ? [] : new[] { change }));
    }

    [Test]
    public void A_change_that_is_late_is_listed_with_the_final_score()
    {
        var row = Row("s", Result("a b c")) with { DaysLate = 4, Score = 0 };

        var changes = ClassChanges.Since(gradebook: null, new Dictionary<string, LabResult> { ["s"] = Result("a b") }, [row]);

        Assert.That(changes, Is.EqualTo(new[] { "s handed in again: 2 -> 3 of 3 points (+1); it is late, so the final score is 0." }));
    }

    [Test]
    public void Another_final_score_for_the_same_sources_is_listed()
    {
        const string Gradebook = "student,score,submission_hash,final_score\ns,3,a b c,2\n";
        var row = Row("s", Result("a b c")) with { Grades = [new(new(new("", []), null, null), 3, 3, GradeState.Graded)] };

        var changes = ClassChanges.Since(Gradebook, new Dictionary<string, LabResult>(), [row]);

        Assert.That(changes, Is.EqualTo(new[] { "s has the final score 3 instead of 2, because the deadline, the roster or an adjustment has changed." }));
    }

    [Test]
    public void A_student_for_whom_the_grader_fails_again_has_not_changed()
    {
        const string Gradebook = "student,score,submission_hash\nfailed-again,,\nnot-graded-again,,\n";
        var rows = new[] { Row("failed-again", result: null) };

        Assert.That(ClassChanges.Since(Gradebook, new Dictionary<string, LabResult>(), rows), Is.Empty);
    }

    private static LabResult Result(string passed) => SampleResult.Of(passed);

    private static GradedSubmission Row(string name, LabResult? result) => new(new ClassSubmission(name, ""), result) { Counted = new(name, "") };
}
