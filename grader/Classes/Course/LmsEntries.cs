using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Compares a student's scores with the entries in the labs' columns of the grade file.</summary>
/// <remarks>After a lab's scores were uploaded, an assistant may excuse a student in the LMS, or enter another score there. An excuse
/// counts. But of two different scores, only the instructor knows which is right, so the student gets no total until they agree.</remarks>
internal sealed class LmsEntries(GradeFile file, IReadOnlyList<CourseLab> labs)
{
    private readonly List<(string Topic, string Student)> _remarks = [];
    private readonly HashSet<CourseLab> _contradicted = [];

    private string Lms => file.Sheet.Platform;

    /// <summary>Lists what the comparisons so far have found, and how to settle it, one message each.</summary>
    public IEnumerable<string> Notes() =>
    [
        .. _remarks.GroupBy(remark => remark.Topic, remark => remark.Student).SelectMany(same => NameList.Note(same.Key, same)),
        .. labs.Where(_contradicted.Contains).Select(HowToSettle),
    ];

    /// <summary>Returns a student's scores as they count after the comparison.</summary>
    /// <param name="name">The student's name in the notes.</param>
    /// <param name="scores">The student's score in each lab.</param>
    public LabScore[] Apply(Person student, string name, LabScore[] scores)
    {
        var (rows, isCertain) = file.RowsOf(student);
        return [.. labs.Zip(scores, Compare)];

        LabScore Compare(CourseLab lab, LabScore score)
        {
            if (lab.Column is not { } column) return score;
            string[] cells = [.. rows.Select(row => PlainText.Line(row[column.Index]).Trim())];
            if (isCertain && cells.Any(cell => Excuses(cell, score))) return Excuse(lab, score, name);

            // A gradebook from before release 1.19.0 takes N/A for an excuse, whatever the student has handed in.
            if (score.HasWorkDespiteMark && cells.Any(GradeSheet.IsUnassigned))
            {
                _remarks.Add(($"No total until you run \"{lab.ResumeCommand}\", because N/A doesn't excuse a student with work", name));
                return score with { Note = "work despite N/A" };
            }

            // The old entries in the totals' own column are about to be replaced.
            bool getsTotals = PlainText.Line(column.Heading) == file.Heading;
            bool isSettled = score.Scores.Count > 0 || score.IsExcused;
            if (getsTotals || !isSettled) return score;
            if (cells.Any(GradeSheet.IsUnassigned) && !score.IsExcused)
                _remarks.Add(($"The column '{HeadingOf(lab)}' has N/A for these students, but their work for {lab.Name} counts", name));

            // Several weeks of a lab may have filled the same column. An excuse is left here if the row may be another student's.
            var sharing = labs.Zip(scores).Where(other => other.First.Column == column);
            string? differing = cells.FirstOrDefault(cell => cell.Any(char.IsDigit)
                ? !sharing.Any(other => Agrees(cell, other.First, other.Second))
                : Excuses(cell, score) && score is { IsExcused: false, IsSet: false });
            return differing is null ? score : Hold(lab, score, differing, name);
        }
    }

    private static string HeadingOf(CourseLab lab) => PlainText.Line(lab.Column!.Heading);

    // Canvas also writes N/A for a student who has another section's assignment. So N/A excuses only if there certainly is no work.
    private static bool Excuses(string cell, LabScore score) =>
        GradeSheet.IsUnassigned(cell) ? score.Note == GradeState.NoSubmission : GradeSheet.IsExcused(cell);

    // The LMS's points for one point of the lab. As in an upload, nothing is scaled if a maximum is unknown.
    private static decimal ScaleOf(CourseLab lab, LabScore score) =>
        PointsText.Read(lab.Column!.Possible) is > 0 and var possible && MaxOf(lab, score) > 0 ? possible / MaxOf(lab, score) : 1;

    private static decimal MaxOf(CourseLab lab, LabScore score) => score.MaxScore > 0 ? score.MaxScore : lab.MaxScore;

    // Both sides have two decimals, and either number may have been calculated from the other. So they may differ by one rounding.
    private static bool Agrees(string cell, CourseLab lab, LabScore score)
    {
        decimal scale = ScaleOf(lab, score);
        return PointsText.Read(cell) is { } entered && score.Scores is [var ours, ..]
            && Math.Abs(entered - (ours * scale)) <= 0.0051m * Math.Max(1, scale);
    }

    private LabScore Excuse(CourseLab lab, LabScore score, string name)
    {
        string topic = $"Excused from {lab.Name} by the column '{HeadingOf(lab)}'";
        _remarks.Add((score.IsSet ? $"{topic}, but the score that you have set counts" : topic, name));
        return score.IsSet ? score : new(score.Member, Scores: [], MaxScore: 0, GradeState.Excused);
    }

    private LabScore Hold(CourseLab lab, LabScore score, string cell, string name)
    {
        string max = PointsText.Write(MaxOf(lab, score));
        string theirs = PointsText.Read(cell) is { } entered
            ? $"{cell} in {Lms} is {PointsText.Write(PointsText.Round(entered / ScaleOf(lab, score)))} of {max} points"
            : $"{Lms} has '{cell}'";
        string both = $"{theirs}, but Labs has {(score.Note.Length > 0 ? $"'{score.Note}'" : PointsText.Write(score.Scores[0]))}";
        _remarks.Add(($"No total, because the column '{HeadingOf(lab)}' contradicts the gradebook of {lab.Name}", $"{name} ({both})"));
        _contradicted.Add(lab);
        return score with { Scores = [], Note = both };
    }

    private string HowToSettle(CourseLab lab) =>
        $"If {Lms} is right about {lab.Name}, write the student's points in the column 'set' of "
        + $"{lab.Results?.Folder.Combine(ResultsLayout.Adjustments)}, and run: {lab.ResumeCommand}\n"
        + $"If Labs is right, correct or clear the entry in {Lms}, and export the grade file again.";
}
