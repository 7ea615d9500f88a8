using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Tells a student which points count, and why.</summary>
internal sealed class ReportTerms(CourseRules rules, GradedSubmission graded, LabResult result)
{
    /// <summary>The points that count, for the report's heading.</summary>
    public string Heading
    {
        get
        {
            bool haveAuthorsOneScore = graded.Grades.DistinctBy(grade => grade.Score).Count() <= 1;
            if (!haveAuthorsOneScore)
                return string.Join("; ", graded.Grades.Select(grade => $"{PointsOrExcuse(grade)} for {grade.Recipient.Name}"));

            if (graded.Question is not null)
                return Points(null);

            if (graded.Grades is [{ State: GradeState.Excused }, ..])
                return GradeState.Excused;

            return Points(graded.FinalScore ?? graded.Lateness.ScoreOf(result.Score));
        }
    }

    /// <summary>Explains everything that affects the points except the trials, one sentence each.</summary>
    public IEnumerable<string> Sentences()
    {
        if (graded.Authors.Count > 0) yield return $"This result counts for {graded.Names}.";
        if (graded.Question is { Kind: not QuestionKind.Content })
            yield return $"The scenarios give {result.Score} of {result.MaxScore} points. The instructor still has to confirm whose work this is, which version counts, or how late it is.";
        var explained = graded.Grades.Where(grade => grade is { Score: not null, Facts.Count: > 0 });
        foreach (var same in explained.GroupBy(grade => grade.Arithmetic))
            yield return $"{string.Join("; ", same.Select(grade => grade.Recipient.Name))}: {same.Key}.";
        if (result.Commit is { } id) yield return $"The commit that was graded is {id[..Math.Min(12, id.Length)]}.";
        if (rules.Deadline is not null) yield return rules.Deadline.ToString();
        foreach (string sentence in rules.Rubric.Explain(result)) yield return sentence;
        if (result.Framework != Release.Current)
            yield return $"This was graded with release {result.Framework} of Labs. Other releases may have different scenarios, points and trials.";
    }

    private string PointsOrExcuse(StudentGrade grade) => grade.State == GradeState.Excused ? GradeState.Excused : Points(grade.Score);

    private string Points(decimal? score)
    {
        if (score is not { } known) return "no final score yet";
        return $"{PointsText.Write(known)} of {result.MaxScore} points{(graded.IsIncomplete ? " without the hidden scenarios" : "")}";
    }
}
