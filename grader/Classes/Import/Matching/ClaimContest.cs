namespace Labs.Grader.Classes;

/// <summary>Weighs the claims of all submissions that may count for one student.</summary>
/// <remarks>The strongest <see cref="ClaimKind"/> usually wins: Ana's own upload counts before one that is only guessed to be hers.
/// <see cref="Competes"/> lists the cases in which a weaker claim still raises a question. If two claims are equally strong, as those of
/// two different uploads by Ana are, there is no winner, and the instructor must choose.</remarks>
internal sealed class ClaimContest
{
    private readonly bool _teamHasOneScore;

    /// <summary>Weighs a student's claims.</summary>
    /// <param name="claims">The claims. If nothing else tells two copies of the same work apart, the first in this list is taken.</param>
    public ClaimContest(RosterStudent member, IReadOnlyList<Claim> claims)
    {
        Member = member;
        _teamHasOneScore = claims.Any(claim => claim.HasOneScore);
        Finalists = claims.Count < 2 ? claims : FinalistsAmong(claims);
    }

    public RosterStudent Member { get; }

    /// <summary>The strongest claim and those that compete with it, one for each submission; none if the student has no claim.</summary>
    public IReadOnlyList<Claim> Finalists { get; }

    /// <summary>The claim that gives the student points; null unless it is certain, and the only finalist.</summary>
    public Claim? Winner => Finalists is [{ IsCertain: true } only] ? only : null;

    /// <summary>Whether the instructor must decide.</summary>
    public bool IsOpen => Finalists.Count > 0 && Winner is null;

    private List<Claim> FinalistsAmong(IReadOnlyList<Claim> claims)
    {
        var ranked = claims.OrderBy(claim => claim.Kind).DistinctBy(claim => claim.Submission.Name).ToList();
        if (ranked[0].Kind == ClaimKind.Decided)
            return ranked.FindAll(claim => claim.Kind == ClaimKind.Decided);

        var remaining = WithoutRepeatedWork(WithoutEmptySubmissions(ranked));
        return remaining.FindAll(claim => Competes(claim, strongest: remaining[0]));
    }

    // If the student certainly has work somewhere, submissions without work drop out. For example, a member of a team may hand in only a
    // report, and the instructor may add the files of a student who handed in a link.
    private static List<Claim> WithoutEmptySubmissions(List<Claim> claims) =>
        claims.Exists(claim => claim.IsCertain && claim.Submission.MayHaveWork)
            ? claims.FindAll(claim => claim.Submission.MayHaveWork)
            : claims;

    // Members of a team who hand in the same work leave no choice. The strongest claim stands for all, and among equals the earliest.
    private List<Claim> WithoutRepeatedWork(List<Claim> claims) =>
    [
        .. claims.GroupBy(claim => MayBeFromTeam(claim) ? Teams.WorkKeyOf(claim.Submission) : claim.Submission.Name)
            .Select(copies => copies.MinBy(claim => (claim.Kind, claim.Submission.First.IsLate, claim.Submission.First.At?.SortKey))!),
    ];

    private bool Competes(Claim claim, Claim strongest)
    {
        if (claim.Kind == strongest.Kind)
            return true;

        // A weaker claim competes in three situations.
        bool isOtherWorkOfTeam = IsForTeamScore(claim) && claim.Submission.MayHaveWork;
        bool mayBeSecondUpload = claim.Kind == ClaimKind.Guess && Names.OneExtendsOther(claim.Submission.Name, strongest.Submission.Name);
        bool beatsSkeleton = strongest.Submission.IsUnchanged && !claim.Submission.IsUnchanged;
        return isOtherWorkOfTeam || mayBeSecondUpload || beatsSkeleton;
    }

    private bool MayBeFromTeam(Claim claim) => IsForTeamScore(claim) || claim.Kind is ClaimKind.Teammate or ClaimKind.DoubtfulTeammate;

    // If the team has one score, the student's own submissions are just further submissions of the team.
    private bool IsForTeamScore(Claim claim) => claim.HasOneScore || (_teamHasOneScore && claim.IsCertain);
}
