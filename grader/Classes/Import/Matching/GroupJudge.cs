namespace Labs.Grader.Classes;

/// <summary>Spots groups on the roster that may not be teams, even though the lab is done in teams.</summary>
/// <remarks>All members of a team get the points for one member's submission. But a roster's column of groups may have 'Tuesday lab' beside
/// 'Team 7', and a whole tutorial must not get one student's points. So a group is doubted if its name or its size is unusual for a team,
/// and one member's submission then doesn't count for the others without the instructor's decision. Keep these heuristics in step with
/// their description under "Teams" in <c>grader/reference/downloads.md</c>.</remarks>
internal sealed class GroupJudge
{
    // A team may be up to twice as large as the median group, but that limit is clamped between these two sizes.
    private const int AlwaysAcceptedSize = 4;
    private const int TeamSizeMax = 8;

    private readonly Roster _roster;
    private readonly bool _mostAreNumbered;
    private readonly int _acceptedSizeMax;

    public GroupJudge(Roster roster)
    {
        _roster = roster;
        // The slug is a normalized name, so that 'Team 7' and 'team_7' are one group.
        var sizesByGroup = roster.Members.Where(member => member.Group.Length > 0).CountBy(member => NameText.Slug(member.Group)).ToList();
        _mostAreNumbered = sizesByGroup.Count(group => HasNumber(group.Key)) * 2 > sizesByGroup.Count;
        int medianSize = sizesByGroup.Select(group => group.Value).Order().ElementAtOrDefault((sizesByGroup.Count - 1) / 2);
        _acceptedSizeMax = Math.Clamp(2 * medianSize, AlwaysAcceptedSize, TeamSizeMax);
    }

    /// <summary>Returns the reason to doubt that a group is a team, as a clause for a message; null if there is no doubt.</summary>
    /// <param name="name">The name of a group on the roster.</param>
    public string? DoubtAbout(string name)
    {
        // MayMeanNoTeam spots names such as 'not in a team yet', and SoundsLikeTutorial names such as 'Tuesday lab'. IsGroupName finds a
        // word such as 'group', which outweighs the word 'lab', so 'Lab group 3' is accepted.
        if (RosterWords.MayMeanNoTeam(name) || (RosterWords.SoundsLikeTutorial(name) && !NameText.IsGroupName(name)))
            return "its name doesn't look like a team's";

        // Several sections of the course may each have their own 'Team 1'. TeamsCalled lists these teams separately.
        int size = _roster.TeamsCalled(name).Max(team => team.Count);
        if (size > _acceptedSizeMax)
            return $"it has {size} students";

        return _mostAreNumbered && !HasNumber(name) ? "the other teams have numbers" : null;
    }

    private static bool HasNumber(string name) => name.Any(char.IsDigit);
}
