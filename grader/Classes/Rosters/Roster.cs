using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>The students of a course, with the lookups by id, name and group that are needed to match submissions with them.</summary>
/// <remarks>
/// <para><see cref="RosterFile"/> reads a roster from a table, such as a registrar's list or a <i>grade file</i> (the table of grades from
/// a learning platform). <see cref="RosterColumns"/> works out what each column means, and <see cref="StudentReader"/> reads the rows. That
/// involves guessing, and the instructor must be able to check the guesses. So a roster also says how it was read (<see cref="Facts"/>),
/// which rows were skipped (<see cref="LeftOut"/>), and what is doubtful (<see cref="Notes"/>).</para>
/// <para>A <i>section</i> is a subdivision of the class, such as the Monday tutorial. A <i>group</i> is the students who have the same
/// group name. It is a <i>team</i> only if its members submit together, since a group may also be just a tutorial.</para>
/// <para>The subfolder <c>People</c> finds a student by id or name, and <c>Sheets</c> has each platform's grade file. To support another
/// platform, derive from <see cref="GradeSheet"/>, call the new class in <c>GradeSheet.Recognize</c>, and add the name of the platform's
/// import file to <c>GradeSheet.FileNames</c>. Then describe the file in <c>grader/reference/classes.md</c>.</para>
/// </remarks>
internal sealed class Roster(IReadOnlyList<RosterStudent> members)
{
    /// <summary>The empty roster, for a class that is graded without one. Each submission then counts separately.</summary>
    public static readonly Roster None = new([]);

    private const int QuotedRowsMax = 20;

    private readonly Dictionary<string, RosterStudent[]> _groupsByName = IndexGroups(members);

    /// <summary>The students, in the order of the file.</summary>
    public IReadOnlyList<RosterStudent> Members => members;

    /// <summary>Finds students by their ids and names.</summary>
    public PersonIndex<RosterStudent> Index { get; } = new(members, member => member.Person);

    /// <summary>Finds students by what Labs calls them in its output.</summary>
    public PrintedNames Printed => LazyInitializer.EnsureInitialized(ref field, () => new(members));

    /// <summary>The files that the students were read from.</summary>
    public IReadOnlyList<RosterSource> Sources { get; init; } = [];

    /// <summary>The columns of the file that the students were read from; null unless there is exactly one file.</summary>
    public RosterColumns? Columns => Sources is [var only] ? only.Columns : null;

    /// <summary>The columns of the grade file that gets the scores; null if there is no such file.</summary>
    /// <remarks>It is also null if <c>--roster-sheet</c> has chosen one sheet of that workbook (<c>Sheet</c> is set), because the scores
    /// may go to another sheet.</remarks>
    public RosterColumns? GradeFileColumns =>
        Sources.FirstOrDefault(source => source.Columns.Options is { TakesScores: true, Sheet: null })?.Columns;

    /// <summary>The rows that add no student.</summary>
    public IReadOnlyList<LeftOut> LeftOut { get; init; } = [];

    /// <summary>Sentences that say how the files were read.</summary>
    public IReadOnlyList<string> Facts { get; init; } = [];

    /// <summary>Things that the instructor should check, one sentence each.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Whether any student is in a group.</summary>
    public bool HasGroups => _groupsByName.Count > 0;

    /// <summary>Whether any group has several students, so that it matters whether the groups are teams.</summary>
    public bool HasSharedGroups => _groupsByName.Values.Any(group => group.Length > 1);

    /// <summary>The columns and sheets that are not read.</summary>
    public IReadOnlyList<UnreadPart> Unread => field ??= [.. UnreadPart.AllOf(this)];

    /// <summary>Quotes the skipped rows that have text, in one sentence each.</summary>
    public IEnumerable<string> SkippedText()
    {
        // Rows with words come first, so that a long run of rows that are merely numbered can't crowd out a remark.
        LeftOut[] rows = [.. LeftOut.Where(row => row.Cells.Count > 0).OrderBy(row => !row.Cells.Any(cell => cell.Any(char.IsLetter)))];
        foreach (var row in rows.Take(QuotedRowsMax)) yield return $"{row.Name} is skipped: {row.ReasonAndCells}.";
        if (rows.Length > QuotedRowsMax)
            yield return $"Further skipped rows: {rows.Length - QuotedRowsMax:N0}. With --out, matching.csv quotes them all.";
    }

    /// <summary>Returns the members of a group; empty if there is no such group.</summary>
    /// <remarks>Case and punctuation don't matter: 'Team 7' is looked up by its <i>slug</i>, 'team-7', and then as 'team7'.</remarks>
    public IReadOnlyList<RosterStudent> MembersOfGroup(string name) =>
        !HasGroups ? [] : _groupsByName.GetValueOrDefault(NameText.Slug(name))
            ?? _groupsByName.GetValueOrDefault(NameText.LettersAndDigits(name)) ?? [];

