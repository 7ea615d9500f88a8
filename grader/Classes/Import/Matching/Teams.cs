namespace Labs.Grader.Classes;

/// <summary>Decides which groups of a roster are teams, whose members get the points of one member's submission.</summary>
/// <remarks>A roster's groups may also be tutorials, whose members work alone.</remarks>
internal sealed class Teams
{
    /// <summary>The advice about a group that may be a team.</summary>
    public const string Fix = "add --teams yes if the lab is done in teams, and --teams no if each student works alone";

    private const int SureSizeMax = 4;
    private const int SizeMax = 8;

    private readonly Roster _roster;
    private readonly bool? _hasTeams;
    private readonly IReadOnlyList<Claim> _claims;
    private readonly HashSet<string> _divided;
    private readonly bool _areMostDivided;
    private readonly Dictionary<string, string?> _doubts = [];

    /// <summary>Collects the evidence.</summary>
    /// <param name="roster">The roster.</param>
    /// <param name="claims">The students that the submissions name.</param>
    /// <param name="hasTeams">What the instructor says; null for nothing.</param>
    public Teams(Roster roster, IReadOnlyList<Claim> claims, bool? hasTeams)
    {
        (_roster, _claims, _hasTeams) = (roster, claims, hasTeams);
        var groups = claims.Where(claim => claim is { Kind: ClaimKind.Own, Member.Group.Length: > 0, Submission.IsUnchanged: false })
            .DistinctBy(claim => claim.Member.Login)
            .GroupBy(claim => Names.Slug(claim.Member.Group), claim => claim.Submission)
            .ToList();
        _divided = [.. groups.Where(work => work.DistinctBy(WorkOf).Count() > 1).Select(work => work.Key)];
        _areMostDivided = _divided.Count * 2 > groups.Count;
    }

    /// <summary>Returns a text that is the same for two submissions only if they are known to have the same sources.</summary>
    public static string WorkOf(ClassSubmission submission) =>
        submission.Candidates is [{ Hash.Length: > 0 } only] ? only.Hash : $"/{submission.Name}";

    /// <summary>Returns a claim, and those that it gives the other members of the student's team.</summary>
    public IEnumerable<Claim> WithTeammates(Claim claim)
    {
        if (_hasTeams == false && claim is { Kind: ClaimKind.Shared, Author: null })
            return [claim with { Kind = ClaimKind.Guess, By = $"{claim.Submission.Name} is from a group, but --teams says no" }];
        var group = _roster.Group(claim.Member.Group);
        // A platform names a submission after a group only if the group has handed it in, but a folder may be that of a tutorial.
        if (_hasTeams is null && claim is { Kind: ClaimKind.Shared, Author: null }
            && claim.Submission.Authors[0].IdOf(IdKind.Any) is not null
            && (group.Count > SizeMax || RosterWords.IsNoTeam(claim.Member.Group)))
        {
            return [claim with { Kind = ClaimKind.Classmate, By = $"it is not clear whether {claim.Member.Group} is a team" }];
        }

        if (group.Count < 2 || claim is { Kind: ClaimKind.Shared, Author: null } || !MayBeTeam(group)) return [claim];
        var (kind, by) = claim.Kind == ClaimKind.Guess ? (ClaimKind.Guess, claim.By)
            : DoubtAbout(group) is { } doubt ? (ClaimKind.Classmate, doubt)
            : (ClaimKind.Teammate, $"teammate of {claim.Member.Login}");
        return group.Select(mate => new Claim(claim.Submission, mate, kind, by)).Prepend(claim);
    }

    /// <summary>Returns the case of the students who may be in a team that the roster lacks; null if there is none.</summary>
    /// <param name="absent">The students without a submission.</param>
    public UnresolvedCase? CaseOf(IEnumerable<RosterStudent> absent)
    {
        bool areAll = _hasTeams == true && _roster.Members.All(member => member.Group.Length == 0);
        // Moodle repeats a group's files for each member.
        ClassSubmission[] teams =
        [
            .. from claim in _claims
               where _hasTeams != false && claim is { Kind: ClaimKind.Own, Member.Group: "" } && claim.Author?.IdOf(IdKind.Moodle) is null
               where areAll || (Names.IsOfGroup(claim.Submission.Name) && !Names.IsOfGroup(claim.Member.Login))
               select claim.Submission,
        ];
        RosterStudent[] members = [.. absent.Where(member => member.Group.Length == 0)];
        return teams.Length == 0 || members.Length == 0 ? null : new UnresolvedCase(
            $"the roster has no teams for {NameList.Of(teams.Select(team => team.Name))}, whose members may include "
                + NameList.Of(members.Select(member => member.Label)),
            $"add a column 'team' to the roster; or, in {Decisions.FileName}, write the logins of all members beside each submission",
            teams,
            members);
    }

    /// <summary>Names the groups whose members share no submission, unless the instructor has said so; in at most one sentence.</summary>
    public IEnumerable<string> Notes() => _hasTeams is not null ? [] : NameList.Note(
        $"These groups are not teams, because they have more than {SizeMax} students, or their members handed in different work",
        _roster.Members.Select(member => member.Group).DistinctBy(Names.Slug)
            .Where(name => _roster.Group(name) is [_, _, ..] group && !MayBeTeam(group)));

    // In what looks like a team, different work may also be two versions. Then the instructor chooses one for the other members.
    private bool MayBeTeam(IReadOnlyList<RosterStudent> group) =>
        _hasTeams ?? (group.Count <= SizeMax && !(_divided.Contains(Names.Slug(group[0].Group)) && LooksLikeTutorial(group) is not null));

    private string? DoubtAbout(IReadOnlyList<RosterStudent> group)
    {
        if (_hasTeams == true) return null;
        string name = group[0].Group;
        if (_doubts.TryGetValue(name, out string? known)) return known;
        string? why = LooksLikeTutorial(group)
            ?? (group.Select(member => member.Section).Except([""]).Count() > 1 ? "it has students of several sections" : null)
            ?? (_areMostDivided && !_divided.Contains(Names.Slug(name)) ? "the members of most groups handed in different work" : null);
        return _doubts[name] = why is null ? null : $"it is not clear whether {name} is a team: {why}";
    }

    private string? LooksLikeTutorial(IReadOnlyList<RosterStudent> group) =>
        RosterWords.IsNoTeam(group[0].Group) ? "its name doesn't sound like one"
        : group.Count > SureSizeMax ? $"it has {group.Count} students"
        : _roster.ListsAllGroups && !group[0].Group.StartsWith("team", StringComparison.OrdinalIgnoreCase) ? "the roster lists groups of all kinds"
        : null;
}
