namespace Labs.Grader.Classes;

/// <summary>Decides for which students of the roster each submission counts.</summary>
/// <remarks>
/// <para>A <see cref="Claim"/> ties a submission to a student. <see cref="AuthorSearch"/> makes the <i>direct</i> claims, of the
/// students whom a submission names, and <see cref="Teams"/> adds those of their teammates. <see cref="ClaimContest"/> then weighs each
/// student's claims. The student gets points if one claim is left, and that claim is certain. If several claims are left, or only an
/// uncertain one, the instructor is asked.</para>
/// <para>A submission that counts for nobody is <i>held back</i> if step 4 of the constructor asks about it. It is <i>unmatched</i> if it
/// also may have work, and has no certain direct claim. An unmatched submission without any direct claim is a <i>stranger's</i>. For
/// example, the folder 'Ana María Rivera' is unmatched if it is only guessed to be Ana Rivera's, and 'final-version' is a stranger's. An
/// enrolled student without any claim is <i>absent</i>.</para>
/// </remarks>
internal sealed class Authorship
{
    // A key "by submission" is the submission's name.
    private readonly ILookup<string, Claim> _directClaimsBySubmission;
    private readonly ILookup<string, Claim> _claimsByLogin;
    private readonly ILookup<string, Claim> _winnersBySubmission;
    private readonly ILookup<string, OverruledSubmission> _overruledByChosenSubmission;
    private readonly ILookup<string, string> _otherSubmissionsByLogin;
    private readonly List<OpenQuestion> _questions = [];
    private readonly Dictionary<string, OpenQuestion> _questionsByHeldBackSubmission = [];

    // The reason why a submission is not graded, by the submission's name.
    private readonly Dictionary<string, string> _replaced = [];

    // The first submission that is a stranger's, and so may be anybody's; null if there is none.
    private readonly ClassSubmission? _workOfStranger;

    /// <summary>Matches the submissions of a class with its roster.</summary>
    /// <param name="decisions">The instructor's decisions; null for none.</param>
    /// <param name="hasTeams">Whether the groups are teams; null to decide by the roster and the submissions.</param>
    /// <exception cref="InputException">A decision names a student who is not on the roster.</exception>
    public Authorship(Roster roster, IReadOnlyList<ClassSubmission> submissions, Decisions? decisions = null, bool? hasTeams = null)
    {
        Roster = roster;
        decisions ??= Decisions.None;

        // 1. Collect the claims.
        var search = new AuthorSearch(roster, submissions, decisions);
        _directClaimsBySubmission = submissions.SelectMany(search.ClaimsOf).ToLookup(claim => claim.Submission.Name);
        var teams = new Teams(roster, _directClaimsBySubmission, hasTeams);
        var claims = teams.ClaimsWithTeammates();

        // 2. Drop the submissions that must not compete. Step 4 adds more to _replaced, but their claims stay in _claimsByLogin.
        var overruled = ReplaceOverruledAndTestStudents(submissions, new Overruling(_directClaimsBySubmission, claims, decisions));
        _overruledByChosenSubmission = overruled.ToLookup(loser => loser.Chosen.Name);
        _claimsByLogin = claims.Where(claim => !_replaced.ContainsKey(claim.Submission.Name)).ToLookup(claim => claim.Member.Login);

        // 3. Pick each student's submission.
        var contests = HoldContests();
        _winnersBySubmission = contests.Select(contest => contest.Winner).OfType<Claim>().ToLookup(claim => claim.Submission.Name);

        // 4. Ask about the submissions whose students are unclear.
        foreach (var question in AuthorQuestions.AboutContests(contests, teams)) AskAboutSubmissions(question);
        foreach (var unused in UnusedAmong(submissions, contests)) ReplaceOrAskAbout(unused);
        Submissions = [.. submissions.Where(submission => !_replaced.ContainsKey(submission.Name))];
        _otherSubmissionsByLogin = ListOtherSubmissions();

        // Work is unmatched only if one of these questions holds it back, so this must follow them.
        var unmatched = submissions.Where(IsUnmatchedWork).ToList();
        HasUnmatchedWork = unmatched.Count > 0;
        _workOfStranger = unmatched.Find(submission => !_directClaimsBySubmission.Contains(submission.Name));

        // 5. Ask about students without any claim if they may be in an unlisted team, or if the roster has a time for them. Skip this while
        // there is unmatched work, which may be theirs.
        var absent = contests.Where(contest => contest is { Finalists: [], Member.IsEnrolled: true })
            .Select(contest => contest.Member).ToList();
        if (!HasUnmatchedWork) AskAboutAbsent(absent, teams);
        StudentsWithoutWork = ListStudentsWithoutWork(absent);

        Notes = [.. NotesOnSharedSubmissions(), .. NotesOnLayout(), .. teams.Notes()];
    }

