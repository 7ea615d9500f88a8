namespace Labs.Grader.Classes;

/// <summary>Says for which students of the roster each submission counts.</summary>
/// <remarks>This takes two steps. <see cref="ClassClaims"/> weighs the submissions that may be each student's. The student gets points if
/// exactly one is left, and it is certainly theirs. <see cref="UnclearAuthors"/> then asks the instructor about the rest.</remarks>
internal sealed class Authorship
{
    private readonly ClassClaims _claims;
    private readonly UnclearAuthors _unclear;
    private readonly ILookup<string, OverruledSubmission> _overruledByChosenSubmission;
    private readonly ILookup<string, string> _otherSubmissionsByLogin;

    /// <summary>Matches the submissions of a class with its roster.</summary>
    /// <param name="decisions">The instructor's decisions; null for none.</param>
    /// <param name="hasTeams">The value of <c>--teams</c>; null if it isn't given.</param>
    /// <exception cref="InputException">A decision names a student who is not on the roster.</exception>
    public Authorship(Roster roster, IReadOnlyList<ClassSubmission> submissions, Decisions? decisions = null, bool? hasTeams = null)
    {
        Roster = roster;
        _claims = new ClassClaims(roster, submissions, decisions ?? Decisions.None, hasTeams);
        _unclear = new UnclearAuthors(_claims, submissions, hasRoster: roster.Members.Count > 0);

        Replaced = _claims.Dropped.Concat(_unclear.Needless).ToDictionary();
        Submissions = [.. submissions.Where(submission => !Replaced.ContainsKey(submission.Name))];
        _overruledByChosenSubmission = _claims.Overruled.ToLookup(loser => loser.Chosen.Name);
        _otherSubmissionsByLogin = ListOtherSubmissions();
        Notes = [.. NotesOnSharedSubmissions(), .. NotesOnLayout()];
    }

    public Roster Roster { get; }

    /// <summary>The submissions to grade.</summary>
    public IReadOnlyList<ClassSubmission> Submissions { get; }

    /// <summary>The names of the submissions that are not graded, as a rule because another one counts, each with the reason.</summary>
    public IReadOnlyDictionary<string, string> Replaced { get; }

    /// <inheritdoc cref="UnclearAuthors.StudentsWithoutWork"/>
    public IReadOnlyList<(RosterStudent Member, OpenQuestion? Question)> StudentsWithoutWork => _unclear.StudentsWithoutWork;

    /// <inheritdoc cref="UnclearAuthors.HasUnmatchedWork"/>
    public bool HasUnmatchedWork => _unclear.HasUnmatchedWork;

    /// <summary>The open questions about authors.</summary>
    public IReadOnlyList<OpenQuestion> Questions => _unclear.Questions;

    /// <summary>Other things that the instructor should check before the class is graded, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; }

    /// <summary>Returns the question that keeps a submission's points from counting; null if there is none.</summary>
    public OpenQuestion? QuestionAbout(string submission) => _unclear.HeldBack.GetValueOrDefault(submission);

    /// <summary>Returns the reasons why a submission counts for its students, in the order of the roster.</summary>
    public IEnumerable<Claim> WinningClaimsOf(ClassSubmission submission) => _claims.WinnersBySubmission[submission.Name];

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

        // Work that names no student may be that of any student whom no decision names.
        IEnumerable<ClassSubmission?> PossibleWorkOfStudent(IEnumerable<Claim> claims) => claims
            .Where(claim => claim.Kind is ClaimKind.Shared or ClaimKind.Guess).Select(claim => claim.Submission)
            .Append(_unclear.WorkOfStranger);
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
        WinningClaimsOf(submission).Where(winner => winner.Kind != ClaimKind.Decided)
            .Select(winner => _claims.ByLogin[winner.Member.Login]);

    private ILookup<string, string> ListOtherSubmissions() => _claims.DirectBySubmission.SelectMany(claims => claims)
        .Where(claim => claim.Kind == ClaimKind.Shared || Replaced.ContainsKey(claim.Submission.Name))
        .ToLookup(claim => claim.Member.Login, claim => claim.Submission.Name);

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
            from author in submission.Authors.Except(_claims.DirectBySubmission[submission.Name].Select(claim => claim.Author))
            select $"{author!.Label} ({submission.Name})";
        return NameList.Note("These authors of shared submissions are not on the roster, and get no points", unknownAuthors);
    }

    private IEnumerable<string> NotesOnLayout()
    {
        bool areMostUnclear = _unclear.HeldBack.Count * 2 > Submissions.Count;
        if (areMostUnclear && _unclear.WorkOfStranger is not null && Roster.Members is [var example, ..])
        {
            yield return "Most submissions match no student, so the download may have a layout that Labs doesn't know. If so, put each student's "
                + $"files into a folder that is named after the login, as in class/{example.Login}, and grade the folder class.";
        }
    }
}
