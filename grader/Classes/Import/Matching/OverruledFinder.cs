namespace Labs.Grader.Classes;

/// <summary>Finds the submissions that need no grade, because the instructor has chosen another submission for each of their
/// authors.</summary>
/// <remarks>
/// <para>For example, Ana has the repositories 'raft-ana' and 'raft-ana-1'. If the instructor writes 'counts' or her login beside
/// 'raft-ana-1' in <c>decisions.csv</c>, that choice <i>overrules</i> 'raft-ana'. A shared submission stays as long as any of its authors
/// has no such choice.</para>
/// <para>A <see cref="Claim"/> is a reason why a submission may count for a student (its <c>Member</c>). A claim of the kind <c>Decided</c>
/// comes from a choice, and a <c>Guess</c> from weak evidence, such as a similar name.</para>
/// <para>Old rows remain in <c>decisions.csv</c>, so a student may have several choices. They are dated by their <i>round</i>, a counter
/// that goes up with each run that finds new work (see <see cref="VersionRounds"/>).</para>
/// </remarks>
internal sealed class OverruledFinder
{
    private readonly ILookup<string, Claim> _directClaimsBySubmission;
    private readonly Decisions _decisions;

    // For each student, the submissions that the instructor has chosen, the latest round first.
    private readonly ILookup<string, ClassSubmission> _chosenByLogin;

    /// <summary>Collects the instructor's choices.</summary>
    /// <param name="directClaimsBySubmission">The claims of the students whom a submission itself names, by the submission's name.</param>
    /// <param name="allClaims">The direct claims and the teammates' claims, because a choice applies to a whole team.</param>
    public OverruledFinder(ILookup<string, Claim> directClaimsBySubmission, IEnumerable<Claim> allClaims, Decisions decisions)
    {
        (_directClaimsBySubmission, _decisions) = (directClaimsBySubmission, decisions);
        _chosenByLogin = allClaims.Where(claim => claim.Kind == ClaimKind.Decided)
            .OrderByDescending(claim => ChoiceRoundOf(claim.Submission))
            .ToLookup(claim => claim.Member.Login, claim => claim.Submission);
    }

    /// <summary>Returns the choice that overrules a submission, or null if the submission is not overruled.</summary>
    public OverruledSubmission? Find(ClassSubmission submission)
    {
        Claim[] claims = [.. _directClaimsBySubmission[submission.Name]];
        if (claims.Length == 0 || !claims.All(IsOverruled))
            return null;

        var chosen = _chosenByLogin[claims[0].Member.Login].First();
        // A submission has Decided claims only if there is a choice for it, so ChoiceOfWhole finds one.
        return new OverruledSubmission(
            submission, chosen, _decisions.ChoiceOfWhole(chosen)!, StudentsWhoseTimesAreOverruled(submission, chosen));
    }

    private bool IsOverruled(Claim claim) => _chosenByLogin[claim.Member.Login].Any(chosen => claim.Kind switch
    {
        ClaimKind.Decided => ReplacesChoice(chosen, claim.Submission),
        // A submission that is only guessed to be the student's may be somebody else's work. So it is overruled only if the two names look
        // like two uploads of one author, as 'raft-ana' and 'raft-ana-1' do.
        ClaimKind.Guess => NameText.OneExtendsOther(chosen.Name, claim.Submission.Name),
        _ => true,
    });

    // Both submissions have been chosen for the same student. The later choice replaces the earlier only if it is clearly deliberate
    // (RejectsOtherWork): it says 'counts', or a second row confirms it. The same login beside two submissions may just be a slip, so both
    // submissions then stay, and raise a question.
    private bool ReplacesChoice(ClassSubmission chosen, ClassSubmission earlier) =>
        ChoiceRoundOf(chosen) > ChoiceRoundOf(earlier) && _decisions.ChoiceOfWhole(chosen) is { RejectsOtherWork: true };

    // Rounds begin at 1, so the 0 for a submission without a choice is older than any choice.
    private int ChoiceRoundOf(ClassSubmission submission) => _decisions.ChoiceOfWhole(submission)?.Round ?? 0;

    // A roster may list one submission time for each student (ListedTime), without saying which upload it belongs to. Suppose that Ana's
    // upload overrules that of her teammate Bo, and that Ana has a time. Bo's time must then refer to his own upload, so Bo is returned. If
    // no author of the chosen submission has a time, nobody is returned.
    private RosterStudent[] StudentsWhoseTimesAreOverruled(ClassSubmission overruled, ClassSubmission chosen) =>
        AuthorsOf(chosen).Any(author => author.ListedTime() is not null) ? [.. AuthorsOf(overruled).Except(AuthorsOf(chosen))] : [];

    private IEnumerable<RosterStudent> AuthorsOf(ClassSubmission submission) =>
        _directClaimsBySubmission[submission.Name].Select(claim => claim.Member);
}

/// <summary>A submission that is not graded, because the instructor's <paramref name="Decision"/> chooses another submission.</summary>
/// <param name="TimedStudents">The students whose submission times in the roster refer to the overruled submission, and so must not be
/// applied to the chosen submission.</param>
internal sealed record OverruledSubmission(
    ClassSubmission Submission, ClassSubmission Chosen, Decision Decision, IReadOnlyList<RosterStudent> TimedStudents);
