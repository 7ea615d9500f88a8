using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Turns test results into students' final scores, by applying the course's rules: which work counts, the late penalty, and the
/// instructor's adjustments.</summary>
/// <remarks>
/// <para>The inputs are the class list (the <i>roster</i>), and the students' files, as the instructor has downloaded them from a learning
/// platform or cloned them. Each submission has one or more authors, who are students on the roster. It may have several <i>versions</i>:
/// uploads, folders or Git commits.</para>
/// <para>A score takes two steps. For example, Ana has one commit from before the deadline, and one that is a day late:</para>
/// <list type="number">
/// <item><see cref="GradeAndChoose"/> gives each version a submission time, has those graded that could change the score, and picks one.
/// Say that the late commit wins, with 30 points less a penalty of 3. The caller stores the results.</item>
/// <item><see cref="ComputeGrades"/> repeats that choice from the stored results, so a gradebook can be rewritten without running anything.
/// It gives each author the 27 points plus any adjustments, and points out any other graded version that would get more. Free late days
/// that all labs share are spent later, by <c>labs course</c>.</item>
/// </list>
/// <para>These rules must never guess silently. If information is missing, they usually raise a <i>question</i>, which holds back the score
/// until the instructor answers it, typically in <c>decisions.csv</c>. The first line that fits says what an author gets:</para>
/// <code>
/// a question about who the authors are    no grade from this submission
/// the author is excused                   Excused, no score
/// the instructor has set the score        Graded, with that score
/// no result, for a given reason           that reason, such as Failed, and no score
/// a question about the score              Unresolved, no score
/// no result yet                           NotGraded, no score
/// otherwise                               Graded, with the result's points after the penalty and the adjustments
/// </code>
/// <para>Every score must come from <see cref="StudentGrade.Calculate"/>, which stores the explanation with the score so that the two can't
/// disagree. After a change, run <c>TermTruthTests</c>, which compares the scores with an independent calculation on random
/// semesters.</para>
/// </remarks>
internal sealed class CourseRules
{
    // If most submissions have a time, a missing time is suspicious, and may raise a question instead of counting as on time.
    private readonly bool _mostHaveTimes;

    private readonly ILookup<string, GradeRecipient> _authorsBySubmission;
    private readonly List<GradeRecipient> _recipientsWithoutSubmission;

    /// <exception cref="InputException">An adjustment matches no student, is ambiguous, or contradicts another.</exception>
    public CourseRules(Authorship authorship, Deadline? deadline, AdjustmentFile? adjustments = null)
    {
        (Authorship, Deadline, Adjustments) = (authorship, deadline, adjustments ?? AdjustmentFile.None);
        _mostHaveTimes = authorship.Submissions.Count(HasRecordedTime) * 2 > authorship.Submissions.Count;
        var recipients = GradeRecipient.All(authorship, Adjustments);
        _authorsBySubmission = recipients.Where(recipient => recipient.Submission is not null)
            .ToLookup(recipient => recipient.Submission!.Name);
        _recipientsWithoutSubmission = [.. recipients.Where(recipient => recipient.Submission is null)];
    }

    /// <summary>The authors of each submission.</summary>
    public Authorship Authorship { get; }

    /// <summary>The deadline; null if there is none.</summary>
    public Deadline? Deadline { get; }

    /// <summary>The instructor's changes of scores, and remarks.</summary>
    public AdjustmentFile Adjustments { get; }

    /// <summary>The lab's maximum points, which are assumed for work that has no result yet.</summary>
    public required int MaxScore { get; init; }

    /// <summary>Records which version each time in the roster or <c>decisions.csv</c> first applied to. Without that record, a later upload
    /// would get the time of an earlier one, and seem to be on time.</summary>
    public TimeBindings TimeBindings { get; init; } = TimeBindings.None;

    /// <summary>Remembers which versions existed when the instructor chose one, so that newer work is noticed.</summary>
    public VersionRounds Seen { get; init; } = VersionRounds.None;

    /// <summary>The results and sources that earlier runs have stored, from which replaced uploads are restored; null only in
    /// tests.</summary>
    public WorkArchive? Stored { get; init; }

    /// <summary>The points of the scenarios.</summary>
    public Rubric Rubric { get; init; } = new(scenarios: [], AdjustmentFile.None);

    /// <summary>The value of <c>--attempts</c>; <see cref="AttemptPolicy.Ask"/> if it isn't given.</summary>
    public AttemptPolicy AttemptsOption { get; init; }

