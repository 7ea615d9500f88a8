namespace Labs.Grader.Classes;

/// <summary>Lets a submission count for its authors' teammates too, so that only one member of a team needs to submit.</summary>
/// <remarks>
/// <para>A <see cref="Claim"/> is a reason why a submission may count for a student (its <c>Member</c>). The students whom a submission
/// itself names have <i>direct</i> claims, and this class adds claims for the other members of their groups on the roster. A <i>group</i>
/// may be a <i>team</i>, which submits together, or a tutorial, whose members work alone.</para>
/// <para>For example, Bo submits, and the roster has Bo and Cleo in 'Team 7'. Cleo's claim on Bo's submission is of one of these
/// kinds:</para>
/// <list type="bullet">
/// <item><c>Teammate</c> normally, or <c>Decided</c> if the instructor has written 'counts' beside the submission. Both can give
/// points.</item>
/// <item><c>DoubtfulTeammate</c> if the group may not be a team, or <c>Guess</c> if Bo is only guessed to be the author. Both can only
/// raise a question for the instructor.</item>
/// </list>
/// <para>With <c>--teams no</c>, Cleo gets no claim.</para>
/// </remarks>
/// <param name="directClaimsBySubmission">The direct claims, by the submission's name.</param>
/// <param name="hasTeams">The value of <c>--teams</c>, or null if it isn't given. With null, groups count as teams here, but <c>labs
/// batch</c> refuses to grade if any group has several students.</param>
internal sealed class Teams(Roster roster, ILookup<string, Claim> directClaimsBySubmission, bool? hasTeams)
{
    /// <summary>Tells the instructor what to do if it is unclear whether a group is a team.</summary>
    public const string HowToSettleDoubt =
        $"write the logins of all its authors beside the submission in {Decisions.FileName}; or, in the roster, give each team its own "
        + "name, and leave it empty for students who work alone; or add --roster-column section= if teams may span sections";

    private const string SeveralSections = "it has students of several sections";

    private readonly GroupJudge _judge = new(roster);

    private IEnumerable<Claim> DirectClaims => directClaimsBySubmission.SelectMany(claims => claims);

    /// <summary>Returns a key that is equal for two submissions only if they are known to have the same sources.</summary>
    /// <remarks>The key is the hash of the sources. If several versions could count, or the sources were not read, it is the submission's
    /// name instead, with a slash that keeps it apart from any hash.</remarks>
    public static string WorkKeyOf(ClassSubmission submission) =>
        submission.Candidates is [{ Hash.Length: > 0 } only] ? only.Hash : $"/{submission.Name}";

    /// <summary>Lists the direct claims together with the teammates' claims.</summary>
    /// <remarks>The submissions are sorted by their first authors' submission times in the roster. <see cref="ClaimContest"/> uses this
    /// order as its last tie-breaker, to pick the earliest of several identical submissions.</remarks>
    public List<Claim> ClaimsWithTeammates() =>
        [.. directClaimsBySubmission.OrderBy(claims => claims.First().Member.ListedTime()?.SortKey).SelectMany(ClaimsOfSubmission)];

    /// <summary>Returns a question if students who seem to have submitted nothing may belong to a team that the roster doesn't list, and
    /// otherwise null.</summary>
    /// <param name="absent">The students without a submission.</param>
    public OpenQuestion? QuestionAboutUnlistedTeams(IEnumerable<RosterStudent> absent)
    {
        string[] submissions = [.. SubmissionsOfUnlistedTeams()];
        RosterStudent[] withoutGroup = [.. absent.Where(member => member.Group.Length == 0)];
        if (submissions.Length == 0 || withoutGroup.Length == 0) return null;

        return new OpenQuestion(
            QuestionKind.Author,
            $"the roster has no teams for {NameList.JoinShortened(submissions)}, whose members may include "
                + NameList.JoinShortened(withoutGroup.Select(member => member.Label)),
            $"name the teams in a column 'team' of the roster; or, in {Decisions.FileName}, write the logins of all members beside each submission",
            DecisionRowNames: submissions,
            Members: withoutGroup);
    }

    // If the instructor has assigned a submission to several students, which gives each a direct Decided claim, that list of authors is
    // taken to be complete. The other members of a doubtful group then get no claim, and so raise no question.
    private IEnumerable<Claim> ClaimsOfSubmission(IEnumerable<Claim> directClaims)
    {
        bool areAllAuthorsDecided = directClaims.Count(claim => claim.Kind == ClaimKind.Decided) > 1;
        var claims = directClaims.SelectMany(WithTeammates);
        return areAllAuthorsDecided ? claims.Where(claim => claim.Kind != ClaimKind.DoubtfulTeammate) : claims;
    }

