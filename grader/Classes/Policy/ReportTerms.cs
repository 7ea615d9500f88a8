using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Tells a student which points count, and why.</summary>
/// <param name="rules">The course's rules.</param>
/// <param name="graded">The submission.</param>
/// <param name="result">The submission's result.</param>
internal sealed class ReportTerms(CourseRules rules, GradedSubmission graded, LabResult result)
{
    /// <summary>The points that count, for the report's heading.</summary>
    public string Heading => graded.Grades.Select(grade => grade.Score).Distinct().Count() > 1
        ? string.Join("; ", graded.Grades.Select(grade => $"{Points(grade.Score)} for {grade.Recipient.Name}"))
        : Points(graded.Hold is null ? graded.FinalScore ?? graded.Score : null);

    /// <summary>Explains everything that affects the points except the trials, one sentence each.</summary>
    public IEnumerable<string> Sentences()
    {
        if (graded.Authors.Count > 0) yield return $"This result counts for {graded.Names}.";
        if (graded.Hold is { Kind: not QuestionKind.Content })
            yield return $"The scenarios give {result.Score} of {result.MaxScore} points. They count once the instructor has confirmed {Open()}.";
        if (graded.Submission.Candidates.Count > 1) yield return $"The version that was graded is {PlainText.Line(graded.Counted.Label)}.";
        foreach (string sentence in NameList.Note("These C# files were not graded", graded.Counted.Ignored)) yield return sentence;
        foreach (string sentence in Time().Concat(rules.Rubric.Explain(result))) yield return sentence;
        var adjustments = graded.Grades
            .SelectMany(grade => grade.Recipient.Adjustments, (grade, one) => (grade.Recipient.Name, Adjustment: one));
        foreach (var same in adjustments.GroupBy(one => one.Adjustment, one => one.Name))
            yield return $"Adjusted by the instructor{(same.Count() < graded.Grades.Count ? $" for {string.Join("; ", same)}" : "")}, {same.Key}";
        if (result.Framework != Release.Current)
            yield return $"This was graded with release {result.Framework} of Labs. Other releases may have other scenarios, points and trials.";
    }

    private string Points(decimal? score) => score is { } known ? $"{PointsText.Write(known)} of {result.MaxScore} points" : "no final score yet";

    private string Open() => graded.Hold?.Kind switch
    {
        QuestionKind.Author => "whose submission this is",
        QuestionKind.Version => "which version counts",
        _ => "how late it is",
    };

    private IEnumerable<string> Time()
    {
        string commit = result.Commit is { } id ? $" as commit {id[..Math.Min(12, id.Length)]}" : "";
        if (graded.HandedInAt is { } at) yield return $"Handed in {Moment.Write(at)}{commit}{Late()}.";
        else if (commit.Length > 0) yield return $"Handed in{commit}.";
        if (rules.Deadline is null) yield break;
        if (graded is { HandedInAt: null, Counted.IsLate: true })
            yield return $"This was late, but it is not known by how much. Before any penalty, it has {result.Score} of {result.MaxScore} points.";
        else if (graded is { HandedInAt: null, Hold: null, Counted.IsLate: null }) yield return "It is not known when this was handed in, so it counts as on time.";
        else if (graded.Score != result.Score) yield return $"For being late, {PointsText.Write(graded.Score)} of the {result.Score} points count.";
        yield return rules.Deadline.ToString();
        if (graded.Authors.SelectMany(author => author.Extensions).Distinct().ToArray() is [_, ..] extensions)
            yield return $"This submission has an extension {string.Join(" and one ", extensions)}.";
    }

    private string Late() => graded.DaysLate switch
    {
        0 => rules.Deadline is null ? "" : ", on time",
        1 => ", 1 day late",
        var days => $", {days} days late",
    };
}
