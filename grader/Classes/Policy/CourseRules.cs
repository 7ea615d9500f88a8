using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>The course's rules, which turn the results of a student's work into a score.</summary>
/// <remarks>
/// <para>A student may have handed in several <i>versions</i>: uploads, folders or commits. <see cref="Choose"/> finds the version that
/// counts, and <see cref="CountedWork"/> describes how. <see cref="Apply"/> adds the authors, and <see cref="Grade"/> applies the late
/// penalty and the instructor's adjustments. Late days that all labs share are spent later, by <c>labs course</c>. Finally,
/// <see cref="BetterWork"/> names all graded work that would get more points. <c>TermTruthTests</c> compares the scores with a plain
/// calculation, on generated terms.</para>
/// <para>A change must preserve this: if information is missing, the instructor is told. <see cref="Grade.Of"/> is the only code that turns
/// facts into a score, and it keeps each <see cref="Fact"/> with its source. So the printed calculation and the instructor's list "Check
/// before you upload" can't disagree with the score.</para>
/// <para>To add a reason to that list, add it to <see cref="Reasons"/> and to <see cref="Reasons.All"/>; a student is listed under the
/// first reason that matches. Create its fact in this class, in <see cref="Lateness"/> if it is about a time, or in
/// <see cref="VersionText"/> if it is about other versions. Then add a case to <c>CourseRulesTests</c>, a disturbance to the generator of
/// <c>TruthTests</c>, and the reason to <c>grader/reference/classes.md</c>.</para>
/// </remarks>
internal sealed class CourseRules
{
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

    /// <summary>The lab's maximum points, which stand in for a result that is not known.</summary>
    public required int MaxScore { get; init; }

    /// <summary>The sources that the times of the roster and the decisions are for.</summary>
    public KnownTimes KnownTimes { get; init; } = KnownTimes.None;

    /// <summary>The versions that the instructor's answers are about.</summary>
    public SeenWork Seen { get; init; } = SeenWork.None;

    /// <summary>The work that earlier runs have seen; null without a results folder.</summary>
    public StoredWork? Stored { get; init; }

    /// <summary>The points of the scenarios.</summary>
    public Rubric Rubric { get; init; } = new([], AdjustmentFile.None);

    /// <summary>The rule for a student with several attempts.</summary>
    public AttemptPolicy Attempts { get; init; }

    private List<Recipient> WithoutSubmission =>
        field ??= [.. _recipients[null].Select(one => one with { Case = one.Case ?? MissingWork(one) })];

    /// <summary>Chooses the version of a submission that counts.</summary>
    /// <param name="submission">The submission.</param>
    /// <param name="resultOf">Returns a version's stored result, or null. It is called only if that can change a score.</param>
    /// <param name="last">The result that counted in the last run, which has the time that its sources had then; or null.</param>
    public CountedWork Choose(ClassSubmission submission, Func<SubmittedVersion, LabResult?> resultOf, LabResult? last = null)
    {
        ClassSubmission[] team = [.. Authorship.CopiesOf(submission).OrderBy(copy => copy.Name, StringComparer.Ordinal)];
        var results = new VersionResults(MaxScore, ResultOf);
        var graded = ReadStored([.. team.Select(copy => copy.Name)], [.. team.SelectMany(Authorship.Of)], results);
        var replaced = graded.FindAll(version => version.Former is { MayCount: true });
        var versions = new VersionFinder(submission, team, TimeOf, results, Seen).Find(replaced, Attempts);
        versions = versions with { Stored = graded, Answers = [.. versions.Answers, .. AnswersAgainstOthers(submission, results)] };
        return CountedWork.GradeAndChoose(submission.Name, versions, results, Attempts, _haveTimes);

        LabResult? ResultOf(SubmittedVersion version) =>
            (resultOf(version) ?? version.OnlyResult) is { } stored ? Rubric.Apply(stored) : null;

        Lateness TimeOf(SubmittedVersion version) => LatenessOf(submission, team, version, GradedAt(version));

        // A stored time may be that of another attempt with the same sources.
        DateTimeOffset? GradedAt(SubmittedVersion version) =>
            submission.Labels.Count < 2 && !version.IsOtherCommit && IsFor(last, version) ? last?.HandedInAt : null;
    }