    // Returns a direct claim, followed by the claims that it implies for the members of the student's group.
    private IEnumerable<Claim> WithTeammates(Claim claim)
    {
        // If the submission is named after the group, each member has a direct claim already.
        var group = roster.MembersOfGroup(claim.Member.Group);
        if (claim.IsOfNamedGroup) return [WeakenIfGroupIsNoTeam(claim)];
        if (group.Count < 2 || hasTeams == false) return [claim];

        // The group includes the author, who deliberately gets a teammate's claim too. A student's own submission normally beats a
        // teammate's. But that claim's HasOneScore says that the team needs a single score, so the members' submissions all compete.
        string? doubtAboutGroup = _judge.DoubtAbout(claim.Member.Group);
        return group.Select(mate => ClaimOfTeammate(mate, claim, doubtAboutGroup)).Prepend(claim);
    }

    // A teammate's claim is never more certain than the author's. "doubtAboutGroup" says why the group's name or size is unusual for a
    // team, and is null if they aren't.
    private Claim ClaimOfTeammate(RosterStudent mate, Claim direct, string? doubtAboutGroup)
    {
        var (submission, author) = (direct.Submission, direct.Member);
        if (direct.Kind == ClaimKind.Guess)
            return new(submission, mate, ClaimKind.Guess) { Doubt = direct.Doubt };

        if (doubtAboutGroup is not null)
            return new(submission, mate, ClaimKind.DoubtfulTeammate) { Doubt = $"{UnclearTeam(author.Group)}: {doubtAboutGroup}" };

        if (AreSeparatedBySections(mate, author))
        {
            // The two may still be one team, and so need a single score. But if each section has its own team of this name, TeamsCalled
            // returns several.
            return new(submission, mate, ClaimKind.DoubtfulTeammate)
            {
                Doubt = $"{UnclearTeam(author.Group)}: {SeveralSections}",
                HasOneScore = roster.TeamsCalled(author.Group).Count == 1,
            };
        }

        // IsChosen means that the instructor has written 'counts' beside the submission. That choice applies to the whole team.
        return new(submission, mate, direct.IsChosen ? ClaimKind.Decided : ClaimKind.Teammate)
        {
            MatchedBy = $"teammate of {author.Login}",
            HasOneScore = true,
        };
    }

    // Different sections of the course are a reason for doubt only if most teams stay within one section (HasTeamsBySection).
    private bool AreSeparatedBySections(RosterStudent mate, RosterStudent author)
    {
        bool sectionsDiffer = mate.Section.Length > 0 && author.Section.Length > 0 && mate.Section != author.Section;
        return sectionsDiffer && roster.HasTeamsBySection;
    }

    // A submission that is named after a group, such as 'raft-team-7', normally counts for all members. A member's claim becomes uncertain
    // if the lab is not done in teams, or if several sections have a team of that name.
    private Claim WeakenIfGroupIsNoTeam(Claim claim)
    {
        string name = claim.Member.Group;
        if (hasTeams == false)
            return claim with { Kind = ClaimKind.Guess, Doubt = $"{claim.Submission.Name} is from a group, but --teams says no" };

        return roster.TeamsCalled(name).Count > 1
            ? claim with { Kind = ClaimKind.DoubtfulTeammate, Doubt = $"{UnclearTeam(name)}: {SeveralSections}" }
            : claim;
    }

    private static string UnclearTeam(string groupName) => $"it is not clear whether {groupName} is a team";

    // Lists the submissions that have a single author without a group, but may still be a team's work. There are two signs of that:
    // - The lab is done in teams, but the roster lists none at all.
    // - The submission has a name such as 'team_2', and the author's login doesn't.
    // Authors with an id from the learning platform Moodle are exempt, because Moodle repeats a group's files for each member.
    private IEnumerable<string> SubmissionsOfUnlistedTeams()
    {
        if (hasTeams == false) return [];

        bool rosterLacksAllTeams = hasTeams == true && roster.Members.All(member => member.Group.Length == 0);
        return
            from claim in DirectClaims
            where claim is { Kind: ClaimKind.SoleAuthor, Member.Group: "" } && claim.Author?.IdOf(IdKind.Moodle) is null
            where rosterLacksAllTeams || (NameText.IsGroupName(claim.Submission.Name) && !NameText.IsGroupName(claim.Member.Login))
            select claim.Submission.Name;
    }
}