    /// <summary>Whether any input says when some work was handed in, or whether it was late. If not, no penalty can apply.</summary>
    /// <remarks>Any hint is enough. Even an unreadable time counts, because it raises a question instead of passing as on time.</remarks>
    public bool HasAnyTime =>
        Authorship.Roster.Members.SelectMany(member => member.Rows()).Any(row => row.HandedInAt is not null || row.UnreadTimes.Count > 0)
        || Authorship.Submissions.SelectMany(submission => submission.Versions).Any(HasHintOfTime);

    private TeamTimes TeamTimes => new(Authorship, Deadline, TimeBindings, MaxScore);

    private VersionCollector Collector => new(Authorship, TeamTimes, Stored, Seen, MaxScore);

    // This can't be made in the constructor, because it needs properties that are set afterwards.
    private StudentsWithoutSubmission WithoutSubmission =>
        field ??= new(_recipientsWithoutSubmission, Authorship, Collector, hasUnownedWork: AboutUnownedWork.Length > 0);

    // The questions about saved attempts that belong to no student. Like a submission whose author is unknown, they may be the work of
    // anybody who has no points.
    private OpenQuestion[] AboutUnownedWork => field ??= [.. Stored?.AskAboutUnownedWork(Seen) ?? []];

    /// <summary>Returns the rule by which a version of a submission is chosen.</summary>
    /// <remarks>Under the default, <c>Ask</c>, the latest version counts unless a doubt raises a question. But for a clone that is timed by
    /// its commits, the default is the version with the most points. Students go on committing after the deadline, for example to begin the
    /// next part of the lab, and that must not make their on-time work late.</remarks>
    public AttemptPolicy AttemptPolicyFor(ClassSubmission submission) =>
        AttemptsOption == AttemptPolicy.Ask && submission.DefaultVersion is { Git: not null, IsTimedByDownload: false }
            ? AttemptPolicy.Best
            : AttemptsOption;

    /// <summary>Chooses the version of a submission that counts, grading versions as needed.</summary>
    /// <param name="grade">Returns a version's result, or null if it has none yet. When a class is graded, this compiles the version and
    /// runs its trials, which takes minutes. So it is called only if the result can change a score.</param>
    /// <param name="lastResult">The result that counted in the last run, or null. It records the time that its sources had then.</param>
    public CountedWork GradeAndChoose(ClassSubmission submission, Func<SubmittedVersion, LabResult?> grade, LabResult? lastResult = null)
    {
        // A cache that grades on demand. StandInResult is the stored result of a version whose sources are lost; otherwise it is null.
        var results = new VersionResults(MaxScore, version => WithRubric(grade(version) ?? version.StandInResult));
        var versions = Collector.Collect(submission, results, lastResult, AttemptPolicyFor(submission));
        return CountedWork.GradeAndChoose(submission.Name, versions, results, AttemptPolicyFor(submission), _mostHaveTimes);
    }

    /// <summary>Computes the grades of a submission's authors from the results that already exist.</summary>
    /// <remarks>The points come from <paramref name="countedResult"/>, but the penalty from the version that is chosen here. Nothing checks
    /// that the two belong together, so the caller must pass null if new work has arrived that was not graded.</remarks>
    /// <param name="countedResult">The result of the version that counts; null before the grading, or if the grader failed.</param>
    /// <param name="storedResultOf">Returns the stored result of any other version, or null if it has none.</param>
    /// <param name="absence">Why <paramref name="countedResult"/> is null, as a constant such as <see cref="GradeState.Failed"/>; null
    /// before the grading.</param>
    public GradedSubmission ComputeGrades(
        ClassSubmission submission,
        LabResult? countedResult,
        Func<SubmittedVersion, LabResult?>? storedResultOf = null,
        string? absence = null)
    {
        LabResult? LookUp(SubmittedVersion version) =>
            VersionCollector.IsResultOf(countedResult, version) ? countedResult : storedResultOf?.Invoke(version);

        // 1. Repeat the choice of the version that counts.
        var work = GradeAndChoose(submission, LookUp, lastResult: countedResult);
        var result = WithRubric(countedResult);
        int scoreOrAssumed = result?.Score ?? AssumedScoreOf(work.Counted.LoadSources());

        // 2. Find the open questions. Only one is shown, preferably the one about the authors. While that is open, the list of authors is
        //    empty. A question about the score is moot if every author is excused or has a set score.
        var authorQuestion = Authorship.QuestionAbout(submission.Name);
        var scoreQuestion = QuestionAboutScore(submission, work, scoreOrAssumed);
        var authors = _authorsBySubmission[submission.Name].ToList();
        bool areAllScoresSet = authors.Count > 0 && authors.TrueForAll(author => author.IsSetOrExcused);
        bool isSettled = authorQuestion is null && scoreQuestion is null;
        var outcome = OutcomeOf(submission, work, result) with
        {
            NoResultReason = result is null ? absence : null,
            // The facts explain the score: which version counts, and when it was handed in.
            Facts = isSettled ? [.. ScoreFacts.OfSubmission(submission, work, scoreOrAssumed)] : [],
            Question = authorQuestion ?? (areAllScoresSet ? null : scoreQuestion),
        };

        // 3. Give each author a grade. A team also gets a common grade, for the report that its members share.
        return outcome with
        {
            Grades = [.. authors.Select(GradeFor)],
            TeamGrade = authors.Count > 1 ? GradeFor(AsOneRecipient(authors, outcome)) : null,
        };

        StudentGrade GradeFor(GradeRecipient author) => GradeOf(author, outcome, work, isScoreInDoubt: scoreQuestion is not null);
    }

