using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Writes the part of a student's report that states the final score, and explains how the course's rules led to it.</summary>
/// <remarks>All members of a team read the same report. So it must not reveal, even by its wording, whether one member has an adjustment or
/// an excuse. For a team, use only <see cref="GradedSubmission.TeamGrade"/>, never a member's own grade.</remarks>
/// <param name="result">The result of the version that counts. Its score is before the late penalty and any adjustments.</param>
internal sealed class ScoreExplanation(CourseRules rules, GradedSubmission graded, LabResult result)
{
    // Null if it is not settled who the authors are.
    private readonly StudentGrade? _grade = graded.TeamGrade ?? graded.Grades.SingleOrDefault();

    /// <summary>The final score for the report's heading, such as "24 of 30 points", or the reason why there is none.</summary>
    public string Heading
    {
        get
        {
            // A question is something that the instructor must decide before the points count.
            if (graded.Question is not null || _grade?.State == GradeState.Unresolved)
                return "no final score yet";

            if (_grade?.State == GradeState.Excused)
                return GradeState.Excused;

            string points = PointsText.Format(_grade?.Score ?? graded.Lateness.ScoreAfterPenalty(result.Score));
            return $"{points} of {result.MaxScore} points{(graded.IsIncomplete ? " without the hidden scenarios" : "")}";
        }
    }

    /// <summary>Lists the sentences that explain everything that affects the score, apart from the trials themselves.</summary>
    public IEnumerable<string> Sentences()
    {
        if (graded.Authors.Count > 0) yield return $"This result counts for {graded.Names}.";
        // A question of the kind Content means that the submission can't be opened, which this sentence would not describe.
        if (graded.Question is { Kind: not QuestionKind.Content })
            yield return $"The scenarios give {result.Score} of {result.MaxScore} points. The instructor still has to confirm whose work this is, which version counts, or how late it is.";
        // Arithmetic is the sum with the facts behind it, as in "24 = 30 - 6 (2 days late)".
        if (_grade is { Score: not null, Facts.Count: > 0 }) yield return $"{_grade.Recipient.Name}: {_grade.Arithmetic}.";
        if (_grade?.Recipient.ScoreOverride is { Excuses: true } excuse) yield return $"{_grade.Recipient.Name}: {excuse.Fact}.";
        if (graded.TeamGrade is not null)
            yield return "This is the team's score. A team's report never shows changes for a single member, so look up your own score in the course's gradebook.";
        if (result.Commit is { } id) yield return $"The commit that was graded is {id[..Math.Min(12, id.Length)]}.";
        if (rules.Deadline is not null) yield return rules.Deadline.ToString();
        foreach (string sentence in rules.Rubric.Explain(result)) yield return sentence;
        if (result.Framework != Release.Current) yield return NoteOnRelease(result);
    }

    /// <summary>The sentence that a report gets if its result is from another release.</summary>
    public static string NoteOnRelease(LabResult result) =>
        $"This was graded with release {result.Framework} of Labs. Other releases may have different scenarios, points and trials.";
}