    /// <summary>Applies the rules to a submission.</summary>
    /// <param name="submission">The submission.</param>
    /// <param name="stored">The result that counts; null before the grading, or if the grader failed.</param>
    /// <param name="resultOf">Returns the stored result of one of several versions, or null.</param>
    /// <param name="absence">Why there is no result; see <see cref="GradedSubmission.Absence"/>.</param>
    public GradedSubmission Apply(
        ClassSubmission submission, LabResult? stored, Func<SubmittedVersion, LabResult?>? resultOf = null, string? absence = null)
    {
        var work = Choose(submission, version => IsFor(stored, version) ? stored : resultOf?.Invoke(version), stored);
        var counted = work.Counted;
        var result = stored is null ? null : Rubric.Apply(stored);

        // Until there is a result, the questions are asked as if the work got all points.
        int expected = counted.IsUnchanged || counted.IsCloneWithoutLab ? 0 : MaxScore;
        int score = result?.Score ?? expected;
        bool getsNothing = score == 0 || counted.IsUnchanged;
        var question = NewerWork(submission) ?? work.Question ?? (getsNothing ? WorkElsewhere(submission) : null);
        var authorQuestion = Authorship.CaseOf(submission.Name);
        var recipients = _recipients[submission.Name].ToList();
        bool areAllScoresSet = recipients.Count > 0 && recipients.TrueForAll(recipient => recipient.IsSet);
        bool isClear = authorQuestion is null && question is null;
        var replaced = work.Versions.Stored.Where(one => one.Former is { MayCount: true } or { IsIgnored: true });
        var row = new GradedSubmission(submission, result)
        {
            Counted = counted,
            HandedIn = work.Versions.HandedIn,
            SetAside = [.. work.Versions.Answers.Where(answer => answer.Submission is null).SelectMany(answer => answer.Others.HandedIn)],
            Uploads = [.. UploadsOf(submission).Select(upload => upload.Times)],
            Replaced = [.. replaced.Select(one => one.Name)],
            Authors = Authorship.Of(submission),
            Lateness = work.Version.Lateness,
            IsWaiting = work.IsWaiting,
            Absence = result is null ? absence : null,
            Facts = isClear ? [.. FactsOf(submission, work, score)] : [],
            Hold = authorQuestion ?? (areAllScoresSet ? null : question),
        };

        string state = row.Absence ?? (question is null ? GradeState.NotGraded : GradeState.Unresolved);
        int? points = question is null ? result?.Score : null;
        int maxScore = result?.MaxScore ?? MaxScore;
        var grades = recipients.Select(one => WithBetterWork(Grade.Of(one, points, maxScore, work, FactsOf(row, one), state), work));
        return row with { Grades = [.. grades] };
    }

    /// <summary>Returns the place from which a version's failures can be replayed, even after the next download.</summary>
    public UserPath PathOf(ClassSubmission submission, SubmittedVersion version) => Stored?.CopyOf(submission, version) ?? version.Path;

    /// <summary>Lists the students for whom no submission counts. They get points only by an adjustment.</summary>
    /// <param name="maxScore">The maximum points of the others' results; null for those of the lab.</param>
    public IReadOnlyList<Grade> Others(int? maxScore = null) =>
        [.. WithoutSubmission.Select(one => WithBetterWork(WithoutWork(one, maxScore ?? MaxScore), work: null))];

    /// <summary>Lists all that the instructor must decide.</summary>
    public IReadOnlyList<OpenQuestion> Questions(IEnumerable<GradedSubmission> rows) =>
    [
        .. Authorship.Unresolved.Where(one => !IsSettled(one)),
        .. rows.Select(row => row.Hold).OfType<OpenQuestion>().Where(question => question.Kind != QuestionKind.Author)
            .DistinctBy(question => question.Problem),
        .. WithoutSubmission.Select(one => one.Case).OfType<OpenQuestion>().Except(Authorship.Unresolved),
    ];

    // A new download lacks the files that the instructor had added, and a submission that was removed on the platform.
    private OpenQuestion? MissingWork(Recipient recipient)
    {
        if (recipient is not { IsSet: false, Member: { } member }) return null;
        var stored = ReadStored([], [member], new VersionResults(MaxScore, _ => null));
        var gone = stored.Where(version => version.Former is { MayCount: true }).OrderBy(version => version.Open().Age).ToList();
        return gone.Count == 0 ? null : VersionText.Missing(member, gone);
    }

