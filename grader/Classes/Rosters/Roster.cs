namespace Labs.Grader.Classes;

/// <summary>The students of a course.</summary>
/// <remarks>
/// <para><see cref="RosterFile"/> reads them from a table, such as a registrar's list or the grade file of a learning platform.
/// <see cref="RosterColumns"/> finds out what each column means, and <see cref="StudentReader"/> reads the rows. <c>People</c> finds a
/// student by id or name, and <c>Sheets</c> has each platform's grade file. To add a platform there, derive from <see cref="GradeSheet"/>,
/// call the new class in its <c>Of</c>, and add the name of the platform's import file to its <c>FileNames</c>. Then describe its file in
/// <c>grader/reference/classes.md</c>.</para>
/// <para>A change must preserve this: the instructor can check how a file was understood. So a roster also says how it was read
/// (<see cref="Facts"/>), which rows were skipped (<see cref="LeftOut"/>), and what is doubtful (<see cref="Notes"/>).</para>
/// </remarks>
internal sealed class Roster(IReadOnlyList<RosterStudent> members)
{
    /// <summary>The roster of a course without one: each submission counts separately.</summary>
    public static readonly Roster None = new([]);

    private readonly Dictionary<string, RosterStudent[]> _groups = GroupsOf(members);

    /// <summary>The students, in the order of the file.</summary>
    public IReadOnlyList<RosterStudent> Members => members;

    /// <summary>Finds students by their ids and names.</summary>
    public PersonIndex<RosterStudent> Index { get; } = new(members, member => member.Person);

    /// <summary>The files that the students were read from.</summary>
    public IReadOnlyList<RosterSource> Sources { get; init; } = [];

    /// <summary>The columns of the file that the students were read from; null unless there is exactly one file.</summary>
    public RosterColumns? Columns => Sources is [var only] ? only.Columns : null;

    /// <summary>The grade file's columns; null without one, or if --roster-sheet has chosen a sheet that may not get the scores.</summary>
    public RosterColumns? GradeFileColumns =>
        Sources.FirstOrDefault(source => source.Columns.Options is { TakesScores: true, Sheet: null })?.Columns;

    /// <summary>The rows that add no student.</summary>
    public IReadOnlyList<LeftOut> LeftOut { get; init; } = [];

    /// <summary>Sentences that say how the files were read.</summary>
    public IReadOnlyList<string> Facts { get; init; } = [];

    /// <summary>Things that the instructor should check, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Whether any student is in a group.</summary>
    public bool HasGroups => _groups.Count > 0;

    /// <summary>Whether any group has several students, so that it matters whether the groups are teams.</summary>
    public bool HasSharedGroups => _groups.Values.Any(group => group.Length > 1);

    /// <summary>Returns the members of a group; none if there is no such group.</summary>
    public IReadOnlyList<RosterStudent> Group(string name) =>
        !HasGroups ? [] : _groups.GetValueOrDefault(Names.Slug(name)) ?? _groups.GetValueOrDefault(Names.Letters(name)) ?? [];

    /// <summary>Whether teams are mostly formed within sections, so that teams of several sections may have one name.</summary>
    public bool HasTeamsBySection { get; } = AreMostTeamsWithinSections(members);

    /// <summary>Lists the teams that a group's name may stand for: one for each section, if several sections have such a team.</summary>
    /// <remarks>For example, Monday and Tuesday may each have a 'Team 1'. Otherwise the list has only the group, which may be
    /// empty.</remarks>
    public IReadOnlyList<IReadOnlyList<RosterStudent>> TeamsCalled(string name)
    {
        var group = Group(name);
        RosterStudent[][] bySection = [.. group.GroupBy(member => member.Section).Select(section => section.ToArray())];
        int sectionsWithTeam = bySection.Count(students => students.Length > 1 && students[0].Section.Length > 0);
        return HasTeamsBySection && sectionsWithTeam > 1 ? bySection : [group];
    }

    /// <summary>Whether a text is the id or the name of a student, or the name of a group.</summary>
    public bool Knows(string text) => members.Count > 0 && (Index.Find(Person.Called(text)).Rows.Count > 0 || Group(text).Count > 0);

    /// <summary>Whether a name is that of a section, or of a group that doesn't sound like a team.</summary>
    public bool IsSection(string name) => Group(name) is [var first, ..]
        ? RosterWords.SoundsLikeTutorial(first.Group)
        : Names.Slug(name) is { Length: > 0 } slug && members.Any(member => Names.Slug(member.Section) == slug);

    /// <summary>Whether a text is a student's number or login, and not an id that a platform made up.</summary>
    public bool HasOwnId(string text) => Index.Find(Person.Called(text)).Rows
        .Any(member => member.Person.Ids.Any(id => id.Kind is IdKind.Number or IdKind.Login && id.Value == text));

    /// <summary>Adds the ids, times and students of a platform's grade file.</summary>
    public Roster With(Roster gradeFile) => members.Count == 0 ? gradeFile : new RosterMerger(this, gradeFile).Merge();

    // Each group is split by section. At least half of the pieces must have more than one student. Without sections, there are no pieces,
    // and nothing speaks against it.
    private static bool AreMostTeamsWithinSections(IReadOnlyList<RosterStudent> members)
    {
        int[] sizes =
        [
            .. members.Where(member => member is { Group.Length: > 0, Section.Length: > 0 })
                .CountBy(member => (member.Section, Names.Slug(member.Group))).Select(piece => piece.Value),
        ];
        return sizes.Count(size => size > 1) >= sizes.Count(size => size == 1);
    }

    // 'Team 7' is also found as 'team7', unless that could be two groups, like 'Team 1-1' and 'Team 11'.
    private static Dictionary<string, RosterStudent[]> GroupsOf(IReadOnlyList<RosterStudent> members)
    {
        var groups = members.GroupBy(member => Names.Slug(member.Group)).Where(group => group.Key.Length > 0)
            .ToDictionary(group => group.Key, group => group.ToArray());
        var spellings = groups.ToLookup(group => Names.Letters(group.Key), group => group.Value);
        foreach (var spelling in spellings.Where(spelling => spelling.Count() == 1)) groups.TryAdd(spelling.Key, spelling.Single());
        return groups;
    }
}

/// <summary>A file from which students were read.</summary>
/// <param name="Sheet">The name of the sheet that was read; null for a text file.</param>
/// <param name="UnreadSheets">The workbook's other sheets, unless the instructor has chosen a sheet or has them ignored.</param>
internal sealed record RosterSource(UserPath File, RosterColumns Columns, string? Sheet, IReadOnlyList<string> UnreadSheets);
