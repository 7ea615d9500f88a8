namespace Labs.Grader.Classes;

/// <summary>Decides which groups of a roster are teams, whose members get the points of one member's submission.</summary>
/// <remarks>A roster's groups may also be tutorials, whose members work alone. That a lab has teams doesn't make each group one.</remarks>
internal sealed class Teams
{
    private const int SureSizeMax = 4;
    private const int SizeMax = 8;
    private const string Sections = "it has students of several sections";

    private readonly Roster _roster;
    private readonly bool? _hasTeams;
    private readonly IReadOnlyList<Claim> _claims;
    private readonly HashSet<string> _divided;
    private readonly bool _areMostDivided;
    private readonly bool _areMostNumbered;
    private readonly int _usualSize;

    /// <summary>Collects the evidence.</summary>
    /// <param name="roster">The roster.</param>
    /// <param name="claims">The students that the submissions name.</param>
    /// <param name="hasTeams">What the instructor says; null for nothing.</param>
    public Teams(Roster roster, IReadOnlyList<Claim> claims, bool? hasTeams)
    {
        (_roster, _claims, _hasTeams) = (roster, claims, hasTeams);
        var groups = claims.Where(claim => claim is { Kind: ClaimKind.Own, Member.Group.Length: > 0, Submission.MayHaveWork: true })
            .DistinctBy(claim => claim.Member.Login)
            .GroupBy(claim => Names.Slug(claim.Member.Group), claim => claim.Submission)
            .ToList();
        _divided = [.. groups.Where(work => work.DistinctBy(WorkOf).Count() > 1).Select(work => work.Key)];
        _areMostDivided = _divided.Count * 2 > groups.Count && groups.Count > 1;
        var sizes = roster.Members.Where(member => member.Group.Length > 0).CountBy(member => Names.Slug(member.Group)).ToList();
        _areMostNumbered = sizes.Count(group => group.Key.Any(char.IsDigit)) * 2 > sizes.Count;
        _usualSize = sizes.Select(group => group.Value).Order().ElementAtOrDefault((sizes.Count - 1) / 2);
    }

    /// <summary>The advice about a group that may be a team.</summary>
    public string Fix => _hasTeams is null
        ? "add --teams yes if the lab is done in teams, and --teams no if each student works alone"
        : $"write the logins of all its authors beside the submission in {Decisions.FileName}; or, in the roster, give each team its own "
            + "name, and leave it empty for students who work alone; or add --roster-column section= if teams may span sections";

    /// <summary>Returns a text that is the same for two submissions only if they are known to have the same sources.</summary>
    public static string WorkOf(ClassSubmission submission) =>
        submission.Candidates is [{ Hash.Length: > 0 } only] ? only.Hash : $"/{submission.Name}";

    /// <summary>Returns a claim, and those that it gives the other members of the student's team.</summary>
    public IEnumerable<Claim> WithTeammates(Claim claim)
    {
        string name = claim.Member.Group;
        var group = _roster.Group(name);
        if (claim is { Kind: ClaimKind.Shared, Author: null }) return [OfGroup(claim, group)];
        if (group.Count < 2 || !MayBeTeam(group)) return [claim];
        string? doubt = DoubtAbout(group);
        return group.Select(OfMate).Prepend(claim);

        Claim OfMate(RosterStudent mate)
        {
            if (claim.Kind == ClaimKind.Guess) return new(claim.Submission, mate, ClaimKind.Guess, claim.By);
            bool isApart = new[] { mate.Section, claim.Member.Section }.Except([""]).Count() > 1
                && (_hasTeams is null || _roster.HasTeamsBySection);
            if (doubt is not null || isApart)
            {
                return new(claim.Submission, mate, ClaimKind.Classmate, $"it is not clear whether {name} is a team: {doubt ?? Sections}")
                {
                    HasOneScore = doubt is null && _hasTeams == true && _roster.TeamsCalled(name).Count == 1,
                };
            }

            return new(claim.Submission, mate, claim.IsChosen ? ClaimKind.Decided : ClaimKind.Teammate, $"teammate of {claim.Member.Login}")
            {
                HasOneScore = _hasTeams == true || _divided.Contains(Names.Slug(name)),
            };
        }
    }