    /// <summary>Returns a path from which a version's failures can be replayed. For an upload, this is the copy in the results folder,
    /// which survives the next download.</summary>
    public UserPath PathOf(ClassSubmission submission, SubmittedVersion version) => Stored?.CopyOf(submission, version) ?? version.Path;

    /// <summary>Lists the grades of the students for whom no submission counts. They get points only by an adjustment.</summary>
    /// <param name="maxScore">The maximum points of the other students' results; null for those of the lab.</param>
    public IReadOnlyList<StudentGrade> GradesWithoutSubmission(int? maxScore = null) =>
        [.. WithoutSubmission.Grades(maxScore ?? MaxScore).Select(grade => AddNoteOnBetterWork(grade, work: null))];

    /// <summary>Lists what the instructor must decide: first about authors, then about scores, and last about students without a
    /// submission, whose work may have vanished from the download.</summary>
    public IReadOnlyList<OpenQuestion> Questions(IEnumerable<GradedSubmission> rows) =>
    [
        // Some of these questions concern only students without a submission. Skip such a question if all of those students are excused or
        // have a set score, because its answer would change nothing.
        .. Authorship.Questions.Where(question => !WithoutSubmission.IsSettledBySetScores(question)),
        .. AboutUnownedWork,
        // The questions about authors are listed above. Several submissions can raise the same question, which is asked once.
        .. rows.Select(row => row.Question).OfType<OpenQuestion>().Where(question => question.Kind != QuestionKind.Author)
            .DistinctBy(question => question.Problem),
        .. WithoutSubmission.Questions.Except(Authorship.Questions),
    ];

    // Whether anything about this version says when it was handed in, or whether it was late.
    private static bool HasHintOfTime(SubmittedVersion version)
    {
        // The platform's download gives the upload's time, or marks it as late or on time.
        if (version.IsTimedByDownload) return true;
        // A clone has the dates of its commits.
        if (version.Git is not null) return true;
        // The download has a time that Labs can't read.
        if (version.Uploads is [{ UnreadTime: not null }, ..]) return true;
        // The instructor has entered a time, for this upload or for one that it has replaced.
        return TimeOverride.OfUpload(version) is not null || version.OverrideRows.OfReplaced is not null;
    }

    // Represents a whole team, for the report that its members share. A member's own adjustments are private, so only those that apply to
    // every member are kept.
    private static GradeRecipient AsOneRecipient(List<GradeRecipient> team, GradedSubmission outcome) =>
        new(new Person(outcome.Names, []), Member: null, outcome.Submission)
        {
            Adjustments = [.. team[0].Adjustments.Where(adjustment => team.TrueForAll(member => member.Adjustments.Contains(adjustment)))],
        };

    // Calculate applies an excuse or a set score first. Otherwise it deducts the penalty from the points and adds the adjustments.
    // If it gets no points, the grade has no score, and is in the given state.
    private StudentGrade GradeOf(GradeRecipient author, GradedSubmission outcome, CountedWork work, bool isScoreInDoubt)
    {
        int? points = isScoreInDoubt ? null : outcome.Result?.Score;
        string stateWithoutPoints = outcome.NoResultReason ?? (isScoreInDoubt ? GradeState.Unresolved : GradeState.NotGraded);
        var facts = ScoreFacts.OfRecipient(outcome, author, Authorship);
        var grade = StudentGrade.Calculate(author, points, outcome.Result?.MaxScore ?? MaxScore, work, facts, stateWithoutPoints);
        return AddNoteOnBetterWork(grade, work);
    }

    // Whether the download, Git or the roster supplies a time. This is stricter than HasAnyTime, because it is to show whether times are
    // normal in this class. Canvas's late marks, unreadable times and the instructor's corrections don't count.
    private bool HasRecordedTime(ClassSubmission submission) =>
        submission.DefaultVersion is { At: not null } or { Git: not null }
        || Authorship.StudentsOf(submission).Any(author => author.ListedTime() is not null);

