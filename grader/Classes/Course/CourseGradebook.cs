using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Computes each student's total for the whole course from the gradebooks of its labs, for <c>labs course</c>.</summary>
/// <remarks>
/// <para>Nothing is graded here. Each lab was graded by a <i>batch</i> (a run of <c>labs batch</c>), whose gradebook says what a student
/// would get with each number of <i>shared late days</i>: penalty-free days that can be spent on any lab. This class matches the students
/// across the gradebooks, spends their days where they help most, and adds up the weighted scores.</para>
/// <para>A <see cref="LabScore"/> is one student's row in one gradebook. Its <see cref="LabScore.Scores"/> are indexed by the late days
/// spent: [24, 27, 30] means 24 points with no day, and 30 with two. An empty list means that there is no final score, and
/// <see cref="LabScore.Note"/> then says why.</para>
/// <para>A change must preserve this: a total is either right or left empty. A student gets no total if a lab's score still needs a
/// decision by the instructor, if a lab's gradebook has no row for the student, or if the learning platform (LMS) has a different score.
/// But a lab from which the student is excused is just left out, and "no submission" counts as 0.</para>
/// </remarks>
internal sealed class CourseGradebook
{
    private readonly IReadOnlyList<CourseLab> _labs;
    private readonly int _lateDays;
    private readonly LmsEntries? _lms;
    private readonly Line[] _lines;

    /// <summary>Computes each student's total.</summary>
    /// <param name="lateDays">The free late days that each student has for all labs together.</param>
    /// <param name="gradeFile">The export from the LMS, with which the scores are compared; null if there is none.</param>
    /// <exception cref="InputException">The gradebooks contradict each other about who a student is.</exception>
    public CourseGradebook(IReadOnlyList<CourseLab> labs, int lateDays, GradeFile? gradeFile)
    {
        (_labs, _lateDays) = (labs, lateDays);
        _lms = gradeFile is null ? null : new LmsEntries(gradeFile, labs);
        Repeats = RepeatedParts.FindIn(labs);
        _lines = [.. MatchStudents().Select(Add).OrderBy(line => line.Name, StringComparer.OrdinalIgnoreCase)];
    }

    /// <summary>The parts of a lab (such as part A) that several batches have graded, and that therefore count more than once.</summary>
    /// <remarks>Repetitions that the instructor has confirmed are not listed.</remarks>
    public IReadOnlyList<RepeatedParts> Repeats { get; }

    /// <summary>The totals of the students who have a total.</summary>
    public IReadOnlyList<FinalScore> Totals =>
        [.. _lines.Where(one => one.Total is not null).Select(one => new FinalScore(one.Member.Person, one.Total!.Value, one.MaxTotal))];

    /// <summary>Lists the messages for the instructor: the weights, and then anything that needs attention.</summary>
    public IEnumerable<string> Notes() =>
    [
        $"{Count(_lines.Length, "student")} can have {PointsText.Format(_labs.Sum(lab => lab.Weight))} points: "
            + $"{string.Join(", ", _labs.Select(lab => $"{PointsText.Format(lab.Weight)} for {lab.Name}"))}. "
            + $"Each has {Count(_lateDays, "shared late day")}.",
        .. _labs.SelectMany(lab => lab.Notes),
        .. _labs.SelectMany(lab => NameList.SentenceIfAny($"Unresolved in {lab.Name}, so they count for no student", lab.Unresolved)),
        .. NotesOnMissingRows(),
        .. _lms?.Notes() ?? [],
        // Warns of labs whose cutoff for late work keeps students from spending their late days.
        .. UnspendableDays.Notes(_labs, _lateDays),
        .. NameList.SentenceIfAny("Excused, so the total leaves a lab out", NamesOf(line => line.Labs.Any(lab => lab.IsExcused))),
        .. NameList.SentenceIfAny("No total, because a lab has no final score", NamesOf(line => line is { Total: null, MaxTotal: > 0 })),
        .. _labs.SelectMany(QuestionsIn),
    ];

    /// <summary>Returns the table of totals as CSV, with one line for each student.</summary>
    public string ToCsv()
    {
        string[] head =
        [
            "id", "login", "name", "email", "section", "total", "max_total", "percent", "late_days_left", "note",
            .. _labs.SelectMany(lab => (string[])[lab.Name, $"{lab.Name}_late_days"]), "arithmetic",
        ];
        return CsvFile.Write(_lines.Select(Cells).Prepend(head).Select(row => row.Select(CsvFile.EscapeFormula)));
    }

