namespace Labs.Grader.Classes;

/// <summary>The students of a course.</summary>
/// <remarks>
/// <para><see cref="RosterFile"/> reads them from a table, such as a registrar's list or the grade file of a learning platform.
/// <see cref="RosterColumns"/> finds out what each column means, <c>People</c> finds a student by id or name, and <c>Sheets</c> has each
/// platform's grade file. To add a platform there, derive from <see cref="GradeSheet"/>, and add the class to its <c>Of</c> and
/// <c>FileNames</c>. Then describe its file in <c>grader/reference/classes.md</c>.</para>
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

    /// <summary>Whether the column of groups lists all that a student is in, as Moodle's list of participants does.</summary>
    public bool ListsAllGroups { get; init; }

    /// <summary>The columns of the file that the students were read from; null unless there is exactly one file.</summary>
    public RosterColumns? Columns { get; init; }

    /// <summary>The rows that add no student.</summary>
    public IReadOnlyList<LeftOut> LeftOut { get; init; } = [];

    /// <summary>Sentences that say how the files were read.</summary>
    public IReadOnlyList<string> Facts { get; init; } = [];

    /// <summary>Things that the instructor should check, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Returns the members of a group; none if there is no such group.</summary>
    public IReadOnlyList<RosterStudent> Group(string name) =>
        _groups.Count == 0 ? [] : _groups.GetValueOrDefault(Names.Slug(name)) ?? _groups.GetValueOrDefault(Names.Letters(name)) ?? [];

    /// <summary>Whether teams are mostly formed within sections, so that teams of several sections may have one name.</summary>
    public bool HasTeamsBySection { get; } = members.Where(member => member is { Group.Length: > 0, Section.Length: > 0 })
        .CountBy(member => (member.Section, Names.Slug(member.Group))).Sum(part => part.Value > 1 ? 1 : -1) >= 0;

    /// <summary>Lists the teams that a group's name may stand for: one for each section, if several sections have such a team.</summary>
    public IReadOnlyList<IReadOnlyList<RosterStudent>> TeamsCalled(string name) =>
        Group(name).GroupBy(member => member.Section).Select(part => part.ToArray()).ToArray() is var parts
        && HasTeamsBySection && parts.Count(part => part is [{ Section.Length: > 0 }, _, ..]) > 1 ? parts : [Group(name)];

    /// <summary>Whether a text is the id or the name of a student, or the name of a group.</summary>
    public bool Knows(string text) => members.Count > 0 && (Index.Find(Person.Called(text)).Rows.Count > 0 || Group(text).Count > 0);

    /// <summary>Whether a name is that of a section, or of a group that doesn't sound like a team.</summary>
    public bool IsSection(string name) => Group(name) is [var first, ..]
        ? RosterWords.IsNoTeam(first.Group)
        : Names.Slug(name) is { Length: > 0 } slug && members.Any(member => Names.Slug(member.Section) == slug);

    /// <summary>Whether a text is a student's number or login, and not an id that a platform made up.</summary>
    public bool HasOwnId(string text) => Index.Find(Person.Called(text)).Rows
        .Any(member => member.Person.Ids.Any(id => id.Kind is IdKind.Number or IdKind.Login && id.Value == text));

    /// <summary>Adds the ids, times and students of a platform's grade file.</summary>
    public Roster With(Roster other)
    {
        if (members.Count == 0) return other;
        bool areTurned = Index.AreTurned(other.Members.Select(row => row.Person));
        var matches = other.Members.Select(row => (Row: row, Match: Index.Find(row.Person, areTurned))).ToList();
        var same = matches.Where(one => one.Match.IsCertain)
            .GroupBy(one => one.Match.Rows[0].Login)
            // Of two rows that fit one student, the one with the student's id is right.
            .Select(rows =>
                (rows.Key, Rows: rows.Where(one => rows.Count() == 1 || one.Match.By != PersonIndex<RosterStudent>.ByName).ToArray()))
            .Where(one => one.Rows.Length == 1)
            .ToDictionary(one => one.Key, one => one.Rows[0].Row);
        var logins = members.Select(member => member.Login).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var known = same.Values.ToHashSet();
        // If it is not clear whether a row is a student's, then neither is the student's time or extension.
        RosterStudent[] added =
        [
            .. matches.Where(one => !known.Contains(one.Row)).Select(one => one.Row with
            {
                IsEnrolled = false,
                Login = logins.Add(one.Row.Login) ? one.Row.Login : $"{one.Row.Login} ({one.Row.Place})",
                Twin = one.Match.Rows.Concat(Index.Similar(one.Row.Person.Name))
                    .FirstOrDefault(member => !same.ContainsKey(member.Login)) is { } twin
                    ? (twin.Login, $"it is not clear whether {one.Row.Place} and {twin.Place} are the same student")
                    : null,
            }),
        ];
        var twins = added.Where(row => row.Twin is not null)
            .ToLookup(row => row.Twin!.Value.Login, row => (row.Login, row.Twin!.Value.Doubt));
        var merged = members.Select(member => same.TryGetValue(member.Login, out var row) ? Merged(member, row)
            : twins.Contains(member.Login) ? member with { Twin = twins[member.Login].First() }
            : member);
        var used = same.Select(one => new LeftOut(one.Value.Place, $"it adds ids to {one.Key}") { IsRoutine = true });
        var note = NameList.Note("In the grade file, but not on the roster", added.Where(row => !row.IsTest).Select(row => row.Label));
        return new Roster([.. merged, .. added])
        {
            ListsAllGroups = _groups.Count == 0 ? other.ListsAllGroups : ListsAllGroups,
            LeftOut = [.. LeftOut, .. other.LeftOut, .. used],
            Facts = [.. Facts, .. other.Facts],
            Notes = [.. Notes, .. other.Notes, .. note],
        };
    }

    private RosterStudent Merged(RosterStudent member, RosterStudent row) => member with
    {
        Person = member.Person.With(row.Person),
        Extensions = [.. member.Extensions, .. row.Extensions],
        OtherRows = [.. member.OtherRows, .. row.Rows()],
        Group = _groups.Count == 0 ? row.Group : member.Group,
    };

    // 'Team 7' is also found as 'team7', unless that could be two groups, like 'Team 1-1' and 'Team 11'.
    private static Dictionary<string, RosterStudent[]> GroupsOf(IReadOnlyList<RosterStudent> members)
    {
        var groups = members.GroupBy(member => Names.Slug(member.Group)).Where(group => group.Key.Length > 0)
            .ToDictionary(group => group.Key, group => group.ToArray());
        var spellings = groups.ToLookup(group => Names.Letters(group.Key), group => group.Value);
        foreach (var same in spellings.Where(same => same.Count() == 1)) groups.TryAdd(same.Key, same.Single());
        return groups;
    }
}
