using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Checks each student's lab scores against the entries in the learning platform (LMS), so that the course totals don't overlook a
/// change that was made only there.</summary>
/// <remarks>
/// <para>For example, the grader gave Ana 24 points, and an assistant later entered 27 in the LMS. Only the instructor knows which is
/// right. So the score is <i>withheld</i>: Ana gets no course total until both agree. The student's cell in the lab's column
/// decides:</para>
/// <code>
/// Cell                    Outcome
/// empty                   The score stays.
/// a number                The score stays if it agrees, and is otherwise withheld.
/// an excuse, such as EX   The student is excused, unless the instructor has set the score by hand.
/// N/A, nothing handed in  As for an excuse.
/// N/A, work handed in     The score stays, and the instructor is told.
/// </code>
/// <para>Canvas writes N/A if an assignment is not assigned to the student. That may be an excuse, but the student may also have another
/// section's copy of the assignment.</para>
/// <para>A <see cref="LabScore"/> has no field for its state, so take care when replacing its <c>Note</c> or <c>Scores</c>:</para>
/// <code>
/// State                      Scores                                    Note
/// graded                     the score, then the alternatives with     empty
///                            1, 2, ... late days forgiven
/// nothing handed in          just 0                                    GradeState.NoSubmission
/// excused                    empty                                     GradeState.Excused
/// withheld, or not final     empty                                     any other text, shown to the instructor
/// </code>
/// <para>Call <see cref="Notes"/> only after <see cref="Apply"/> has seen all students. <c>CourseTests</c> checks the outcomes.</para>
/// </remarks>
/// <param name="file">The table of scores exported from the LMS.</param>
/// <param name="labs">The labs of the course. Those without a <see cref="CourseLab.Column"/> in the file are not checked.</param>
internal sealed class LmsEntries(GradeFile file, IReadOnlyList<CourseLab> labs)
{
    private readonly List<(string Topic, string Student)> _findings = [];
    private readonly HashSet<CourseLab> _contradicted = [];

    private string Lms => file.Sheet.Platform;

    /// <summary>Lists the findings so far, each with the students it concerns, and then says how to settle the contradictions.</summary>
    public IEnumerable<string> Notes() =>
    [
        .. _findings.GroupBy(finding => finding.Topic, finding => finding.Student)
            .SelectMany(same => NameList.SentenceIfAny(same.Key, same)),
        .. labs.Where(_contradicted.Contains).Select(HowToSettle),
    ];

    /// <summary>Returns a student's scores with the LMS's excuses applied, and with contradicted scores withheld.</summary>
    /// <param name="name">The student's name, for the notes.</param>
    /// <param name="scores">The student's score in each lab, in the order of the labs.</param>
    public LabScore[] Apply(Person student, string name, LabScore[] scores)
    {
        // If the match is not certain, these rows may belong to another student. They then can't excuse this student, but can still
        // withhold the score, which makes the instructor look.
        var (rows, isCertain) = file.RowsOf(student);
        return [.. labs.Zip(scores, Compare)];

        LabScore Compare(CourseLab lab, LabScore score)
        {
            if (lab.Column is not { } column) return score;
            string[] cells = [.. rows.Select(row => PlainText.Line(file.Sheet.Columns.Cell(row, column.Index)))];

            // 1. Apply an excuse. This comes first, so an excused student's other cells are not compared.
            if (isCertain && cells.Any(cell => IsExcuseFor(cell, score))) return ApplyExcuse(lab, score, name);

            // 2. Undo a wrong excuse. Releases before 1.19.0 took N/A for an excuse even if the student had handed in work, and so stored
            //    no final score. Withhold the score until the instructor resumes the lab's grading, which computes it.
            if (score.HasWorkDespiteMark && cells.Any(GradeSheet.IsUnassigned))
            {
                _findings.Add(($"No total until you run \"{lab.ResumeCommand}\", because N/A doesn't excuse a student with work", name));
                return score with { Note = "work despite N/A" };
            }

            // 3. Stop if there is nothing to compare: the course totals are about to overwrite this column, or the score isn't final.
            bool isTotalsColumn = PlainText.Line(column.Heading) == file.Heading;
            bool isFinal = score.Scores.Count > 0 || score.IsExcused;
            if (isTotalsColumn || !isFinal) return score;
            if (cells.Any(GradeSheet.IsUnassigned) && !score.IsExcused)
                _findings.Add(($"The column '{HeadingOf(lab)}' has N/A for these students, but their work for {lab.Name} counts", name));

            // 4. Look for a cell that contradicts the score. There are two kinds:
            // - A number that matches none of the labs in this column. A lab that is graded week by week counts as several labs, which may
            //   share a column.
            // - An excuse that step 1 skipped, because the row may be another student's. That doesn't matter if the student is excused
            //   anyway, or if the instructor has set the score by hand (IsSet).
            var labsInColumn = labs.Zip(scores).Where(labAndScore => labAndScore.First.Column == column);
            string? contradictingCell = cells.FirstOrDefault(cell => cell.Any(char.IsDigit)
                ? !labsInColumn.Any(labAndScore => Agrees(cell, labAndScore.First, labAndScore.Second))
                : IsExcuseFor(cell, score) && score is { IsExcused: false, IsSet: false });
            return contradictingCell is null ? score : Withhold(lab, score, contradictingCell, name);
        }
    }

