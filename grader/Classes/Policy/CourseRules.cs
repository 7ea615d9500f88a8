using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The course's rules, which turn the results of a student's work into a score.</summary>
/// <remarks>
/// <para>A student may have handed in several <i>versions</i>: uploads, folders or commits. A score takes four steps:</para>
/// <list type="number">
/// <item>Each version gets its time. An instructor's override comes first, then the roster, the download, a receipt and a commit's date
/// (<see cref="VersionTimes"/>). A team's copies count from the earliest time (<see cref="TeamTimes"/>).</item>
/// <item><see cref="GradeAndChoose"/> collects the versions (<see cref="VersionCollector"/>), and finds the one that counts
/// (<see cref="CountedWork"/>).</item>
/// <item><see cref="Apply"/> gives each author a <see cref="StudentGrade"/>, with the late penalty and the instructor's adjustments. Late
/// days that all labs share are spent later, by <c>labs course</c>.</item>
/// <item><see cref="BetterWork"/> names all graded work that would get more points.</item>
/// </list>
/// <para>A change must preserve this: if information is missing, the instructor is told, usually by an <see cref="OpenQuestion"/>, which
/// leaves the score empty. <see cref="StudentGrade.Of"/> calculates every score that is entered in a gradebook, and it keeps the facts
/// behind it (<see cref="ScoreFacts"/>), so the two can't disagree. <c>TermTruthTests</c> compares the scores with a plain calculation, on
/// randomly generated semesters.</para>
/// </remarks>
internal sealed class CourseRules
{
    private readonly bool _mostHaveTimes;
    private readonly ILookup<string, Recipient> _authorsBySubmission;
    private readonly List<Recipient> _withoutSubmission;

    /// <exception cref="InputException">An adjustment fits no student.</exception>
    public CourseRules(Authorship authorship, Deadline? deadline, AdjustmentFile? adjustments = null)
    {
        (Authorship, Deadline) = (authorship, deadline);
        _mostHaveTimes = authorship.Submissions.Count(HasTime) * 2 > authorship.Submissions.Count;
        var recipients = Recipient.All(authorship, adjustments ?? AdjustmentFile.None);
        _authorsBySubmission = recipients.Where(recipient => recipient.Submission is not null)
            .ToLookup(recipient => recipient.Submission!.Name);
        _withoutSubmission = [.. recipients.Where(recipient => recipient.Submission is null)];
    }

    /// <summary>The authors of each submission.</summary>
    public Authorship Authorship { get; }

    /// <summary>The deadline; null if there is none.</summary>
    public Deadline? Deadline { get; }

    /// <summary>The lab's maximum points, which stand in for a result that is not known.</summary>
    public required int MaxScore { get; init; }

    /// <summary>The sources that the roster's times and the overrides are for.</summary>
    public TimeBindings TimeBindings { get; init; } = TimeBindings.None;

    /// <summary>The versions that the instructor's answers are about.</summary>
    public SeenWork Seen { get; init; } = SeenWork.None;

    /// <summary>The work that earlier runs have recorded; null only in tests.</summary>
    public StoredWork? Stored { get; init; }

    /// <summary>The points of the scenarios.</summary>
    public Rubric Rubric { get; init; } = new([], AdjustmentFile.None);

    /// <summary>The value of <c>--attempts</c>; <see cref="AttemptPolicy.Ask"/> if it isn't given.</summary>
    public AttemptPolicy Attempts { get; init; }

    /// <summary>Whether anything says when any work was handed in, or that Canvas finds it late. A time that can't be read counts, too,
    /// because it raises a question.</summary>
    public bool HasAnyTime =>
        Authorship.Roster.Members.SelectMany(member => member.Rows()).Any(row => row.HandedInAt is not null || row.UnreadTimes.Count > 0)
        || Authorship.Submissions.SelectMany(submission => submission.Versions).Any(version =>
            version is { IsTimedByDownload: true } or { Git: not null } or { TimeOverride: not null } or { OverrideOfReplaced: not null }
                or { Uploads: [{ UnreadTime: not null }, ..] });

    private TeamTimes TeamTimes => new(Authorship, Deadline, TimeBindings, MaxScore);

    private VersionCollector Versions => new(Authorship, TeamTimes, Stored, Seen, MaxScore);