    /// <summary>Whether teams are mostly formed within sections, so that different sections may be using the same team names.</summary>
    public bool HasTeamsBySection { get; } = AreMostTeamsWithinSections(members);

    /// <summary>Lists the teams that a group name may stand for. Usually that is just the whole group, which is empty for an unknown
    /// name.</summary>
    /// <remarks>But the Monday and Tuesday sections may each have a 'Team 1'. If <see cref="HasTeamsBySection"/>, and at least two sections
    /// have several of the group's members each, the group is split by section.</remarks>
    public IReadOnlyList<IReadOnlyList<RosterStudent>> TeamsCalled(string name)
    {
        var group = MembersOfGroup(name);
        RosterStudent[][] bySection = [.. group.GroupBy(member => member.Section).Select(section => section.ToArray())];
        int sectionsWithTeam = bySection.Count(students => students.Length > 1 && students[0].Section.Length > 0);
        return HasTeamsBySection && sectionsWithTeam > 1 ? bySection : [group];
    }

    /// <summary>Whether a text is the id or the name of a student, or the name of a group.</summary>
    public bool Knows(string text) =>
        members.Count > 0 && (Index.Find(Person.FromNameOrId(text)).Candidates.Count > 0 || MembersOfGroup(text).Count > 0);

    /// <summary>Whether a name stands for a section.</summary>
    /// <remarks>Groups are checked first. A group's name stands for a section only if it sounds like a tutorial's, as 'Monday'
    /// does.</remarks>
    public bool IsSection(string name) => MembersOfGroup(name) is [var first, ..]
        ? RosterWords.SoundsLikeTutorial(first.Group)
        : NameText.Slug(name) is { Length: > 0 } slug && members.Any(member => NameText.Slug(member.Section) == slug);

    /// <summary>Whether a text is a student's number or login, and not an id that a platform made up.</summary>
    public bool HasOwnId(string text) => Index.Find(Person.FromNameOrId(text)).Candidates
        .Any(member => member.Person.Ids.Any(id => id.Kind is IdKind.Number or IdKind.Login && id.Value == text));

    /// <summary>Returns this roster merged with the ids, submission times and additional students of a platform's grade file.</summary>
    public Roster MergeWith(Roster gradeFile) => members.Count == 0 ? gradeFile : new RosterMerger(this, gradeFile).Merge();

    // Splits each group by section, and counts the sizes of the pieces. A team within one section stays whole, whereas a team that spans
    // sections tends to break into single students. So the result is true if at least half of the pieces have several students. It is also
    // true without sections, because there are no pieces then.
    private static bool AreMostTeamsWithinSections(IReadOnlyList<RosterStudent> members)
    {
        int[] sizes =
        [
            .. members.Where(member => member is { Group.Length: > 0, Section.Length: > 0 })
                .CountBy(member => (member.Section, NameText.Slug(member.Group))).Select(piece => piece.Value),
        ];
        return sizes.Count(size => size > 1) >= sizes.Count(size => size == 1);
    }

    // Each group is indexed by its slug, as in 'team-7', and also by its compact name, 'team7'. The compact name is left out if it is
    // ambiguous, as for 'Team 1-1' and 'Team 11'.
    private static Dictionary<string, RosterStudent[]> IndexGroups(IReadOnlyList<RosterStudent> members)
    {
        var groups = members.GroupBy(member => NameText.Slug(member.Group)).Where(group => group.Key.Length > 0)
            .ToDictionary(group => group.Key, group => group.ToArray());
        var byCompactName = groups.ToLookup(group => NameText.LettersAndDigits(group.Key), group => group.Value);
        foreach (var sameName in byCompactName.Where(sameName => sameName.Count() == 1))
            groups.TryAdd(sameName.Key, sameName.Single());
        return groups;
    }
}

/// <summary>A file from which students were read.</summary>
/// <param name="Sheet">The name of the sheet that was read; null for a text file.</param>
/// <param name="OtherSheets">The workbook's other sheets.</param>
internal sealed record RosterSource(UserPath File, RosterColumns Columns, string? Sheet, IReadOnlyList<OtherSheet> OtherSheets)
{
    /// <summary>The file's name without its folder.</summary>
    public string FileName => Path.GetFileName(File.Shown);

    /// <summary>The other visible sheets, unless the instructor has chosen a sheet or said to ignore them.</summary>
    public IEnumerable<OtherSheet> UnknownSheets =>
        OtherSheets.Where(other => !other.IsHidden && Columns.Options.Sheet is null && !Columns.Options.IgnoresSheet(other.Name));
}
