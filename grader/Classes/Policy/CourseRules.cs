using Labs.Reporting;
using NodaTime;

namespace Labs.Grader.Classes;

/// <summary>The course's rules that turn a result into points: the authors, the version, the scenarios' points, the deadline, and
/// the instructor's adjustments, in this order.</summary>
internal sealed class CourseRules
{
    private const int LateDaysMax = 60;
    private const string Replace = $"replace its files in the download, or set its score in {AdjustmentFile.Name}";
    private const string CheckOut = $"check out the branch that counts, or set its score in {AdjustmentFile.Name}";

    private readonly bool _haveTimes;
    private readonly ILookup<string?, Recipient> _recipients;

    /// <summary>Makes the rules of a class.</summary>
    /// <exception cref="InputException">An adjustment fits no student.</exception>
    public CourseRules(Authorship authorship, Deadline? deadline, AdjustmentFile? adjustments = null)
    {
        (Authorship, Deadline) = (authorship, deadline);
        int timed = authorship.Submissions.Count(one =>
            one.First is { At: not null } or { Git: not null } || authorship.Of(one).Any(author => author.ListedTime() is not null));
        _haveTimes = timed * 2 > authorship.Submissions.Count;
        _recipients = Recipient.All(authorship, adjustments ?? AdjustmentFile.None).ToLookup(one => one.Submission?.Name);
    }

    /// <summary>The authors of each submission.</summary>
    public Authorship Authorship { get; }

    /// <summary>The deadline; null if there is none.</summary>
    public Deadline? Deadline { get; }

    /// <summary>The points of the scenarios.</summary>
    public Rubric Rubric { get; init; } = new();

    /// <summary>The rule for a student with several attempts.</summary>
    public AttemptPolicy Attempts { get; init; }

    /// <summary>The zone of all times that have none.</summary>
    public DateTimeZone Zone => Deadline?.Zone ?? Zones.OfMachine;

    /// <summary>Names the zone of all times that have none, and where it comes from.</summary>
    public string ZoneInWords => Deadline?.Due.Zone is { } zone
        ? $"{zone.Id}, from the deadline"
        : $"{Zone.Id}, from this machine; a zone in --deadline gives the same points on all machines";

    /// <summary>Chooses the version of a submission that counts.</summary>
    /// <param name="submission">The submission.</param>
    /// <param name="resultOf">Returns a version's stored result, or null. It is called only if that can change the choice.</param>
    public (Candidate Counted, OpenQuestion? Question) Choose(ClassSubmission submission, Func<Candidate, LabResult?> resultOf) =>
        new VersionChoice(
            Attempts,
            candidate => new Lateness(candidate, Authorship.Of(submission), Deadline),
            candidate => resultOf(candidate) is { } stored ? Rubric.Apply(stored) : null).Of(submission);

    /// <summary>Applies the rules to a submission.</summary>
    /// <param name="submission">The submission.</param>
    /// <param name="stored">The result that counts; null before the grading, or if the grader failed.</param>
    /// <param name="resultOf">Returns the stored result of one of several versions, or null.</param>
    public GradedSubmission Apply(ClassSubmission submission, LabResult? stored, Func<Candidate, LabResult?>? resultOf = null)
    {
        var (counted, question) = Choose(submission, one => resultOf?.Invoke(one) ?? (one.Hash == stored?.SubmissionHash ? stored : null));
        var result = stored is null ? null : Rubric.Apply(stored);
        var authors = Authorship.Of(submission);
        var lateness = new Lateness(counted, authors, Deadline, result?.HandedInAt);
        question ??= counted.Refusal is { } refusal
            ? new OpenQuestion(QuestionKind.Content, $"{submission.Name} can't be opened: {refusal}", Replace, [])
            : result is { Score: 0 } || counted.IsUnchanged ? WorkElsewhere(submission, counted)
            : lateness.Question(submission.Name, _haveTimes) ?? EarlierCommit(submission, counted, lateness);
        var recipients = _recipients[submission.Name].ToList();
        bool isSet = recipients.Count > 0 && recipients.TrueForAll(recipient => recipient.IsSet);
        return new GradedSubmission(submission, result)
        {
            Counted = counted,
            Authors = authors,
            HandedInAt = lateness.At,
            Time = lateness.Time,
            DaysLate = lateness.Days,
            Score = lateness.ScoreOf(result?.Score ?? 0),
            Grades = [.. recipients.Select(GradeOf)],
            Hold = Authorship.CaseOf(submission) is { } open ? OpenQuestion.Of(open) : isSet ? null : question,
        };

        Grade GradeOf(Recipient recipient)
        {
            if (result is null) return new Grade(recipient, null, 0, GradeState.Failed);
            decimal?[] scores =
            [
                .. Enumerable.Range(0, Math.Min(lateness.Days, LateDaysMax) + 1)
                    .Select(lateDays =>
                        Adjustment.Apply(question is null ? lateness.ScoreOf(result.Score, lateDays) : null, recipient.Adjustments)),
            ];
            return new Grade(recipient, scores[0], result.MaxScore, scores[0] is null ? GradeState.Unresolved : GradeState.Graded)
            {
                WithLateDays = [.. scores.Take(Array.IndexOf(scores, scores[^1]) + 1).Skip(1).OfType<decimal>()],
            };
        }
    }