    public Roster Roster { get; }

    /// <summary>The submissions to grade.</summary>
    public IReadOnlyList<ClassSubmission> Submissions { get; }

    /// <summary>The names of the submissions that are not graded, as a rule because another one counts, each with the reason.</summary>
    public IReadOnlyDictionary<string, string> Replaced => _replaced;

    /// <summary>The students for whom no submission counts, each with the question that they wait for, if any.</summary>
    public IReadOnlyList<(RosterStudent Member, OpenQuestion? Question)> StudentsWithoutWork { get; }

    /// <summary>Whether a submission's author is unknown, so that it may be that of any student without one.</summary>
    public bool HasUnmatchedWork { get; }

    /// <summary>The open questions about authors.</summary>
    public IReadOnlyList<OpenQuestion> Questions => _questions;

    /// <summary>Other things that the instructor should check before the class is graded, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; }

    /// <summary>Returns the question that keeps a submission's points from counting; null if there is none.</summary>
    public OpenQuestion? QuestionAbout(string submission) => _questionsByHeldBackSubmission.GetValueOrDefault(submission);

    /// <summary>Returns the reasons why a submission counts for its students, in the order of the roster.</summary>
    public IEnumerable<Claim> WinningClaimsOf(ClassSubmission submission) => _winnersBySubmission[submission.Name];

    /// <summary>Returns the students who get the submission's points, in the order of the roster.</summary>
    public IReadOnlyList<RosterStudent> StudentsOf(ClassSubmission submission) =>
        [.. WinningClaimsOf(submission).Select(claim => claim.Member)];

    /// <summary>Returns the names of the submissions that name a student, and that are replaced or have several authors. The list may
    /// include the submission that counts for the student. <see cref="ScoreFacts"/> and <see cref="StoredWork"/> look at these.</summary>
    public IEnumerable<string> OtherSubmissionsOf(RosterStudent member) => _otherSubmissionsByLogin[member.Login].Distinct();

    /// <summary>Returns another submission that may have the work of a submission's students; null if there is none.
    /// <see cref="CourseRules"/> looks for it if a submission gets nothing.</summary>
    public ClassSubmission? OtherWorkOf(ClassSubmission submission)
    {
        return ClaimsOfUndecidedStudents(submission).SelectMany(PossibleWorkOfStudent)
            .FirstOrDefault(other => other is { MayHaveWork: true } && other.Name != submission.Name);

        // A stranger's work may be that of any student whom no decision names.
        IEnumerable<ClassSubmission?> PossibleWorkOfStudent(IEnumerable<Claim> claims) => claims
            .Where(claim => claim.Kind is ClaimKind.Shared or ClaimKind.Guess).Select(claim => claim.Submission).Append(_workOfStranger);
    }

    /// <summary>Returns a submission, and those in which other members of its team have handed in the same sources. <see cref="TeamTimes"/>
    /// compares their times.</summary>
    public IEnumerable<ClassSubmission> CopiesOf(ClassSubmission submission)
    {
        var copies =
            from claims in ClaimsOfUndecidedStudents(submission)
            where claims.Any(claim => claim.HasOneScore)
            from claim in claims
            where claim.IsCertain && Teams.WorkKeyOf(claim.Submission) == Teams.WorkKeyOf(submission)
            select claim.Submission;
        return copies.Prepend(submission).DistinctBy(copy => copy.Name);
    }

    /// <summary>Returns the submissions that are not graded because a decision chooses this one.</summary>
    public IEnumerable<OverruledSubmission> OverruledBy(ClassSubmission chosen) => _overruledByChosenSubmission[chosen.Name];

    // For each student who gets a submission's points without a decision, all claims of that student.
    private IEnumerable<IEnumerable<Claim>> ClaimsOfUndecidedStudents(ClassSubmission submission) =>
        WinningClaimsOf(submission).Where(winner => winner.Kind != ClaimKind.Decided).Select(winner => _claimsByLogin[winner.Member.Login]);

    private List<OverruledSubmission> ReplaceOverruledAndTestStudents(IEnumerable<ClassSubmission> submissions, Overruling overruling)
    {
        List<OverruledSubmission> overruled = [];
        foreach (var submission in submissions)
        {
            if (IsOfTestStudent(submission))
            {
                _replaced[submission.Name] = "it is from Canvas's test student";
            }
            else if (overruling.Find(submission) is { } loser)
            {
                _replaced[submission.Name] = $"{Decisions.FileName} says that {loser.Chosen.Name} counts";
                overruled.Add(loser);
            }
        }

        return overruled;
    }

