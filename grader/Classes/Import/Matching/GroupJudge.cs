namespace Labs.Grader.Classes;

/// <summary>Finds the groups that may be no teams, although the lab is done in teams.</summary>
/// <remarks>A column of groups may have 'Tuesday lab' beside 'Team 7', and a whole tutorial must not get one student's points. The
/// instructor finds these rules under "Teams" in <c>grader/reference/downloads.md</c>.</remarks>
internal sealed class GroupJudge
{
    // A team may be twice as large as the usual group, but that limit is kept between these two sizes.
    private const int AlwaysAcceptedSize = 4;
    private const int TeamSizeMax = 8;

    private readonly Roster _roster;
    private readonly bool _mostAreNumbered;
    private readonly int _sizeMax;

    public GroupJudge(Roster roster)
    {
        _roster = roster;
        var sizes = roster.Members.Where(member => member.Group.Length > 0).CountBy(member => Names.Slug(member.Group)).ToList();
        _mostAreNumbered = sizes.Count(group => HasNumber(group.Key)) * 2 > sizes.Count;
        int medianSize = sizes.Select(group => group.Value).Order().ElementAtOrDefault((sizes.Count - 1) / 2);
        _sizeMax = Math.Clamp(2 * medianSize, AlwaysAcceptedSize, TeamSizeMax);
    }

    /// <summary>Returns the reason to doubt that a group is a team, as a clause; null if there is no doubt.</summary>
    public string? DoubtAbout(string name)
    {
        // A word such as 'group' outweighs one that suggests a tutorial, as in 'Lab group 3'.
        if (RosterWords.MayMeanNoTeam(name) || (RosterWords.SoundsLikeTutorial(name) && !Names.IsOfGroup(name)))
            return "its name doesn't look like a team's";

        // The name may be that of a team in each section.
        int size = _roster.TeamsCalled(name).Max(team => team.Count);
        if (size > _sizeMax)
            return $"it has {size} students";

        return _mostAreNumbered && !HasNumber(name) ? "the other teams have numbers" : null;
    }

    private static bool HasNumber(string name) => name.Any(char.IsDigit);
}
