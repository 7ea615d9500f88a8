namespace Labs.Grader.Classes;

/// <summary>Decides which students on the roster get the points of each submission in a class's download.</summary>
/// <remarks>
/// <para>Points must never go to the wrong student, so an unclear case becomes a question for the instructor. The instructor's answers, the
/// <see cref="Decisions"/>, are an input of the next run.</para>
/// <para>A <see cref="Claim"/> is a reason why a submission may count for a student, such as a matching login or a shared team. First,
/// <see cref="ClassClaims"/> weighs each student's claims. A claim <i>wins</i>, and gives the student points, if it is certain and no other
/// claim competes with it. Then <see cref="UnclearAuthors"/> raises questions about the remaining students and submissions.</para>
/// </remarks>
internal sealed class Authorship
{
    private readonly ClassClaims _claims;
    private readonly UnclearAuthors _unclear;
    private readonly ILookup<string, OverruledSubmission> _overruledByChosenSubmission;
    private readonly ILookup<string, string> _otherSubmissionsByLogin;

    /// <summary>Matches the submissions of a class with its roster.</summary>
    /// <param name="decisions">The instructor's decisions; null for none.</param>
    /// <param name="hasTeams">Whether the lab is done in teams, as given by <c>--teams</c>; null if that option is missing.</param>
    /// <exception cref="InputException">A decision names a student who is not on the roster.</exception>
    public Authorship(Roster roster, IReadOnlyList<ClassSubmission> submissions, Decisions? decisions = null, bool? hasTeams = null)
    {
        Roster = roster;
        _claims = new ClassClaims(roster, submissions, decisions ?? Decisions.None, hasTeams);
        _unclear = new UnclearAuthors(_claims, submissions, hasRoster: roster.Members.Count > 0);

        // Dropped submissions are the test student's, or have lost to the instructor's choice. Needless submissions contain no work, and
        // their authors have another submission.
        Replaced = _claims.Dropped.Concat(_unclear.Needless).ToDictionary();
        Submissions = [.. submissions.Where(submission => !Replaced.ContainsKey(submission.Name))];
        _overruledByChosenSubmission = _claims.Overruled.ToLookup(loser => loser.Chosen.Name);
        _otherSubmissionsByLogin = ListOtherSubmissions();
        Notes = [.. NotesOnSharedSubmissions(), .. NotesOnLayout()];
    }

    public Roster Roster { get; }

    /// <summary>The submissions to grade.</summary>
    public IReadOnlyList<ClassSubmission> Submissions { get; }

    /// <summary>Maps the name of each submission that is not graded to the reason, usually that another submission counts.</summary>
    public IReadOnlyDictionary<string, string> Replaced { get; }

    /// <summary>The students for whom no submission counts yet, each with the first question about the student, if any.</summary>
    public IReadOnlyList<(RosterStudent Member, OpenQuestion? Question)> StudentsWithoutWork => _unclear.StudentsWithoutWork;

    /// <summary>Whether some work has no certain author, and so may belong to any student who seems to have submitted nothing.</summary>
    public bool HasUnmatchedWork => _unclear.HasUnmatchedWork;

    /// <summary>The questions about authors that the instructor still has to answer.</summary>
    public IReadOnlyList<OpenQuestion> Questions => _unclear.Questions;

    /// <summary>Other things that the instructor should check before the class is graded, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; }

    /// <summary>Returns the question that keeps a submission's points from counting; null if there is none.</summary>
    public OpenQuestion? QuestionAbout(string submission) => _unclear.HeldBack.GetValueOrDefault(submission);

    /// <summary>Returns the winning claim of each student who gets the submission's points, in the order of the roster.</summary>
    public IEnumerable<Claim> WinningClaimsOf(ClassSubmission submission) => _claims.WinnersBySubmission[submission.Name];

    /// <summary>Returns the students who get the submission's points, in the order of the roster.</summary>
    public IReadOnlyList<RosterStudent> StudentsOf(ClassSubmission submission) =>
        [.. WinningClaimsOf(submission).Select(claim => claim.Member)];

    /// <summary>Returns the names of the submissions that may hold work of a student without counting for the student.</summary>
    /// <remarks>These are the submissions that name the student and either have several authors or are in <see cref="Replaced"/>. The
    /// submission that does count may be among them, so the caller must filter it out.</remarks>
    public IEnumerable<string> OtherSubmissionsOf(RosterStudent member) => _otherSubmissionsByLogin[member.Login].Distinct();