    // Applies the scenarios' current points to a result.
    private LabResult? WithRubric(LabResult? stored) => stored is null ? null : Rubric.Rescore(stored);

    // Questions must be asked before there is a result, as in a dry run. Assume full points, unless the version is the unchanged starter
    // code, or a clone without this lab's sources.
    private int AssumedScoreOf(SubmittedVersion version) => version.IsUnchanged || version.IsCloneWithoutLab ? 0 : MaxScore;

    private GradedSubmission OutcomeOf(ClassSubmission submission, CountedWork work, LabResult? result)
    {
        // Collect the instructor's choices among this submission's own versions, and not those between two submissions. The versions that
        // they exclude become SetAside, so that the log of attempts still records them.
        var ownAnswers = work.Versions.Answers.Where(answer => answer.Submission is null);

        // Collect the uploads that only earlier downloads had, and that may count or are ignored. They become Replaced, so that a decision
        // that names one of them isn't reported as having no effect.
        var replaced = work.Versions.Recorded.Where(version => version.PastRecord is { MayCount: true } or { IsIgnored: true });
        return new GradedSubmission(submission, result)
        {
            CountedVersion = work.Counted.LoadSources(),
            Lateness = work.Counted.Lateness,
            AwaitsResult = work.AwaitsResult,
            IsChoiceOpen = work.IsChoiceOpen,
            HandedIn = work.Versions.HandedIn,
            VersionsWhoseTimeMatters = work.Versions.WhoseTimeMatters,
            SetAside = [.. ownAnswers.SelectMany(answer => answer.ExcludedVersions.HandedIn)],
            Replaced = [.. replaced.Select(version => version.Name)],
            RosterUploadTimes = [.. TeamTimes.LatestUploadsOf(submission).Select(upload => upload.Times)],
            Authors = Authorship.StudentsOf(submission),
        };
    }

    // Returns the first of these doubts, or null if the score is settled:
    // 1. A team member seems to have uploaded again since the download.
    // 2. It is unclear which version counts, or how late it is (work.Question).
    // 3. An author may be excused.
    // 4. The score is 0, and another submission may be the student's real work.
    private OpenQuestion? QuestionAboutScore(ClassSubmission submission, CountedWork work, int score)
    {
        var aboutExcuses = _authorsBySubmission[submission.Name].Select(author => author.QuestionAboutExcuse).OfType<OpenQuestion>();
        if ((TeamTimes.QuestionAboutNewerUpload(submission) ?? work.Question ?? aboutExcuses.FirstOrDefault()) is { } question)
            return question;

        // The unchanged starter code is no real work, even if it passes a few tests.
        bool getsNothing = score == 0 || work.Counted.LoadSources().IsUnchanged;
        if (!getsNothing)
            return null;

        // Without a roster, no answer could give a saved attempt to this student.
        var aboutSaved = Authorship.Roster.Members.Count > 0 ? AboutUnownedWork.FirstOrDefault() : null;
        var downloaded = Authorship.OtherWorkOf(submission);
        if ((downloaded?.Name ?? aboutSaved?.DecisionRowNames[0]) is not { } other)
            return null;

        string problem = $"{submission.Name} gets no points, but {other} may be from the same student";

        // If the instructor is already being asked who wrote the other submission, repeat that advice, and add no rows to decisions.csv.
        return (downloaded is null ? aboutSaved : Authorship.QuestionAbout(other)) is { } aboutOther
            ? new(QuestionKind.Author, problem, aboutOther.Fix, DecisionRowNames: [])
            : new(QuestionKind.Score, problem, AuthorQuestions.HowToChoose, DecisionRowNames: [submission.Name, other]);
    }

    // Notes in the grade's explanation any graded version that would get more points. The score doesn't change. A student without a
    // submission (work is null) is checked too, because an earlier download may have contained work.
    private StudentGrade AddNoteOnBetterWork(StudentGrade grade, CountedWork? work)
    {
        if (grade.State is not (GradeState.Graded or GradeState.NoSubmission))
            return grade;

        // Without a submission, search the records by the student's roster entry, and by the submissions that an open question names.
        RosterStudent[] onlyStudent = grade.Recipient.Member is { } student ? [student] : [];
        var recorded = work?.Versions.Recorded
            ?? Collector.RecordedWithoutGrading(grade.Recipient.Question?.DecisionRowNames ?? [], onlyStudent);
        (string, CountedWork)? submission = work is null ? null : (grade.Recipient.Submission!.Name, work);
        return grade.WithBetterWork(BetterWork.Find(grade.AfterPenalty, recorded, submission, this));
    }
}
