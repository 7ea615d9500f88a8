using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Tells a student which points count, and why.</summary>
/// <remarks>All members of a team read the same report. So it must not show, even by its wording, whether one member has an adjustment or
/// an excuse.</remarks>
internal sealed class ReportTerms(CourseRules rules, GradedSubmission graded, LabResult result)
{
    // Null if it is not settled who the authors are.
    private readonly StudentGrade? _grade = graded.TeamGrade ?? graded.Grades.SingleOrDefault();

    /// <summary>The points that count, for the report's heading.</summary>
    public string Heading
    {
        get
        {
            if (graded.Question is not null || _grade?.State == GradeState.Unresolved)
                return "no final score yet";

            if (_grade?.State == GradeState.Excused)
                return GradeState.Excused;

            string points = PointsText.Write(_grade?.Score ?? graded.Lateness.ScoreOf(result.Score));
            return $"{points} of {result.MaxScore} points{(graded.IsIncomplete ? " without the hidden scenarios" : "")}";
        }
    }

    /// <summary>Explains everything that affects the points except the trials, one sentence each.</summary>
    public IEnumerable<string> Sentences()
    {
        if (graded.Authors.Count > 0) yield return $"This result counts for {graded.Names}.";
        if (graded.Question is { Kind: not QuestionKind.Content })
            yield return $"The scenarios give {result.Score} of {result.MaxScore} points. The instructor still has to confirm whose work this is, which version counts, or how late it is.";
        if (_grade is { Score: not null, Facts.Count: > 0 }) yield return $"{_grade.Recipient.Name}: {_grade.Arithmetic}.";
        if (graded.TeamGrade is not null)
            yield return "This is the team's score. A team's report never shows changes for a single member, so look up your own score in the course's gradebook.";
        if (result.Commit is { } id) yield return $"The commit that was graded is {id[..Math.Min(12, id.Length)]}.";
        if (rules.Deadline is not null) yield return rules.Deadline.ToString();
        foreach (string sentence in rules.Rubric.Explain(result)) yield return sentence;
        if (result.Framework != Release.Current)
            yield return $"This was graded with release {result.Framework} of Labs. Other releases may have different scenarios, points and trials.";
    }
}
