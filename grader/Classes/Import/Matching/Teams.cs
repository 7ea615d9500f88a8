namespace Labs.Grader.Classes;

/// <summary>Lets a submission count for its authors' teammates too, so that only one member of a team needs to submit.</summary>
/// <remarks>
/// <para>A group on the roster may be a team, which submits together, or a tutorial, whose members work alone. So this class gives no
/// points. It only adds <see cref="Claim"/>s, each a reason why a submission may count for a student. The students whom the submission
/// itself names, or to whom the instructor has assigned it, already have <i>direct</i> claims. <see cref="ClaimContest"/> later picks each
/// student's strongest claim.</para>
/// <para>For example, Bo submits, and the roster has Bo and Cleo in 'Team 7'. These are the kinds of claims, the strongest first:</para>
/// <code>
/// Kind                 Cleo gets it if                                       Effect
/// Decided              the instructor wrote 'counts' beside Bo's submission  gives points
/// SoleAuthor, Shared   (only direct claims, such as Bo's)                    gives points
/// Teammate             none of the other rows applies                        gives points
/// DoubtfulTeammate     the group may not be a team                           only raises a question
/// Guess                Bo is only guessed to be the author                   only raises a question
/// </code>
/// <para>Now suppose that Cleo also submits, with different sources. By strength alone, each would be scored on their own work.
/// <see cref="Claim.HasOneScore"/> prevents that: both submissions compete, and the instructor is asked which counts for the team.</para>
/// <para>A claim that is too strong gives a student someone else's points without a question. Check changes with <c>UnresolvedTests</c> and
/// <c>TruthTests</c>.</para>
/// </remarks>
/// <param name="directClaimsBySubmission">The direct claims, by the submission's name.</param>
/// <param name="hasTeams">The value of <c>--teams</c>. With false, teammates get no claims. Null, for a missing option, acts like true,
/// except that a roster without teams is not suspicious. <c>labs batch</c> grades with null only if no group has several students.</param>
internal sealed class Teams(Roster roster, ILookup<string, Claim> directClaimsBySubmission, bool? hasTeams)
{
    /// <summary>Tells the instructor what to do if it is unclear whether a group is a team.</summary>
    public const string HowToSettleDoubt =
        $"write the logins of all its authors beside the submission in {Decisions.FileName}; or, in the roster, give each team its own "
        + "name, and leave it empty for students who work alone; or add --roster-column section= if teams may span sections";

    private const string SeveralSections = "it has students of several sections";

    private readonly GroupJudge _judge = new(roster);

    private IEnumerable<Claim> DirectClaims => directClaimsBySubmission.SelectMany(claims => claims);

    /// <summary>Returns a key for recognizing that several teammates have handed in the same sources, so that there is nothing to
    /// choose.</summary>
    /// <remarks>The key is the hash of the sources. If several versions could count, or the sources were not read, it is the submission's
    /// name instead, which equals no other key. The slash keeps it apart from any hash.</remarks>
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

    // If the instructor has named or confirmed several authors, each has a direct Decided claim, and that list is taken to be the whole
    // team. The other members of a doubtful group then get no claim, and so raise no question. A single name isn't enough, because it may
    // only say who uploaded the team's work.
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

        // The group includes the author, who deliberately gets a teammate's claim too. It never outranks the author's direct claim, but it
        // can carry HasOneScore, which marks the author as a member of the team even if nobody else has submitted.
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

        // The group may be a tutorial, so HasOneScore stays false: a member who has submitted is scored on that work.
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
    // Authors with an id from the learning platform Moodle are exempt, because Moodle repeats a group's files for each member. The id
    // is in claim.Author, the person as the download names them, whereas claim.Member is the row of the roster.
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