    private IEnumerable<string> NotesOnMissingRows()
    {
        var lacking = _labs.Select((lab, i) => (Lab: lab, Names: NamesOf(line => line.Labs[i].Note == LabScore.Absent).ToList()))
            .Where(one => one.Names.Count > 0).ToList();
        if (lacking.Count == 0) return [];
        return
        [
            .. lacking.SelectMany(one => NameList.SentenceIfAny($"Not in the gradebook of {one.Lab.Name}", one.Names)),
            "These students have no total, because they may have done that lab under another id. To settle this:",
            "  - If two of them are one student, give that student the same login, e-mail address or student number in each lab's roster.",
            "  - If a student joined late or left early, add the student to the lab's roster. The lab then counts as 0. To leave it out "
                + $"instead, also write 'excused' in the column 'set' of the lab's {ResultsLayout.Adjustments}.",
            "  - If a student has left the course and needs no total, do nothing.",
            "Then resume each batch whose files you have changed. If a lab has no roster yet, add --roster FILE.",
            .. lacking.Select(one => $"  {one.Lab.ResumeCommand}"),
        ];
    }

    private IEnumerable<string> QuestionsIn(CourseLab lab) => lab.Scores.Where(HasOpenQuestion)
        .Select(score => $"In {lab.Name}, {score.OpenQuestion} Then resume the batch in {lab.Results?.Folder}.")
        .Distinct();

    // A gradebook can hold a question for the instructor that matters only once late days are spent. For example, a late attempt can't be
    // opened, but without its penalty it might be the best attempt. OpenLateDays is the number of days from which the answer matters. It is
    // null if there is no question, and the comparison is then false.
    private bool HasOpenQuestion(LabScore score) => score.OpenLateDays <= _lateDays;

    private LabScore WithholdIfOpen(LabScore score) =>
        HasOpenQuestion(score) ? score with { Scores = [], Note = "unresolved with late days" } : score;

    // The cells must be in the same order as the headings in ToCsv.
    private string[] Cells(Line line) =>
    [
        line.Member.Numbers.Count > 0 ? line.Member.Numbers[0] : "",
        line.Member.Login, line.Member.Name, line.Member.Email, line.Member.Section,
        Text(line.Total), Text(line.MaxTotal), Text(line.Total * 100 / line.MaxTotal), Text(_lateDays - line.Days.Sum()),
        // The column 'note'.
        string.Join("; ", line.Labs.Zip(_labs).Where(lab => lab.First.Note.Length > 0)
            .Select(lab => $"{lab.Second.Name}: {lab.First.Note}").Concat(Repeats.Select(repeat => repeat.Note))),
        // Two columns for each lab: the score, and the late days spent on it.
        .. line.Labs.Zip(line.Days).SelectMany(lab => (string[])[Text(lab.First.ScoreWithLateDays(lab.Second)), Text(lab.Second)]),
        line.Total is null ? "" : $"{Text(line.Total)} = {string.Join(" + ", _labs.Select((_, i) => ArithmeticTerm(line, i)).OfType<string>())}",
    ];

    // Lab i's term in the column 'arithmetic', such as '27/30 x 10 (raft)'; null if the student is excused from the lab.
    private string? ArithmeticTerm(Line line, int i)
    {
        var score = line.Labs[i];
        if (score.IsExcused) return null;
        string share = score.MaxScore > 0 ? $"{Text(score.ScoreWithLateDays(line.Days[i]))}/{Text(score.MaxScore)}" : "0";
        return $"{share} x {Text(_labs[i].Weight)} ({_labs[i].Name})";
    }

    private IEnumerable<string> NamesOf(Func<Line, bool> fits) => _lines.Where(fits).Select(line => line.Name);

    private static string Text(decimal? number) => number is { } known ? PointsText.Format(PointsText.Round(known)) : "";

    // Returns an array for each student, indexed like _labs, with null where a gradebook has no row for the student. Rows belong to the
    // same student if they share a login, an e-mail address or a student number. Names are never compared.
    private List<LabScore?[]> MatchStudents()
    {
        var students = new List<LabScore?[]>();
        var studentById = new Dictionary<string, LabScore?[]>(StringComparer.OrdinalIgnoreCase);
        foreach (var (i, lab) in _labs.Index())
        {
            foreach (var score in lab.Scores)
            {
                // A key includes the kind of id, so that a login can't match a student number.
                string[] keys = [.. score.Member.Person.Ids.Select(id => $"{id.KindInWords} {id.Value}")];
                var matches = keys.Where(studentById.ContainsKey).Select(key => studentById[key]).Distinct().ToList();
                // The row is ambiguous if it matches several students, a student who already has a row in this lab, or a student whose
                // other ids are different.
                if (matches.Count > 1 || matches.Any(rows => rows[i] is not null || rows.Any(other => Contradicts(other, score))))
                {
                    throw new InputException(
                        $"in the gradebook of {lab.Name}, it is not clear which student has the {string.Join(" and the ", keys)}; "
                        + "grade all labs with the same roster and --resume, which keeps the results");
                }

                var student = matches.SingleOrDefault() ?? new LabScore?[_labs.Count];
                if (matches.Count == 0) students.Add(student);
                student[i] = score;
                foreach (string key in keys) studentById[key] = student;
            }
        }

        return students;
    }

