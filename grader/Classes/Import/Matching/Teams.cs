namespace Labs.Grader.Classes;

/// <summary>Extends the claims of a submission's authors to their teammates.</summary>
/// <remarks>For example, Bo hands in, and the roster has Bo and Cleo in 'Team 7'. Cleo then gets a certain claim on Bo's submission. But if
/// <see cref="GroupJudge"/> or their sections speak against a team, her claim can only raise a question. With <c>--teams no</c>, she gets
/// no claim.</remarks>
/// <param name="directClaimsBySubmission">The claims of the students whom each submission names itself.</param>
/// <param name="hasTeams">The value of <c>--teams</c>; null if it isn't given. Groups then count as teams, but a batch refuses to grade if
/// any group has several students.</param>
internal sealed class Teams(Roster roster, ILookup<string, Claim> directClaimsBySubmission, bool? hasTeams)
{
    /// <summary>The advice about a group that may be a team.</summary>
    public const string HowToSettleDoubt =
        $"write the logins of all its authors beside the submission in {Decisions.FileName}; or, in the roster, give each team its own "
        + "name, and leave it empty for students who work alone; or add --roster-column section= if teams may span sections";

    private const string SeveralSections = "it has students of several sections";

    private readonly GroupJudge _judge = new(roster);

    private IEnumerable<Claim> DirectClaims => directClaimsBySubmission.SelectMany(claims => claims);

    /// <summary>Returns a text that is the same for two submissions only if they are known to have the same sources.</summary>
    public static string WorkKeyOf(ClassSubmission submission) =>
        submission.Candidates is [{ Hash.Length: > 0 } only] ? only.Hash : $"/{submission.Name}";

    /// <summary>Lists the direct claims and those of the teammates. The submissions are in the order of their authors' times in the
    /// roster, so that the earliest of several copies comes first.</summary>
    public List<Claim> ClaimsWithTeammates() =>
        [.. directClaimsBySubmission.OrderBy(claims => claims.First().Member.ListedTime()?.SortKey).SelectMany(ClaimsOfSubmission)];

    /// <summary>Asks about the students who may be in a team that the roster lacks; null if there are none.</summary>
    /// <param name="absent">The students without a submission.</param>
    public OpenQuestion? QuestionAboutUnlistedTeams(IEnumerable<RosterStudent> absent)
    {
        string[] submissions = [.. SubmissionsOfUnlistedTeams()];
        RosterStudent[] withoutGroup = [.. absent.Where(member => member.Group.Length == 0)];
        if (submissions.Length == 0 || withoutGroup.Length == 0) return null;

        return new OpenQuestion(
            QuestionKind.Author,
            $"the roster has no teams for {NameList.Of(submissions)}, whose members may include "
                + NameList.Of(withoutGroup.Select(member => member.Label)),
            $"name the teams in a column 'team' of the roster; or, in {Decisions.FileName}, write the logins of all members beside each submission",
            submissions,
            withoutGroup);
    }

    // A decision for several students names all authors, so it leaves no doubtful teammates.
    private IEnumerable<Claim> ClaimsOfSubmission(IEnumerable<Claim> directClaims)
    {
        bool areAllAuthorsDecided = directClaims.Count(claim => claim.Kind == ClaimKind.Decided) > 1;
        var claims = directClaims.SelectMany(WithTeammates);
        return areAllAuthorsDecided ? claims.Where(claim => claim.Kind != ClaimKind.DoubtfulTeammate) : claims;
    }

    private IEnumerable<Claim> WithTeammates(Claim claim)
    {
        // If the submission is named after the group, each member has a direct claim already.
        var group = roster.Group(claim.Member.Group);
        if (claim.IsOfNamedGroup) return [WeakenIfNoTeam(claim)];
        if (group.Count < 2 || hasTeams == false) return [claim];

        // The author gets a teammate's claim, too. It records whether the team has one score, so that a member's own work competes with the
        // others', instead of coming first.
        string? doubt = _judge.DoubtAbout(claim.Member.Group);
        return group.Select(mate => ClaimOfTeammate(mate, claim, doubt)).Prepend(claim);
    }

    private Claim ClaimOfTeammate(RosterStudent mate, Claim direct, string? doubtAboutGroup)
    {
        var (submission, author) = (direct.Submission, direct.Member);
        if (direct.Kind == ClaimKind.Guess)
            return new(submission, mate, ClaimKind.Guess) { Doubt = direct.Doubt };

        if (doubtAboutGroup is not null)
            return new(submission, mate, ClaimKind.DoubtfulTeammate) { Doubt = $"{UnclearTeam(author.Group)}: {doubtAboutGroup}" };

        if (AreSeparatedBySections(mate, author))
        {
            // The two still need one score, unless the name stands for a separate team in each section.
            return new(submission, mate, ClaimKind.DoubtfulTeammate)
            {
                Doubt = $"{UnclearTeam(author.Group)}: {SeveralSections}",
                HasOneScore = roster.TeamsCalled(author.Group).Count == 1,
            };
        }

        // The instructor's 'counts' holds for the whole team.
        return new(submission, mate, direct.IsChosen ? ClaimKind.Decided : ClaimKind.Teammate)
        {
            By = $"teammate of {author.Login}",
            HasOneScore = true,
        };
    }

    // Different sections don't matter if the teams of this class usually span sections.
    private bool AreSeparatedBySections(RosterStudent mate, RosterStudent author)
    {
        bool sectionsDiffer = mate.Section.Length > 0 && author.Section.Length > 0 && mate.Section != author.Section;
        return sectionsDiffer && roster.HasTeamsBySection;
    }

    // Checks a member's claim on a submission that is named after the group, such as 'raft-team-7'.
    private Claim WeakenIfNoTeam(Claim claim)
    {
        string name = claim.Member.Group;
        if (hasTeams == false)
            return claim with { Kind = ClaimKind.Guess, Doubt = $"{claim.Submission.Name} is from a group, but --teams says no" };

        return roster.TeamsCalled(name).Count > 1
            ? claim with { Kind = ClaimKind.DoubtfulTeammate, Doubt = $"{UnclearTeam(name)}: {SeveralSections}" }
            : claim;
    }

    private static string UnclearTeam(string groupName) => $"it is not clear whether {groupName} is a team";

    // The work of a student without a group may be a team's: if it has a name such as 'team_2', or if the lab is done in teams, and the
    // roster has none at all. Moodle is exempt, because it repeats a group's files for each member.
    private IEnumerable<string> SubmissionsOfUnlistedTeams()
    {
        if (hasTeams == false) return [];

        bool areAllUnlisted = hasTeams == true && roster.Members.All(member => member.Group.Length == 0);
        return
            from claim in DirectClaims
            where claim is { Kind: ClaimKind.SoleAuthor, Member.Group: "" } && claim.Author?.IdOf(IdKind.Moodle) is null
            where areAllUnlisted || (Names.IsOfGroup(claim.Submission.Name) && !Names.IsOfGroup(claim.Member.Login))
            select claim.Submission.Name;
    }
}