    // This can't be made in the constructor, because it needs properties that are set afterwards.
    private StudentsWithoutSubmission WithoutSubmission => field ??= new(_withoutSubmission, Authorship, Versions);

    /// <summary>Returns the rule by which a version of a submission is chosen.</summary>
    /// <remarks>For a clone, the default is the best version. Students go on committing after the deadline, for example to begin the next
    /// part, and that must not make their punctual work late.</remarks>
    public AttemptPolicy AttemptsOf(ClassSubmission submission) =>
        Attempts == AttemptPolicy.Ask && submission.First is { Git: not null, IsTimedByDownload: false } ? AttemptPolicy.Best : Attempts;

    /// <summary>Chooses the version of a submission that counts.</summary>
    /// <param name="grade">Returns a version's result, or null if it has none yet. In a batch, this compiles the version and runs its
    /// trials, which takes minutes. So it is called only if the result can change a score.</param>
    /// <param name="lastResult">The result that counted in the last run, which has the time that its sources had then; or null.</param>
    public CountedWork GradeAndChoose(ClassSubmission submission, Func<SubmittedVersion, LabResult?> grade, LabResult? lastResult = null)
    {
        var results = new VersionResults(MaxScore, version => WithRubric(grade(version) ?? version.StandInResult));
        var versions = Versions.Of(submission, results, lastResult, AttemptsOf(submission));
        return CountedWork.GradeAndChoose(submission.Name, versions, results, AttemptsOf(submission), _mostHaveTimes);
    }

    /// <summary>Gives the authors of a submission their grades, from the results that exist.</summary>
    /// <remarks>It repeats the choice of the version, but only looks up stored results, and so runs no trials.</remarks>
    /// <param name="countedResult">The result that counts; null before the grading, or if the grader failed.</param>
    /// <param name="storedResultOf">Returns the stored result of one of several versions, or null.</param>
    /// <param name="absence">Why there is no result; see <see cref="GradedSubmission.Absence"/>.</param>
    public GradedSubmission Apply(
        ClassSubmission submission,
        LabResult? countedResult,
        Func<SubmittedVersion, LabResult?>? storedResultOf = null,
        string? absence = null)
    {
        LabResult? LookUp(SubmittedVersion version) =>
            VersionCollector.IsFor(countedResult, version) ? countedResult : storedResultOf?.Invoke(version);

        var work = GradeAndChoose(submission, LookUp, lastResult: countedResult);
        var result = WithRubric(countedResult);
        int score = result?.Score ?? AssumedScoreOf(work.Counted.Open());

        var authorQuestion = Authorship.QuestionAbout(submission.Name);
        var scoreQuestion = QuestionAboutScore(submission, work, score);
        var authors = _authorsBySubmission[submission.Name].ToList();
        bool areAllScoresSet = authors.Count > 0 && authors.TrueForAll(author => author.IsSet);
        var row = RowOf(submission, work, result) with
        {
            Absence = result is null ? absence : null,
            Facts = authorQuestion is null && scoreQuestion is null ? [.. ScoreFacts.OfSubmission(submission, work, score)] : [],
            Question = authorQuestion ?? (areAllScoresSet ? null : scoreQuestion),
        };

        // While a question is open, an author gets a score only if the instructor has set it. The other authors wait for the answer.
        int? points = scoreQuestion is null ? result?.Score : null;
        int maxScore = result?.MaxScore ?? MaxScore;
        string stateWithoutScore = row.Absence ?? (scoreQuestion is null ? GradeState.NotGraded : GradeState.Unresolved);
        return row with
        {
            Grades = [.. authors.Select(GradeOf)],
            TeamGrade = authors.Count > 1 ? GradeOf(AsOneRecipient(authors, row)) : null,
        };

        StudentGrade GradeOf(Recipient author) => WithBetterWork(
            StudentGrade.Of(author, points, maxScore, work, ScoreFacts.OfRecipient(row, author, Authorship), stateWithoutScore), work);
    }

    /// <summary>Returns the place from which a version's failures can be replayed, even after the next download.</summary>
    public UserPath PathOf(ClassSubmission submission, SubmittedVersion version) => Stored?.CopyOf(submission, version) ?? version.Path;