    // Canvas has a test student, with whose account instructors try out a course.
    private bool IsOfTestStudent(ClassSubmission submission) => _directClaimsBySubmission.Contains(submission.Name)
        && _directClaimsBySubmission[submission.Name].All(claim => claim is { Member.IsTest: true, Kind: ClaimKind.SoleAuthor });

    // Without a roster, the only known students are those whom decisions name.
    private List<ClaimContest> HoldContests()
    {
        var members = Roster.Members.Count > 0 ? Roster.Members : _claimsByLogin.Select(claims => claims.First().Member);
        return [.. members.Select(member => new ClaimContest(member, [.. _claimsByLogin[member.Login]]))];
    }

    // The submissions that count for nobody, and that no student waits for.
    private List<ClassSubmission> UnusedAmong(IEnumerable<ClassSubmission> submissions, List<ClaimContest> contests)
    {
        var finalists = contests.SelectMany(contest => contest.Finalists).Select(claim => claim.Submission.Name);
        return [.. submissions.ExceptBy(finalists.Concat(_replaced.Keys), submission => submission.Name)];
    }

    // Without a roster, it is normal that a submission fits no student. It then counts under its own name.
    private void ReplaceOrAskAbout(ClassSubmission unused)
    {
        if (!unused.MayHaveWork && HasKnownAuthor(unused))
            _replaced[unused.Name] = "it contains no work, and the student or the team has another submission";
        else if (Roster.Members.Count > 0 || unused.Doubt is not null)
            AskAboutSubmissions(AuthorQuestions.AboutUnused(unused, [.. _directClaimsBySubmission[unused.Name]]));
    }

    private void AskAboutAbsent(List<RosterStudent> absent, Teams teams)
    {
        var question = teams.QuestionAboutUnlistedTeams(absent) ?? AuthorQuestions.AboutMissingFiles(absent);
        if (question is not null) _questions.Add(question);
    }

    // The question holds back only those of its submissions that count for nobody yet.
    private void AskAboutSubmissions(OpenQuestion question)
    {
        _questions.Add(question);
        foreach (string submission in question.Rows.Where(name => !_winnersBySubmission.Contains(name)))
            _questionsByHeldBackSubmission.TryAdd(submission, question);
    }

    private bool HasKnownAuthor(ClassSubmission submission) => _directClaimsBySubmission[submission.Name].Any(claim => claim.IsCertain);

    private bool IsUnmatchedWork(ClassSubmission submission) =>
        _questionsByHeldBackSubmission.ContainsKey(submission.Name) && submission.MayHaveWork && !HasKnownAuthor(submission);

    private ILookup<string, string> ListOtherSubmissions() => _directClaimsBySubmission.SelectMany(claims => claims)
        .Where(claim => claim.Kind == ClaimKind.Shared || _replaced.ContainsKey(claim.Submission.Name))
        .ToLookup(claim => claim.Member.Login, claim => claim.Submission.Name);

    // Each student is listed once, with the first question about that student if there is one.
    private List<(RosterStudent Member, OpenQuestion? Question)> ListStudentsWithoutWork(List<RosterStudent> absent)
    {
        List<(RosterStudent Member, OpenQuestion? Question)> students = [];
        foreach (var question in _questions)
            students.AddRange((question.Members ?? []).Select(member => (member, (OpenQuestion?)question)));
        students.AddRange(absent.Select(member => (member, (OpenQuestion?)null)));
        return [.. students.DistinctBy(student => student.Member.Login)];
    }

    private IEnumerable<string> NotesOnSharedSubmissions()
    {
        var shared = Submissions.Where(submission => submission.Authors.Count > 1 && submission.Doubt is null);
        if (Roster.Members.Count == 0)
        {
            return NameList.Note(
                "Only the first author of these submissions has a row in the gradebook; --roster FILE adds the others",
                shared.Select(submission => submission.Name));
        }

        var unknownAuthors =
            from submission in shared
            where WinningClaimsOf(submission).Any(claim => claim.Kind != ClaimKind.Decided)
            from author in submission.Authors.Except(_directClaimsBySubmission[submission.Name].Select(claim => claim.Author))
            select $"{author!.Label} ({submission.Name})";
        return NameList.Note("These authors of shared submissions are not on the roster, and get no points", unknownAuthors);
    }

    private IEnumerable<string> NotesOnLayout()
    {
        bool areMostUnclear = _questionsByHeldBackSubmission.Count * 2 > Submissions.Count;
        if (areMostUnclear && _workOfStranger is not null && Roster.Members is [var example, ..])
        {
            yield return "Most submissions match no student, so the download may have a layout that Labs doesn't know. If so, put each student's "
                + $"files into a folder that is named after the login, as in class/{example.Login}, and grade the folder class.";
        }
    }
}