    // Every grade passes through here, whatever has decided it. A student without a submission has 0 in the total.
    private Grade WithBetterWork(Grade grade, CountedWork? work)
    {
        if (grade.State is not (GradeState.Graded or GradeState.NoSubmission)) return grade;
        RosterStudent[] alone = grade.Recipient.Member is { } member ? [member] : [];
        var stored = work?.Versions.Stored ?? ReadStored(grade.Recipient.Case?.Rows ?? [], alone, new VersionResults(MaxScore, _ => null));
        return grade.With(BetterWork.Find(grade.AfterPenalty, stored, work?.Versions, this));
    }

    private List<WorkVersion> ReadStored(IReadOnlyList<string> names, RosterStudent[] team, VersionResults results) =>
    [
        .. from version in Stored?.Read(names, team) ?? []
           let lateness = new Lateness(version.Label, version, authors: [], team, Deadline, KnownTimes)
           select new WorkVersion(lateness, () => version, results) { Former = version.Former },
    ];

    private Grade WithoutWork(Recipient recipient, int maxScore)
    {
        if (recipient.Case is not null || Authorship.MayHaveWork)
        {
            string text = recipient.Case is null ? "unresolved: a submission whose author is unknown may be theirs" : GradeState.Unresolved;
            return Grade.Of(recipient, points: null, maxScore, work: null, [new Fact(text, Reasons.Open)], GradeState.Unresolved);
        }

        // An adjustment adds to no points.
        int? points = recipient.Adjustments.Count > 0 ? 0 : null;
        var fact = new Fact(GradeState.NoSubmission, Reasons.NoPoints);
        return Grade.Of(recipient, points, maxScore, work: null, [fact], GradeState.NoSubmission);
    }

    private IEnumerable<Answer> AnswersAgainstOthers(ClassSubmission submission, VersionResults results)
    {
        RosterStudent[] team = [.. Authorship.Of(submission)];
        foreach (var (other, decision) in Authorship.OverruledBy(submission))
        {
            yield return new VersionFinder(other, [other], TimeOf, results, Seen).LeftOutBy(decision);

            Lateness TimeOf(SubmittedVersion version) =>
                new(other.Name, version, Authorship.TimedOnlyBy(other), team, Deadline, KnownTimes);
        }
    }

    // A class that is known only by its names has no hashes to compare.
    private static bool IsFor(LabResult? result, SubmittedVersion version) =>
        result is not null && (version is { Hash: "", Refusal: null } || version.IsSourceOf(result));

    // A team has one score. If several members hand in its sources, they count from the earliest time, and with all extensions.
    private Lateness LatenessOf(ClassSubmission submission, ClassSubmission[] copies, SubmittedVersion version, DateTimeOffset? gradedAt)
    {
        RosterStudent[] team = [.. copies.SelectMany(Authorship.Of)];
        if (copies.Length == 1 || version.IsOtherCommit)
            return new Lateness(submission.Name, version, TimedBy(submission, team), team, Deadline, KnownTimes) { GradedAt = gradedAt };

        var times = copies.OrderBy(copy => TimeOf(copy).At ?? AssumedTime(copy.First)).Select(TimeOf).ToList();
        var earliest = times[0];
        bool costsPoints = earliest.ScoreOf(MaxScore) < MaxScore;
        if (!costsPoints)
            return earliest;

        // A copy whose time is in question may be even earlier.
        return times.Find(time => time.At is null && time.Question(MaxScore, othersHaveTimes: false) is not null) ?? earliest;

        Lateness TimeOf(ClassSubmission copy) => new(copy.Name, copy.First, Authorship.Of(copy), team, Deadline, KnownTimes);

        static DateTimeOffset AssumedTime(SubmittedVersion version) =>
            version.IsLate == false ? DateTimeOffset.MinValue : DateTimeOffset.MaxValue;
    }

    // Leaves out the members whose times in the roster are about an overruled submission.
    private RosterStudent[] TimedBy(ClassSubmission submission, IEnumerable<RosterStudent> team)
    {
        var elsewhere = Authorship.OverruledBy(submission).SelectMany(one => Authorship.TimedOnlyBy(one.Other));
        return [.. team.ExceptBy(elsewhere.Select(member => member.Login), member => member.Login)];
    }

