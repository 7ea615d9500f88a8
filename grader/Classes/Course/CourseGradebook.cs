using Labs.Reporting;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Classes;

/// <summary>Adds up each student's scores in several labs, for <c>labs course</c>.</summary>
/// <remarks>
/// <para>It grades nothing. Each lab's batch has already calculated what a student would get with each number of <i>shared late days</i>,
/// which are free days that can be spent on any lab. This class matches the students across the labs' gradebooks, spends those days, and
/// adds up the weighted scores.</para>
/// <para>A change must preserve this: a total is either right or left empty. If a student's score in one lab is not settled, that student
/// gets no total. The same holds if a lab's gradebook has no line for the student, or if the LMS has another score. But a lab from which
/// the student is excused is left out, and a line that says "no submission" counts as 0.</para>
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
        Repeats = RepeatedParts.In(labs);
        _lines = [.. Students().Select(Add).OrderBy(line => line.Name, StringComparer.OrdinalIgnoreCase)];
    }

    /// <summary>The parts that the totals count more than once, on which the instructor has yet to decide.</summary>
    public IReadOnlyList<RepeatedParts> Repeats { get; }

    /// <summary>The totals that are settled.</summary>
    public IReadOnlyList<FinalScore> Totals =>
        [.. _lines.Where(one => one.Total is not null).Select(one => new FinalScore(one.Member.Person, one.Total!.Value, one.MaxTotal))];

    /// <summary>Lists what the instructor should know, one sentence each.</summary>
    public IEnumerable<string> Notes() =>
    [
        $"{Count(_lines.Length, "student")} can have {PointsText.Write(_labs.Sum(lab => lab.Weight))} points: "
            + $"{string.Join(", ", _labs.Select(lab => $"{PointsText.Write(lab.Weight)} for {lab.Name}"))}. "
            + $"Each has {Count(_lateDays, "shared late day")}.",
        .. _labs.SelectMany(lab => lab.Notes),
        .. _labs.SelectMany(lab => NameList.Note($"Unresolved in {lab.Name}, so they count for no student", lab.Unresolved)),
        .. NotesOnMissingLines(),
        .. _lms?.Notes() ?? [],
        .. UnspendableDays.Notes(_labs, _lateDays),
        .. NameList.Note("Excused, so the total leaves a lab out", NamesOf(line => line.Labs.Any(lab => lab.IsExcused))),
        .. NameList.Note("No total, because a lab has no final score", NamesOf(line => line is { Total: null, MaxTotal: > 0 })),
        .. _labs.SelectMany(QuestionsIn),
    ];

    /// <summary>Writes the table, with one line for each student.</summary>
    public string Write()
    {
        string[] head =
        [
            "id", "login", "name", "email", "section", "total", "max_total", "percent", "late_days_left", "note",
            .. _labs.SelectMany(lab => (string[])[lab.Name, $"{lab.Name}_late_days"]), "arithmetic",
        ];
        return CsvFile.Write(_lines.Select(Cells).Prepend(head).Select(row => row.Select(CsvFile.Plain)));
    }

    private IEnumerable<string> NotesOnMissingLines()
    {
        var lacking = _labs.Select((lab, i) => (Lab: lab, Names: NamesOf(line => line.Labs[i].Note == LabScore.Absent).ToList()))
            .Where(one => one.Names.Count > 0).ToList();
        if (lacking.Count == 0) return [];
        return
        [
            .. lacking.SelectMany(one => NameList.Note($"Not in the gradebook of {one.Lab.Name}", one.Names)),
            "These students have no total, because they may have done that lab under another id. To settle this:",
            "  - If two of them are one student, give that student the same login, e-mail address or student number in each lab's roster.",
            "  - If a student joined late or left early, add the student to the lab's roster. The lab then counts as 0. To leave it out "
                + $"instead, also write 'excused' in the column 'set' of the lab's {ResultsLayout.Adjustments}.",
            "  - If a student has left the course and needs no total, do nothing.",
            "Then resume each batch whose files you have changed. If a lab has no roster yet, add --roster FILE.",
            .. lacking.Select(one => $"  {one.Lab.ResumeCommand}"),
        ];
    }

    private IEnumerable<string> QuestionsIn(CourseLab lab) => lab.Scores.Where(IsOpen)
        .Select(score => $"In {lab.Name}, {score.OpenQuestion} Then resume the batch in {lab.Results?.Folder}.")
        .Distinct();

    private bool IsOpen(LabScore score) => score.OpenLateDays <= _lateDays;

    private LabScore HoldIfOpen(LabScore score) => IsOpen(score) ? score with { Scores = [], Note = "unresolved with late days" } : score;

    private string[] Cells(Line line) =>
    [
        line.Member.Numbers.Count > 0 ? line.Member.Numbers[0] : "",
        line.Member.Login, line.Member.Name, line.Member.Email, line.Member.Section,
        Text(line.Total), Text(line.MaxTotal), Text(line.Total * 100 / line.MaxTotal), Text(_lateDays - line.Days.Sum()),
        string.Join("; ", line.Labs.Zip(_labs).Where(lab => lab.First.Note.Length > 0)
            .Select(lab => $"{lab.Second.Name}: {lab.First.Note}").Concat(Repeats.Select(repeat => repeat.Note))),
        .. line.Labs.Zip(line.Days).SelectMany(lab => (string[])[Text(lab.First.With(lab.Second)), Text(lab.Second)]),
        line.Total is null ? "" : $"{Text(line.Total)} = {string.Join(" + ", _labs.Select((_, i) => Term(line, i)).OfType<string>())}",
    ];

    private string? Term(Line line, int i)
    {
        var own = line.Labs[i];
        if (own.IsExcused) return null;
        string share = own.MaxScore > 0 ? $"{Text(own.With(line.Days[i]))}/{Text(own.MaxScore)}" : "0";
        return $"{share} x {Text(_labs[i].Weight)} ({_labs[i].Name})";
    }

    private IEnumerable<string> NamesOf(Func<Line, bool> fits) => _lines.Where(fits).Select(line => line.Name);

    private static string Text(decimal? number) => number is { } known ? PointsText.Write(PointsText.Round(known)) : "";

    // Lines belong together if they share an id of the same kind. Names never count.
    private List<LabScore?[]> Students()
    {
        var students = new List<LabScore?[]>();
        var known = new Dictionary<string, LabScore?[]>(StringComparer.OrdinalIgnoreCase);
        foreach (var (i, lab) in _labs.Index())
        {
            foreach (var score in lab.Scores)
            {
                string[] keys = [.. score.Member.Person.Ids.Select(id => $"{id.KindInWords} {id.Value}")];
                var found = keys.Where(known.ContainsKey).Select(key => known[key]).Distinct().ToList();
                if (found.Count > 1 || found.Any(own => own[i] is not null || own.Any(other => Contradicts(other, score))))
                {
                    throw new InputException(
                        $"in the gradebook of {lab.Name}, it is not clear which student has the {string.Join(" and the ", keys)}; "
                        + "grade all labs with the same roster and --resume, which keeps the results");
                }

                var student = found.SingleOrDefault() ?? new LabScore?[_labs.Count];
                if (found.Count == 0) students.Add(student);
                student[i] = score;
                foreach (string key in keys) known[key] = student;
            }
        }

        return students;
    }

    // A login or an address may change during a course, but not both.
    private static bool Contradicts(LabScore? known, LabScore score) => known is not null
        && known.Member.Person.Ids
            .Count(id => score.Member.Person.IdOf(id.Kind)?.Equals(id.Value, StringComparison.OrdinalIgnoreCase) == false) > 1;

    private Line Add(LabScore?[] found)
    {
        var withMostIds = found.OfType<LabScore>().Reverse().MaxBy(score => score.Member.Person.Ids.Count)!;
        var member = withMostIds.Member;
        LabScore[] labs = [.. found.Select(own => own ?? new(member, Scores: [], MaxScore: 0, LabScore.Absent)).Select(HoldIfOpen)];
        if (_lms is not null) labs = _lms.Apply(member.Person, withMostIds.Name, labs);

        IReadOnlyList<decimal>[] values = [.. labs.Zip(_labs, Weighted)];
        var days = LateDays.Spend(values, _lateDays);
        decimal total = values.Zip(days, (lab, spent) => lab[spent]).Sum();
        decimal max = _labs.Where((_, i) => !labs[i].IsExcused).Sum(lab => lab.Weight);
        bool isSettled = max > 0 && labs.All(lab => lab.IsExcused || lab.Scores.Count > 0);
        return new Line(member, withMostIds.Name, labs, days, isSettled ? total : null, max);
    }

    // What a lab adds to the total with no late day, with one, and so on.
    private static IReadOnlyList<decimal> Weighted(LabScore own, CourseLab lab)
    {
        if (own.MaxScore <= 0 || own.Scores.Count == 0)
            return [0];

        return [.. own.Scores.Select(points => points * lab.Weight / own.MaxScore)];
    }

    private sealed record Line(
        RosterStudent Member, string Name, LabScore[] Labs, IReadOnlyList<int> Days, decimal? Total, decimal MaxTotal);
}