    /// <summary>Lists the grades of the students for whom no submission counts. They get points only by an adjustment.</summary>
    /// <param name="maxScore">The maximum points of the other students' results; null for those of the lab.</param>
    public IReadOnlyList<StudentGrade> GradesWithoutSubmission(int? maxScore = null) =>
        [.. WithoutSubmission.Grades(maxScore ?? MaxScore).Select(grade => WithBetterWork(grade, work: null))];

    /// <summary>Lists all that the instructor must decide: first the authors, then the scores, and then work that has vanished.</summary>
    public IReadOnlyList<OpenQuestion> Questions(IEnumerable<GradedSubmission> rows) =>
    [
        .. Authorship.Questions.Where(question => !WithoutSubmission.IsSettledBySetScores(question)),
        .. rows.Select(row => row.Question).OfType<OpenQuestion>().Where(question => question.Kind != QuestionKind.Author)
            .DistinctBy(question => question.Problem),
        .. WithoutSubmission.Questions.Except(Authorship.Questions),
    ];

    private static Recipient AsOneRecipient(List<Recipient> team, GradedSubmission row) =>
        new(new Person(row.Names, []), Member: null, row.Submission)
        {
            Adjustments = [.. team[0].Adjustments.Where(adjustment => team.TrueForAll(member => member.Adjustments.Contains(adjustment)))],
        };

    private bool HasTime(ClassSubmission submission) =>
        submission.First is { At: not null } or { Git: not null }
        || Authorship.StudentsOf(submission).Any(author => author.ListedTime() is not null);

    private LabResult? WithRubric(LabResult? stored) => stored is null ? null : Rubric.Apply(stored);

    // Until there is a result, the questions are asked as if any work got all points.
    private int AssumedScoreOf(SubmittedVersion version) => version.IsUnchanged || version.IsCloneWithoutLab ? 0 : MaxScore;

    private GradedSubmission RowOf(ClassSubmission submission, CountedWork work, LabResult? result)
    {
        var ownAnswers = work.Versions.Answers.Where(answer => answer.Submission is null);
        var replaced = work.Versions.Recorded.Where(version => version.Recorded is { MayCount: true } or { IsIgnored: true });
        return new GradedSubmission(submission, result)
        {
            Counted = work.Counted.Open(),
            Lateness = work.Counted.Lateness,
            IsWaiting = work.IsWaiting,
            HandedIn = work.Versions.HandedIn,
            SetAside = [.. ownAnswers.SelectMany(answer => answer.LeftOut.HandedIn)],
            Replaced = [.. replaced.Select(version => version.Name)],
            Uploads = [.. TeamTimes.LatestUploadsOf(submission).Select(upload => upload.Times)],
            Authors = Authorship.StudentsOf(submission),
        };
    }

    private OpenQuestion? QuestionAboutScore(ClassSubmission submission, CountedWork work, int score)
    {
        var aboutExcuses = _authorsBySubmission[submission.Name].Select(author => author.QuestionAboutExcuse).OfType<OpenQuestion>();
        if ((TeamTimes.QuestionAboutNewerUpload(submission) ?? work.Question ?? aboutExcuses.FirstOrDefault()) is { } question)
            return question;

        // No points is a final score only if the student's work can't be anywhere else.
        bool getsNothing = score == 0 || work.Counted.Open().IsUnchanged;
        if (!getsNothing || Authorship.OtherWorkOf(submission) is not { } other)
            return null;

        string problem = $"{submission.Name} gets no points, but {other.Name} may be from the same student";
        return Authorship.QuestionAbout(other.Name) is { } aboutOther
            ? new(QuestionKind.Author, problem, aboutOther.Fix, [])
            : new(QuestionKind.Score, problem, AuthorQuestions.HowToChoose, [submission.Name, other.Name]);
    }

    // Every grade passes through here, whatever has decided it. A student without a submission has 0 in the total.
    private StudentGrade WithBetterWork(StudentGrade grade, CountedWork? work)
    {
        if (grade.State is not (GradeState.Graded or GradeState.NoSubmission))
            return grade;

        RosterStudent[] alone = grade.Recipient.Member is { } student ? [student] : [];
        var recorded = work?.Versions.Recorded ?? Versions.RecordedWithoutGrading(grade.Recipient.Question?.Rows ?? [], alone);
        return grade.With(BetterWork.Find(grade.AfterPenalty, recorded, work?.Versions, this));
    }
}
