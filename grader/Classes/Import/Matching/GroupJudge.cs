namespace Labs.Grader.Classes;

/// <summary>Judges whether a group of the roster is a team, or rather a tutorial group, whose members work alone.</summary>
/// <remarks>There are three outcomes: a group is no team (<see cref="MayBeTeam"/>), a doubtful one (<see cref="DoubtAbout"/>), or a team.
/// Even <c>--teams yes</c> leaves doubts, because a column of groups may have 'Tuesday lab' beside 'Team 7'. The instructor finds these
/// rules under "Teams" in <c>grader/reference/downloads.md</c>.</remarks>
internal sealed class GroupJudge
{
    /// <summary>A larger group is no team. With <c>--teams yes</c>, it is a doubtful one.</summary>
    private const int TeamSizeMax = 8;

    // Up to this size, the size is never a reason for doubt.
    private const int UndoubtedSizeMax = 4;

    private readonly Roster _roster;
    private readonly TeamsOption _option;
    private readonly HashSet<string> _slugsWithDifferentWork;
    private readonly bool _mostHaveDifferentWork;
    private readonly bool _mostAreNumbered;
    private readonly int _medianSize;

    /// <param name="directClaims">The claims of the students whom the submissions name.</param>
    public GroupJudge(Roster roster, IEnumerable<Claim> directClaims, TeamsOption option)
    {
        (_roster, _option) = (roster, option);

        var workByGroup = directClaims
            .Where(claim => claim is { Kind: ClaimKind.SoleAuthor, Member.Group.Length: > 0, Submission.MayHaveWork: true })
            .DistinctBy(claim => claim.Member.Login)
            .ToLookup(claim => Names.Slug(claim.Member.Group), claim => Teams.WorkKeyOf(claim.Submission));
        _slugsWithDifferentWork = [.. workByGroup.Where(work => work.Distinct().Count() > 1).Select(work => work.Key)];
        _mostHaveDifferentWork = workByGroup.Count > 1 && _slugsWithDifferentWork.Count * 2 > workByGroup.Count;

        var sizes = roster.Members.Where(member => member.Group.Length > 0).CountBy(member => Names.Slug(member.Group)).ToList();
        _mostAreNumbered = sizes.Count(group => HasNumber(group.Key)) * 2 > sizes.Count;
        _medianSize = sizes.Select(group => group.Value).Order().ElementAtOrDefault((sizes.Count - 1) / 2);
    }

    // With --teams yes, a team may be up to twice as large as the usual group.
    private int SizeWithoutDoubt =>
        _option == TeamsOption.Yes ? Math.Clamp(2 * _medianSize, UndoubtedSizeMax, TeamSizeMax) : UndoubtedSizeMax;

    /// <summary>The test for a group after which a folder is named. It ignores the weaker signs of <see cref="SignOfTutorial"/>.</summary>
    public static bool HasSizeOrNameOfTutorial(string name, int size) => size > TeamSizeMax || RosterWords.SoundsLikeTutorial(name);

    /// <summary>Whether two members of a group have handed in different work under their own names.</summary>
    public bool HasDifferentWork(string groupName) => _slugsWithDifferentWork.Contains(Names.Slug(groupName));

    /// <summary>Whether a group may be a team. If not, its members are graded separately, without a question.</summary>
    public bool MayBeTeam(IReadOnlyList<RosterStudent> group)
    {
        if (_option != TeamsOption.NotGiven)
            return _option == TeamsOption.Yes;

        // Different work alone is not enough: in what looks like a team, it may be two versions, of which the instructor chooses one.
        string name = group[0].Group;
        bool isTutorial = HasDifferentWork(name) && SignOfTutorial(name) is not null;
        return group.Count <= TeamSizeMax && !isTutorial;
    }

    /// <summary>For a group that passes <see cref="MayBeTeam"/>, returns the reason to doubt that it is a team, as a clause; null if there
    /// is no doubt.</summary>
    public string? DoubtAbout(IReadOnlyList<RosterStudent> group)
    {
        string name = group[0].Group;
        if (SignOfTutorial(name) is { } sign) return sign;
        if (_mostAreNumbered && !HasNumber(name)) return "the other teams have numbers";
        if (_option == TeamsOption.NotGiven && _mostHaveDifferentWork) return "the members of most groups submitted different work";
        return null;
    }

    /// <summary>Names the groups whose members share no submission, unless the instructor has said so; in at most one sentence.</summary>
    public IEnumerable<string> Notes()
    {
        if (_option != TeamsOption.NotGiven) return [];

        var separate =
            from name in _roster.Members.Select(member => member.Group).DistinctBy(Names.Slug)
            let members = _roster.Group(name)
            where members.Count > 1
            where !MayBeTeam(members) || (_mostHaveDifferentWork && HasDifferentWork(name))
            select name;
        return NameList.Note(
            $"These groups are not teams, because they have more than {TeamSizeMax} students, or their members submitted different work",
            separate);
    }

    private static bool HasNumber(string name) => name.Any(char.IsDigit);

    // Returns the first sign as a clause; null if there is none.
    private string? SignOfTutorial(string name)
    {
        if (!SoundsLikeTeam(name))
            return "its name doesn't look like a team's";

        // The name may be that of a team in each section.
        int size = _roster.TeamsCalled(name).Max(team => team.Count);
        if (size > SizeWithoutDoubt)
            return $"it has {size} students";

        bool isCalledTeam = name.StartsWith("team", StringComparison.OrdinalIgnoreCase);
        return _option != TeamsOption.Yes && _roster.ListsAllGroups && !isCalledTeam ? "the roster lists groups of all kinds" : null;
    }

    // With --teams yes, a word such as 'group' outweighs one that suggests a tutorial, as in 'Lab group 3'.
    private bool SoundsLikeTeam(string name)
    {
        if (RosterWords.MayMeanNoTeam(name)) return false;
        return !RosterWords.SoundsLikeTutorial(name) || (_option == TeamsOption.Yes && Names.IsOfGroup(name));
    }
}

/// <summary>What the instructor has said with <c>--teams</c>.</summary>
internal enum TeamsOption
{
    /// <summary>Nothing, so the roster and the submissions decide.</summary>
    NotGiven,

    /// <summary>The lab is done in teams.</summary>
    Yes,

    /// <summary>Each student works alone.</summary>
    No,
}