    // Whether two rows disagree on more than one id. One difference is tolerated, because a login or an e-mail address may change during a
    // course. A kind of id that either row lacks is not a difference.
    private static bool Contradicts(LabScore? known, LabScore score) => known is not null
        && known.Member.Person.Ids
            .Count(id => score.Member.Person.IdOf(id.Kind)?.Equals(id.Value, StringComparison.OrdinalIgnoreCase) == false) > 1;

    // Adds up one student's scores, given as in MatchStudents.
    private Line Add(LabScore?[] scoresByLab)
    {
        // Describe the student by the row with the most ids. Reverse makes the last lab win a tie.
        var withMostIds = scoresByLab.OfType<LabScore>().Reverse().MaxBy(score => score.Member.Person.Ids.Count)!;
        var member = withMostIds.Member;
        LabScore[] labs =
            [.. scoresByLab.Select(score => score ?? new(member, Scores: [], MaxScore: 0, Note: LabScore.Absent)).Select(WithholdIfOpen)];
        // Apply takes over the LMS's excuses, and empties the scores that the LMS contradicts. It also collects the findings for Notes.
        if (_lms is not null) labs = _lms.Apply(member.Person, withMostIds.Name, labs);

        IReadOnlyList<decimal>[] values = [.. labs.Zip(_labs, Weighted)];
        var days = LateDays.Spend(values, _lateDays);
        decimal total = values.Zip(days, (lab, spent) => lab[spent]).Sum();
        decimal max = _labs.Where((_, i) => !labs[i].IsExcused).Sum(lab => lab.Weight);
        bool isSettled = max > 0 && labs.All(lab => lab.IsExcused || lab.Scores.Count > 0);
        return new Line(member, withMostIds.Name, labs, days, isSettled ? total : null, max);
    }

    // What a lab adds to the total with no late day, with one, and so on. It is never empty, as LateDays.Spend requires.
    private static IReadOnlyList<decimal> Weighted(LabScore score, CourseLab lab)
    {
        if (score.MaxScore <= 0 || score.Scores.Count == 0)
            return [0];

        return [.. score.Scores.Select(points => points * lab.Weight / score.MaxScore)];
    }

    // One student's line of the totals. Member holds the student's name, ids and section. Labs and Days (the late days spent) are indexed
    // like _labs. Total is null if it could be wrong, or if the student is excused from all labs with a weight. MaxTotal is the sum of the
    // weights of the labs from which the student is not excused.
    private sealed record Line(
        RosterStudent Member, string Name, LabScore[] Labs, IReadOnlyList<int> Days, decimal? Total, decimal MaxTotal);
}

/// <summary>Distributes a student's shared late days over the labs so that the total is as high as possible.</summary>
/// <remarks>This is a knapsack problem, solved by dynamic programming. Spending the days in the order of the labs would be simpler, but
/// then handing in later could give more points: a lab that is too late for any points leaves its days to a lab that is worth
/// more.</remarks>
internal static class LateDays
{
    /// <summary>Returns the number of days to spend on each lab. If several plans give the highest total, the plan with the fewest days
    /// wins.</summary>
    /// <param name="labs">For each lab, what it adds to the total with no late day, with one, and so on. No list may be empty.</param>
    /// <param name="days">The number of late days available.</param>
    public static IReadOnlyList<int> Spend(IReadOnlyList<IReadOnlyList<decimal>> labs, int days)
    {
        // plans[n] is the best plan for the labs so far that spends exactly n days.
        List<Plan> plans = [new Plan(Total: 0, Spent: [])];
        foreach (var values in labs)
        {
            int usedMax = Math.Min(days, (plans.Count - 1) + (values.Count - 1));
            plans = [.. Enumerable.Range(0, usedMax + 1).Select(used => BestWith(used, plans, values))];
        }

        // MaxBy returns the first of equal totals, which is the plan with the fewest days.
        return plans.MaxBy(plan => plan.Total)!.Spent;
    }

    // Finds the best plan that spends exactly this many days, by trying each way to split them between the earlier labs and the next lab.
    private static Plan BestWith(int days, List<Plan> earlier, IReadOnlyList<decimal> next)
    {
        List<Plan> plans = [];
        for (int daysForNext = 0; daysForNext < next.Count && daysForNext <= days; daysForNext++)
        {
            if (earlier.ElementAtOrDefault(days - daysForNext) is { } before)
                plans.Add(new Plan(before.Total + next[daysForNext], [.. before.Spent, daysForNext]));
        }

        return plans.MaxBy(plan => plan.Total)!;
    }

    private sealed record Plan(decimal Total, int[] Spent);
}