    private static string HeadingOf(CourseLab lab) => PlainText.Line(lab.Column!.Heading);

    // Whether a cell excuses the student. N/A does so only if the student certainly handed in nothing. The other marks always do.
    private static bool IsExcuseFor(string cell, LabScore score) =>
        GradeSheet.IsUnassigned(cell) ? score.Note == GradeState.NoSubmission : GradeSheet.IsExcused(cell);

    // The number of LMS points per point of the lab. As when scores are uploaded, nothing is scaled if either maximum is unknown.
    private static decimal ScaleOf(CourseLab lab, LabScore score) =>
        PointsText.TryParse(lab.Column!.PointsPossible) is > 0 and var possible && MaxOf(lab, score) > 0 ? possible / MaxOf(lab, score) : 1;

    // A row without a final score, such as "no submission", has the maximum 0.
    private static decimal MaxOf(CourseLab lab, LabScore score) => score.MaxScore > 0 ? score.MaxScore : lab.MaxScore;

    // Compares the cell with the first of the Scores, which is the one that was uploaded to the LMS. Both numbers have two decimals, and
    // either may have been calculated from the other. So allow one rounding error, just over 0.005, on the coarser of the two scales.
    private static bool Agrees(string cell, CourseLab lab, LabScore score)
    {
        decimal scale = ScaleOf(lab, score);
        return PointsText.TryParse(cell) is { } entered && score.Scores is [var ours, ..]
            && Math.Abs(entered - (ours * scale)) <= 0.0051m * Math.Max(1, scale);
    }

    // Applies an excuse from the LMS, unless the instructor has set the score by hand.
    private LabScore ApplyExcuse(CourseLab lab, LabScore score, string name)
    {
        string topic = $"Excused from {lab.Name} by the column '{HeadingOf(lab)}'";
        _findings.Add((score.IsSet ? $"{topic}, but the score that you have set counts" : topic, name));
        return score.IsSet ? score : new(score.Member, Scores: [], MaxScore: 0, GradeState.Excused);
    }

    // The score must be final. It then has a Note or a first score, one of which the message quotes.
    private LabScore Withhold(CourseLab lab, LabScore score, string cell, string name)
    {
        decimal? entered = PointsText.TryParse(cell) is { } number ? PointsText.Round(number / ScaleOf(lab, score)) : null;
        string lmsSide = entered is { } points
            ? $"{cell} in {Lms} is {PointsText.Format(points)} of {PointsText.Format(MaxOf(lab, score))} points"
            : $"{Lms} has '{cell}'";
        string contradiction =
            $"{lmsSide}, but Labs has {(score.Note.Length > 0 ? $"'{score.Note}'" : PointsText.Format(score.Scores[0]))}";
        if (score is { DaysLate: > 0, IsSet: false }) contradiction += " for late work";
        if (score.Note.Length == 0 && entered - score.Scores[0] is { } difference)
            contradiction += $"; the difference is {PointsText.Format(difference)}";
        _findings.Add(($"No total, because the column '{HeadingOf(lab)}' contradicts the gradebook of {lab.Name}", $"{name} ({contradiction})"));
        _contradicted.Add(lab);
        return score with { Scores = [], Note = contradiction };
    }

    // The right entry depends on the reason, which only the instructor knows. A set score would cancel the student's late days, and added
    // points would waive a penalty again that late days already waive.
    private string HowToSettle(CourseLab lab) =>
        $"If {Lms} is right about {lab.Name}, enter the change according to its reason, and then run: {lab.ResumeCommand}\n"
        + "  - If a late penalty was waived, give the student an extension in the roster.\n"
        + $"  - If the work was regraded, write the difference under 'add' in {lab.Results?.Folder.Combine(ResultsLayout.Adjustments)}.\n"
        + $"  - If Labs has no score, or {Lms} excuses the student, write the points or 'excused' under 'set' in that file.\n"
        + $"If Labs is right, correct or clear the entry in {Lms}, and export the grade file again.";
}