    private IEnumerable<(string Name, ListedTimes Times)> UploadsOf(ClassSubmission submission)
    {
        var zone = Deadline?.Zone ?? Zones.OfMachine;
        yield return (submission.Name, new ListedTimes(submission.First, TimedBy(submission, Authorship.Of(submission)), zone, KnownTimes));
        foreach (var (other, _) in Authorship.OverruledBy(submission))
            yield return (other.Name, new ListedTimes(other.First, Authorship.TimedOnlyBy(other), zone, KnownTimes));
    }

    // A team has one score, so any member's newer upload holds it back.
    private OpenQuestion? NewerWork(ClassSubmission submission) => Authorship.CopiesOf(submission).SelectMany(UploadsOf)
        .Select(upload => upload.Times.NewerUpload?.QuestionAbout(upload.Name)).FirstOrDefault(question => question is not null);

    private static IEnumerable<Fact> FactsOf(ClassSubmission submission, CountedWork work, int score)
    {
        var counted = work.Counted;
        if (score > 0 && work.Version.Lateness.Describe(score) is { } time) yield return time;
        foreach (var fact in work.Describe()) yield return fact;
        if (submission.Labels.Count > 1)
            yield return new($"{PlainText.Line(counted.Label)} counts, of {submission.Labels.Count} versions", Reasons.Version);
        if (counted.Ignored.Count > 0) yield return new($"not graded: {NameList.Of(counted.Ignored, ", ")}", Reasons.Version);
        if (counted.Git?.Value.LaterBranch is { } branch) yield return new($"the branch {branch} has later work", Reasons.Version);
    }

    private List<Fact> FactsOf(GradedSubmission row, Recipient recipient)
    {
        string name = row.Submission.Name;
        if (row.Hold is not null || row.Absence is not null) return [new(row.Absence ?? GradeState.Unresolved, Reasons.Open)];
        var facts = row.Facts.ToList();
        if (row is { Result.Score: 0 } or { Result: null, Counted: { IsUnchanged: true } or { IsCloneWithoutLab: true } })
            facts.Insert(0, new(Standing.StateOf(row).Name is { Length: > 0 } state ? state : "fails in every scenario", Reasons.NoPoints));
        if (row.IsIncomplete) facts.Insert(0, new(IncompleteGrade.Describe(row.Result!.HiddenPoints)));
        if (recipient.Member is not { } member) return facts;
        var kind = Authorship.ClaimsOf(row.Submission).First(claim => claim.Member.Login == member.Login).Kind;
        if (kind is ClaimKind.Shared or ClaimKind.Teammate || (kind == ClaimKind.Decided && row.Authors.Count > 1))
            facts.Add(new($"the points of {name}{SourceOfTeam(kind, member)}", Reasons.Team));
        else if (Authorship.CopiesOf(row.Submission).Skip(1).Any())
            facts.Add(new($"the team submitted the same sources several times, and the earliest time counts", Reasons.Team));
        facts.AddRange(Authorship.OthersOf(member, name).Select(other => new Fact($"{name} counts, and {other} doesn't", Reasons.Version)));
        facts.AddRange(member.Rows().Where(one => one.IsUnsent)
            .Select(one => new Fact($"it is only a draft in Moodle ({one.Place})", Reasons.Version)));
        return facts;
    }

    private static string SourceOfTeam(ClaimKind kind, RosterStudent member)
    {
        if (kind == ClaimKind.Decided)
            return $" ({Decisions.FileName})";

        return member.Group.Length > 0 ? $" (team: {member.Group})" : "";
    }

    // A case that holds back no submission is only about the scores of its students.
    private bool IsSettled(OpenQuestion open) =>
        open.Rows.All(name => Authorship.CaseOf(name) is null)
        && _recipients[null].All(recipient => !ReferenceEquals(recipient.Case, open) || recipient.IsSet);

    // No points is a final score only if the student's work can't be anywhere else.
    private OpenQuestion? WorkElsewhere(ClassSubmission submission)
    {
        if (Authorship.OtherWorkOf(submission) is not { } other) return null;
        string problem = $"{submission.Name} gets no points, but {other.Name} may be from the same student";
        return Authorship.CaseOf(other.Name) is { } open
            ? new(QuestionKind.Author, problem, open.Fix, [])
            : new(QuestionKind.Score, problem, Authorship.Choose, [submission.Name, other.Name]);
    }
}