    /// <summary>Returns another submission that may hold the real work of this submission's students; null if there is none.</summary>
    /// <remarks>For example, Ana's own submission has earned no points, but she is also a co-author of Bo's. Her score of zero must not
    /// become final while such a submission exists.</remarks>
    public ClassSubmission? OtherWorkOf(ClassSubmission submission)
    {
        return AllClaimsOfEachWinner(submission).SelectMany(PossibleWorkOfStudent)
            .FirstOrDefault(other => other is { MayHaveWork: true } && other.Name != submission.Name);

        // A student's work may be in a shared submission, in a submission that is only guessed to be the student's, or in a submission that
        // matches nobody on the roster (WorkOfStranger).
        IEnumerable<ClassSubmission?> PossibleWorkOfStudent(IEnumerable<Claim> claims) => claims
            .Where(claim => claim.Kind is ClaimKind.Shared or ClaimKind.Guess).Select(claim => claim.Submission)
            .Append(_unclear.WorkOfStranger);
    }

    /// <summary>Returns the submission itself, followed by its teammates' submissions that have identical sources.</summary>
    /// <remarks>A team gets one score, so the earliest time among these copies counts for all members.</remarks>
    public IEnumerable<ClassSubmission> CopiesOf(ClassSubmission submission)
    {
        // HasOneScore marks a student whose team shares one score. Two work keys are equal only if the sources are known to be identical.
        var copies =
            from claims in AllClaimsOfEachWinner(submission)
            where claims.Any(claim => claim.HasOneScore)
            from claim in claims
            where claim.IsCertain && Teams.WorkKeyOf(claim.Submission) == Teams.WorkKeyOf(submission)
            select claim.Submission;
        return copies.Prepend(submission).DistinctBy(copy => copy.Name);
    }

    /// <summary>Returns the submissions that are not graded because the instructor has chosen the given submission instead.</summary>
    public IEnumerable<OverruledSubmission> OverruledBy(ClassSubmission chosen) => _overruledByChosenSubmission[chosen.Name];

    // Returns one list for each student who gets the submission's points, with that student's claims on all submissions. Students whom the
    // instructor has assigned to the submission (ClaimKind.Decided) are skipped, because their other claims no longer matter.
    private IEnumerable<IEnumerable<Claim>> AllClaimsOfEachWinner(ClassSubmission submission) =>
        WinningClaimsOf(submission).Where(winner => winner.Kind != ClaimKind.Decided)
            .Select(winner => _claims.ByLogin[winner.Member.Login]);

    // A direct claim is that of a student whom the submission itself names, as opposed to a teammate.
    private ILookup<string, string> ListOtherSubmissions() => _claims.DirectBySubmission.SelectMany(claims => claims)
        .Where(claim => claim.Kind == ClaimKind.Shared || Replaced.ContainsKey(claim.Submission.Name))
        .ToLookup(claim => claim.Member.Login, claim => claim.Submission.Name);

    // Warns about co-authors who get no points, because there is no roster or because they are not on it.
    private IEnumerable<string> NotesOnSharedSubmissions()
    {
        // A submission with a Doubt, such as an ambiguous file name, already raises a question.
        var shared = Submissions.Where(submission => submission.Authors.Count > 1 && submission.Doubt is null);
        if (Roster.Members.Count == 0)
        {
            return NameList.SentenceIfAny(
                "Only the first author of these submissions has a row in the gradebook; --roster FILE adds the others",
                shared.Select(submission => submission.Name));
        }

        // An author is unknown if no claim was made from that author's name. If the instructor has assigned all the submission's students,
        // there is nothing to warn about.
        var unknownAuthors =
            from submission in shared
            where WinningClaimsOf(submission).Any(claim => claim.Kind != ClaimKind.Decided)
            from author in submission.Authors.Except(_claims.DirectBySubmission[submission.Name].Select(claim => claim.Author))
            select $"{author!.Label} ({submission.Name})";
        return NameList.SentenceIfAny("These authors of shared submissions are not on the roster, and get no points", unknownAuthors);
    }

    // The download itself may have been misread if more than half of the submissions wait for an answer about their authors (HeldBack), and
    // at least one names no student at all (WorkOfStranger).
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