    /// <summary>Lists the students for whom no submission counts. They get points only by an adjustment.</summary>
    /// <param name="maxScore">The lab's maximum points.</param>
    public IReadOnlyList<Grade> Others(int maxScore) =>
    [
        .. from one in _recipients[null]
           let isOpen = one.Case is not null || Authorship.MayHaveWork
           let score = Adjustment.Apply(!isOpen && one.Adjustments.Count > 0 ? 0 : null, one.Adjustments)
           select new Grade(
               one, score, maxScore, score is not null ? GradeState.Graded : isOpen ? GradeState.Unresolved : GradeState.NoSubmission),
    ];

    /// <summary>Lists all that the instructor must decide.</summary>
    public IReadOnlyList<OpenQuestion> Questions(IEnumerable<GradedSubmission> rows) =>
    [
        .. Authorship.Unresolved.Where(one => !IsSettled(one)).Select(OpenQuestion.Of),
        .. rows.Select(row => row.Hold).OfType<OpenQuestion>().Where(question => question.Kind != QuestionKind.Author),
    ];

    /// <summary>Names the students who may be the unknown author of a submission, in at most one sentence.</summary>
    public IEnumerable<string> PossibleAuthors(IEnumerable<GradedSubmission> rows) => NameList.Note(
        "These students have no points, but an unresolved submission may be theirs",
        rows.Where(row => row.Hold?.Kind == QuestionKind.Author).SelectMany(row => row.Authors)
            .Concat(Authorship.MayHaveWork ? Authorship.WithoutSubmission : []).Select(member => member.Label));

    /// <summary>Lists the submissions whose time is unknown, so that the deadline can't be applied; in at most one sentence.</summary>
    public IEnumerable<string> WithoutTime(IReadOnlyList<GradedSubmission> graded) =>
        NameList.Of(graded.Where(HasNoTime).Select(row => row.Names)) is { Length: > 0 } names
            ? [$"The deadline is not applied to submissions without a known time: {names}. "
                + "Write the times in a column 'submitted' of the roster, and run the command again with --resume."]
            : [];

    /// <summary>Whether a submission counts as on time only because nothing is known about its time.</summary>
    public bool HasNoTime(GradedSubmission row) =>
        Deadline is not null && row is { Result: null or { Score: > 0 }, HandedInAt: null, Counted: { IsLate: null, Refusal: null } }
        && row.Hold?.Kind != QuestionKind.Time;

    // A case that holds back no submission is only about the scores of its students.
    private bool IsSettled(UnresolvedCase open) =>
        open.Submissions.All(submission => Authorship.CaseOf(submission) is null)
        && _recipients[null].All(recipient => !ReferenceEquals(recipient.Case, open) || recipient.IsSet);

    // No points is a final score only if the student's work can't be anywhere else.
    private OpenQuestion? WorkElsewhere(ClassSubmission submission, Candidate counted)
    {
        string zero = $"{submission.Name} gets no points, but";
        if (counted.Git?.Value.LaterBranch is { } branch)
            return new(QuestionKind.Version, $"{zero} its branch {branch} has later work", CheckOut, []);
        if (Authorship.OtherWorkOf(submission) is not { } other) return null;
        string problem = $"{zero} {other.Name} may be from the same student";
        return Authorship.CaseOf(other) is { } open
            ? new(QuestionKind.Author, problem, open.Fix, [])
            : new(QuestionKind.Version, problem, Authorship.Choose, [submission.Name, other.Name]);
    }

    // A clone's commits are its attempts.
    private OpenQuestion? EarlierCommit(ClassSubmission submission, Candidate counted, Lateness lateness) =>
        Attempts != AttemptPolicy.Latest && lateness.Left == 0 && counted is { DecidedAt: null, Git: { } git }
        && git.Value.Earlier.FirstOrDefault(one => lateness.LeavesPoints(one.At)) is ({ } commit, var at)
            ? new(
                QuestionKind.Version,
                $"{submission.Name} is too late for any points, but its commit {commit} of {Moment.Write(at)} is not",
                "check out the commit that counts; or add --attempts latest",
                [])
            : null;
}