/// <summary>Spends the late days that a student has for the whole course.</summary>
/// <remarks>Spending them in the order of the labs would be simpler, but then handing in later could give more points: a lab that is
/// too late for any points leaves its days to a lab that is worth more.</remarks>
internal static class LateDays
{
    /// <summary>Finds the days for each lab that give the highest total. Of equal totals, the one with the fewest days wins.</summary>
    /// <param name="labs">For each lab, what it adds to the total with no late day, with one, and so on.</param>
    /// <param name="days">The student's late days.</param>
    public static IReadOnlyList<int> Spend(IReadOnlyList<IReadOnlyList<decimal>> labs, int days)
    {
        // The best plan for the labs so far, by the number of days that it uses.
        List<Plan> plans = [new Plan(Total: 0, Spent: [])];
        foreach (var values in labs)
        {
            int usedMax = Math.Min(days, (plans.Count - 1) + (values.Count - 1));
            plans = [.. Enumerable.Range(0, usedMax + 1).Select(used => BestWith(used, plans, values))];
        }

        return plans.MaxBy(plan => plan.Total)!.Spent;
    }

    // Tries each way to divide some days between the earlier labs and the next one.
    private static Plan BestWith(int days, List<Plan> earlier, IReadOnlyList<decimal> next)
    {
        List<Plan> plans = [];
        for (int here = 0; here < next.Count && here <= days; here++)
        {
            if (earlier.ElementAtOrDefault(days - here) is { } before)
                plans.Add(new Plan(before.Total + next[here], [.. before.Spent, here]));
        }

        return plans.MaxBy(plan => plan.Total)!;
    }

    private sealed record Plan(decimal Total, int[] Spent);
}
