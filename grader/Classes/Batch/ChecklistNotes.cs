namespace Labs.Grader.Classes;

/// <summary>Words the remarks at the end of the <see cref="Checklist"/>: what Labs has not read, what it can't know, and where the scores
/// go.</summary>
/// <remarks>The whole list should fit a small terminal, or its top scrolls away. So a remark appears only if it applies to this
/// class.</remarks>
/// <param name="withoutSubmission">The grades of the students for whom no submission counts.</param>
internal sealed class ChecklistNotes(
    BatchRequest request, IReadOnlyList<GradedSubmission> rows, IReadOnlyList<StudentGrade> withoutSubmission)
{
    private CourseRules Rules => request.Rules;

    private Roster Roster => Rules.Authorship.Roster;

    // The submissions for which an extension could raise a score. The late version needn't be the one that counts, because its penalty may
    // be the reason why another version does.
    private IEnumerable<GradedSubmission> WithPenalty =>
        WithLateVersion(lateness => lateness.ScoreAfterPenalty(Rules.MaxScore) < Rules.MaxScore);

    // Canvas marks work as late without giving its time.
    private IEnumerable<GradedSubmission> MayGetPenalty => Rules.Deadline is null ? [] :
        WithPenalty.Concat(WithLateVersion(lateness => lateness is { At: null, Version.IsLate: true }));

    /// <summary>Lists all remarks.</summary>
    /// <param name="aboutDecisions">The warnings about rows of <c>decisions.csv</c> that have no effect.</param>
    /// <param name="aboutGradeFile">What goes into the platform's grade file; null if there is no such file.</param>
    public string[] All(IEnumerable<string> aboutDecisions, IEnumerable<string>? aboutGradeFile) =>
    [
        .. Roster.SkippedText(), .. UnreadText(), .. Rules.Adjustments.UnreadColumns, .. aboutDecisions,
        .. FewerTrials(), .. Coverage(), .. Disclosures(),
        .. aboutGradeFile ?? [$"The scores go into the column 'final_score' of {ResultsLayout.GradebookName}."],
        .. AboutLateness(),
    ];

    private IEnumerable<GradedSubmission> WithLateVersion(Func<Lateness, bool> isLate) => rows.Where(row =>
        row.Grades.Any(grade => !grade.Recipient.IsSetOrExcused) && row.VersionsWhoseTimeMatters.Any(version => isLate(version.Lateness)));

    // A column stays ignored, and a sheet unread, so nobody is asked about what is written there later.
    private string[] UnreadText()
    {
        if (Roster.Unread.Count == 0) return [];

        var authors = rows.SelectMany(row => row.Grades).Select(grade => grade.Recipient);
        var others = withoutSubmission.Select(grade => grade.Recipient).Where(student => student.Member is { IsEnrolled: true }).ToList();
        // An untouched clone of the starter code is no work, either. And even an excused member may have the extension of a late team.
        var withoutWork = authors.Where(student => student.Submission is { MayHaveWork: false }).Concat(others);
        var late = MayGetPenalty.SelectMany(row => Rules.Authorship.CopiesOf(row.Submission)).SelectMany(Rules.Authorship.StudentsOf);
        HashSet<string> losingPoints =
            [.. late.Select(student => student.Login), .. LoginsOf(withoutWork.Where(student => !student.IsSetOrExcused))];
        HashSet<string> withScore = [.. losingPoints, .. LoginsOf(authors.Concat(others).Where(student => student.Excuse is null))];

        string advice = $"Not read (* = late or no work; with --out, {MatchingTable.FileName} has it all). An extension belongs in a column "
            + $"'extension', and an excuse or a bonus in {ResultsLayout.Adjustments}:";
        return [advice, .. new UnreadQuotes(Roster, losingPoints, withScore).Lines().Select(line => $"  {line}")];

        static IEnumerable<string> LoginsOf(IEnumerable<GradeRecipient> students) =>
            students.Select(student => student.Member?.Login).OfType<string>();
    }

    // The refusal to grade this folder with other trials says how to move to a new one.
    private IEnumerable<string> FewerTrials()
    {
        if (request.Trials is { } trials && request.Scenarios.Any(scenario => scenario.Trials > trials))
            yield return $"--trials {trials} runs fewer trials than a full grade, so rare bugs may go unnoticed.";
    }

    // Says so if the grades cover only some parts of the lab.
    private IEnumerable<string> Coverage()
    {
        int points = request.Rules.MaxScore;
        if (request.Suite.CoverageOf(request.Scenarios)?.WithMorePoints(points - request.Scenarios.Sum(one => one.Points)) is { } coverage)
            yield return $"These grades cover {coverage.Describe(points + request.MissingPoints)}.";
        if (UndueParts.Of(request) is { IsWarning: false } note) yield return note.Text;
    }

    // Says what the students' reports reveal of secret seeds and hidden scenarios.
    private IEnumerable<string> Disclosures()
    {
        if (request.Secret is not null)
        {
            yield return request.ShowsSeeds
                ? "Students' reports show the secret seeds, because of --show-seeds."
                : "Students' reports show no seeds, pictures or replay commands. To show them, add --show-seeds to each run.";
        }

        if (request.Suite.Suite.Lab.ReportsHidden && request.Scenarios.Any(scenario => scenario.IsHidden))
            yield return "Students' reports show the names and failures of the hidden scenarios, because of \"releaseHidden\" in lab.json.";
    }

    private IEnumerable<string> AboutLateness()
    {
        if (Rules.Deadline is null)
        {
            yield return "There is no --deadline, so late work loses no points.";
            yield break;
        }

        // Moodle's worksheet has the extensions that were granted there.
        bool mayLosePoints = MayGetPenalty.Any();
        bool readsExtensions =
            Roster.Sources.Any(source => source.Columns.Has(RosterField.ExtraDays) || source.Columns.Sheet is MoodleSheet);
        if (mayLosePoints && !readsExtensions)
            yield return "Labs can't see extensions that were granted by mail or inside a platform. Write them in a column 'extension' of the roster.";
        if (mayLosePoints || WithLateVersion(lateness => lateness.At is { } at && lateness.IsAfterClassDeadline(at)).Any())
            yield return "Labs applies the late policy, so turn off that of your platform.";
    }
}