    /// <summary>Returns the case of the students who may be in a team that the roster lacks; null if there is none.</summary>
    /// <param name="absent">The students without a submission.</param>
    public OpenQuestion? CaseOf(IEnumerable<RosterStudent> absent)
    {
        bool areAll = _hasTeams == true && _roster.Members.All(member => member.Group.Length == 0);
        // Moodle repeats a group's files for each member.
        string[] teams =
        [
            .. from claim in _claims
               where _hasTeams != false && claim is { Kind: ClaimKind.Own, Member.Group: "" } && claim.Author?.IdOf(IdKind.Moodle) is null
               where areAll || (Names.IsOfGroup(claim.Submission.Name) && !Names.IsOfGroup(claim.Member.Login))
               select claim.Submission.Name,
        ];
        RosterStudent[] members = [.. absent.Where(member => member.Group.Length == 0)];
        return teams.Length == 0 || members.Length == 0 ? null : new OpenQuestion(
            QuestionKind.Author,
            $"the roster has no teams for {NameList.Of(teams)}, whose members may include "
                + NameList.Of(members.Select(member => member.Label)),
            $"name the teams in a column 'team' of the roster; or, in {Decisions.FileName}, write the logins of all members beside each submission",
            teams,
            members);
    }

    /// <summary>Names the groups whose members share no submission, unless the instructor has said so; in at most one sentence.</summary>
    public IEnumerable<string> Notes() => _hasTeams is not null ? [] : NameList.Note(
        $"These groups are not teams, because they have more than {SizeMax} students, or their members submitted different work",
        _roster.Members.Select(member => member.Group).DistinctBy(Names.Slug).Where(name => _roster.Group(name) is [_, _, ..] group
            && (!MayBeTeam(group) || (_areMostDivided && _divided.Contains(Names.Slug(name))))));

    // A platform names a submission after a group only if the group has handed it in, but a folder may be that of a tutorial.
    private Claim OfGroup(Claim claim, IReadOnlyList<RosterStudent> group)
    {
        string name = claim.Member.Group, doubt = $"it is not clear whether {name} is a team";
        if (_hasTeams == false) return claim with { Kind = ClaimKind.Guess, By = $"{claim.Submission.Name} is from a group, but --teams says no" };
        if (_roster.TeamsCalled(name).Count > 1) return claim with { Kind = ClaimKind.Classmate, By = $"{doubt}: {Sections}" };
        bool mayBeTutorial = claim.Submission.Authors[0].IdOf(IdKind.Any) is not null
            && (group.Count > SizeMax || RosterWords.IsNoTeam(name));
        return _hasTeams is null && mayBeTutorial ? claim with { Kind = ClaimKind.Classmate, By = doubt } : claim;
    }

    // In what looks like a team, different work may also be two versions. Then the instructor chooses one.
    private bool MayBeTeam(IReadOnlyList<RosterStudent> group) =>
        _hasTeams ?? (group.Count <= SizeMax && !(_divided.Contains(Names.Slug(group[0].Group)) && LooksLikeTutorial(group) is not null));

    private string? DoubtAbout(IReadOnlyList<RosterStudent> group) => LooksLikeTutorial(group)
        ?? (_areMostNumbered && !group[0].Group.Any(char.IsDigit) ? "the other teams have numbers" : null)
        ?? (_hasTeams is null && _areMostDivided ? "the members of most groups submitted different work" : null);

    private string? LooksLikeTutorial(IReadOnlyList<RosterStudent> group)
    {
        string name = group[0].Group;
        bool hasTeams = _hasTeams == true;
        if (RosterWords.DeniesTeam(name) || (RosterWords.IsNoTeam(name) && !(hasTeams && Names.IsOfGroup(name)))) return "its name doesn't look like a team's";
        // The name may be that of a team in each section.
        int size = _roster.TeamsCalled(name).Max(team => team.Count);
        if (size > Math.Clamp(hasTeams ? 2 * _usualSize : 0, SureSizeMax, SizeMax)) return $"it has {size} students";
        return !hasTeams && _roster.ListsAllGroups && !name.StartsWith("team", StringComparison.OrdinalIgnoreCase)
            ? "the roster lists groups of all kinds"
            : null;
    }
}
