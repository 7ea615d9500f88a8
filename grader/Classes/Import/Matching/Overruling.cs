namespace Labs.Grader.Classes;

/// <summary>Finds the submissions that are not graded because the instructor has chosen another one for all their students.</summary>
/// <remarks>For example, 'counts' beside 'raft-ana-1' overrules 'raft-ana'.</remarks>
internal sealed class Overruling
{
    private readonly ILookup<string, Claim> _directClaimsBySubmission;
    private readonly Decisions _decisions;

    // For each student, the submissions that the instructor has chosen, the latest choice first.
    private readonly ILookup<string, ClassSubmission> _chosenByLogin;

    /// <summary>Collects the instructor's choices.</summary>
    /// <param name="directClaimsBySubmission">The claims of the students whom each submission names itself.</param>
    /// <param name="allClaims">These claims, and those of the teammates.</param>
    public Overruling(ILookup<string, Claim> directClaimsBySubmission, IEnumerable<Claim> allClaims, Decisions decisions)
    {
        (_directClaimsBySubmission, _decisions) = (directClaimsBySubmission, decisions);
        _chosenByLogin = allClaims.Where(claim => claim.Kind == ClaimKind.Decided).OrderByDescending(claim => RoundOf(claim.Submission))
            .ToLookup(claim => claim.Member.Login, claim => claim.Submission);
    }

    /// <summary>Returns how a submission is overruled; null if it isn't.</summary>
    public OverruledSubmission? Find(ClassSubmission submission)
    {
        Claim[] claims = [.. _directClaimsBySubmission[submission.Name]];
        if (claims.Length == 0 || !claims.All(IsOverruled))
            return null;

        var chosen = _chosenByLogin[claims[0].Member.Login].First();
        return new OverruledSubmission(submission, chosen, _decisions.ChoiceOfWhole(chosen)!, StudentsTimedBy(submission, chosen));
    }

    private bool IsOverruled(Claim claim) => _chosenByLogin[claim.Member.Login].Any(chosen => claim.Kind switch
    {
        ClaimKind.Decided => ReplacesChoice(chosen, claim.Submission),
        // A guess may be somebody else's work, unless its name is that of a second upload.
        ClaimKind.Guess => Names.OneExtendsOther(chosen.Name, claim.Submission.Name),
        _ => true,
    });

    // A 'counts' from a later round replaces an earlier choice. But a login that is given to two submissions may be a slip, so it raises a
    // question, until a second row confirms it.
    private bool ReplacesChoice(ClassSubmission chosen, ClassSubmission earlier) =>
        RoundOf(chosen) > RoundOf(earlier) && _decisions.ChoiceOfWhole(chosen) is { IsAboutVersion: true };

    // Rounds begin at 1, so a submission without a choice comes before all.
    private int RoundOf(ClassSubmission submission) => _decisions.ChoiceOfWhole(submission)?.Round ?? 0;

    // If the roster has a time for an author of the chosen submission, the times of the other authors are about the overruled one.
    private RosterStudent[] StudentsTimedBy(ClassSubmission overruled, ClassSubmission chosen) =>
        AuthorsOf(chosen).Any(author => author.ListedTime() is not null) ? [.. AuthorsOf(overruled).Except(AuthorsOf(chosen))] : [];

    private IEnumerable<RosterStudent> AuthorsOf(ClassSubmission submission) =>
        _directClaimsBySubmission[submission.Name].Select(claim => claim.Member);
}

/// <summary>A submission that is not graded, because a decision chooses another one.</summary>
/// <param name="TimedStudents">The students whose times in the roster are about this submission, and not about the chosen one.</param>
internal sealed record OverruledSubmission(
    ClassSubmission Submission, ClassSubmission Chosen, Decision Decision, IReadOnlyList<RosterStudent> TimedStudents);
