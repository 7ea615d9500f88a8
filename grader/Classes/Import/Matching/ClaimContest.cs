namespace Labs.Grader.Classes;

/// <summary>Decides which submission counts for one student, or finds that the instructor must choose.</summary>
/// <remarks>
/// <para>Each <see cref="Claim"/> is a reason why some submission may count for the student. Its <see cref="ClaimKind"/> gives its
/// strength, from the strongest: the instructor's decision, sole author, shared, teammate, doubtful teammate, guess. The last two kinds are
/// <i>uncertain</i>, and never give points.</para>
/// <para>The strongest claim usually wins: Ana's own upload beats an upload that is only guessed to be hers. If two claims are equally
/// strong, as when Ana has made two different submissions, there is no winner. In a few cases, which <see cref="Competes"/> lists, a weaker
/// claim also prevents a winner, because ignoring it could cost the student points.</para>
/// </remarks>
internal sealed class ClaimContest
{
    private readonly bool _teamHasOneScore;

    /// <summary>Weighs a student's claims.</summary>
    /// <param name="claims">The claims. Their order is the last tie-breaker between copies of the same work: the first is taken.</param>
    public ClaimContest(RosterStudent member, IReadOnlyList<Claim> claims)
    {
        Member = member;
        _teamHasOneScore = claims.Any(claim => claim.HasOneScore);
        Finalists = claims.Count < 2 ? claims : FinalistsAmong(claims);
    }

    public RosterStudent Member { get; }

    /// <summary>The strongest claim and the claims that compete with it, at most one per submission; empty without claims.</summary>
    public IReadOnlyList<Claim> Finalists { get; }

    /// <summary>The claim that gives the student points; null unless there is exactly one finalist, and that finalist is certain.</summary>
    public Claim? Winner => Finalists is [{ IsCertain: true } only] ? only : null;

    /// <summary>Whether the instructor must decide.</summary>
    public bool IsOpen => Finalists.Count > 0 && Winner is null;

    private List<Claim> FinalistsAmong(IReadOnlyList<Claim> claims)
    {
        // Keep the strongest claim on each submission. If the instructor has decided anything, only those decisions matter.
        var ranked = claims.OrderBy(claim => claim.Kind).DistinctBy(claim => claim.Submission.Name).ToList();
        if (ranked[0].Kind == ClaimKind.Decided)
            return ranked.FindAll(claim => claim.Kind == ClaimKind.Decided);

        var remaining = WithoutRepeatedWork(WithoutEmptySubmissions(ranked));
        return remaining.FindAll(claim => Competes(claim, strongest: remaining[0]));
    }

    // Drops the submissions that have no sources or only the skeleton (the starter code), provided that the student has a certain claim on
    // real work. For example, one member of a team may submit only a report, or the instructor may add the files of a student who submitted
    // a link.
    private static List<Claim> WithoutEmptySubmissions(List<Claim> claims) =>
        claims.Exists(claim => claim.IsCertain && claim.Submission.MayHaveWork)
            ? claims.FindAll(claim => claim.Submission.MayHaveWork)
            : claims;

    // If several members of a team submit identical sources, which have the same work key, there is nothing to choose. So keep one of these
    // claims: the strongest, and among equals the earliest. IsLate orders submissions from Canvas, which gives no times. Claims that don't
    // involve a team are grouped by the submission's name, and so are never merged.
    // The result must stay sorted by strength, because the caller takes its first claim as the strongest.
    private List<Claim> WithoutRepeatedWork(List<Claim> claims) =>
    [
        .. claims.GroupBy(claim => MayBeFromTeam(claim) ? Teams.WorkKeyOf(claim.Submission) : claim.Submission.Name)
            .Select(copies =>
                copies.MinBy(claim => (claim.Kind, claim.Submission.DefaultVersion.IsLate, claim.Submission.DefaultVersion.At?.SortKey))!),
    ];

    private bool Competes(Claim claim, Claim strongest)
    {
        if (claim.Kind == strongest.Kind)
            return true;

        // A weaker claim competes in three situations:
        // - The team needs a single score, but its members have submitted different work.
        // - A guess is named like a second upload, as 'raft-ana-1' is beside 'raft-ana'.
        // - The strongest claim is on the unchanged skeleton, and the weaker claim is not.
        bool isOtherWorkOfTeam = IsForTeamScore(claim) && claim.Submission.MayHaveWork;
        bool mayBeSecondUpload = claim.Kind == ClaimKind.Guess
            && NameText.OneExtendsOther(claim.Submission.Name, strongest.Submission.Name);
        bool beatsSkeleton = strongest.Submission.IsUnchanged && !claim.Submission.IsUnchanged;
        return isOtherWorkOfTeam || mayBeSecondUpload || beatsSkeleton;
    }

    private bool MayBeFromTeam(Claim claim) => IsForTeamScore(claim) || claim.Kind is ClaimKind.Teammate or ClaimKind.DoubtfulTeammate;

    // Whether the claim is a candidate for a score that the whole team shares. HasOneScore is set on the claims that come from being in
    // such a team. The student's other certain claims are candidates too, because the student's own submissions are just further
    // submissions of the team.
    private bool IsForTeamScore(Claim claim) => claim.HasOneScore || (_teamHasOneScore && claim.IsCertain);
}
