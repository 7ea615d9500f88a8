namespace Labs.Grader.Classes;

/// <summary>Adds what a platform's grade file knows to a roster.</summary>
/// <remarks>
/// <para>A row of the grade file that is certainly a student's is <i>paired</i> with that student, and adds its ids, times and extensions.
/// Any other row is added as a student who is not enrolled.</para>
/// <para>Such a row may still resemble a student without a pair, as 'Ana Lima' resembles 'Ana Maria Lima'. Then it is not clear whose time
/// or extension it has, so each is marked as a possible duplicate of the other.</para>
/// </remarks>
internal sealed class RosterMerger
{
    private readonly Roster _roster;
    private readonly Roster _gradeFile;
    private readonly List<RowMatch> _matches;
    private readonly Dictionary<string, RosterStudent> _pairedRowsByLogin;

    public RosterMerger(Roster roster, Roster gradeFile)
    {
        _roster = roster;
        _gradeFile = gradeFile;
        bool areReordered = roster.Index.AreMostReordered(gradeFile.Members.Select(row => row.Person));
        _matches = [.. gradeFile.Members.Select(row => new RowMatch(row, roster.Index.Find(row.Person, areReordered)))];
        _pairedRowsByLogin = Pair(_matches);
    }

    /// <summary>Returns a roster with the enrolled students, followed by the rows without a pair.</summary>
    public Roster Merge()
    {
        var added = UnpairedRowsAsStudents();
        var duplicatesByLogin = added.ToLookup(row => row.PossibleDuplicate?.Login);
        var paired = _pairedRowsByLogin.Select(pair => new LeftOut(pair.Value.Place, $"it adds ids to {pair.Key}") { IsRoutine = true });
        var note = NameList.Note("In the grade file, but not on the roster", added.Where(row => !row.IsTest).Select(row => row.Label));
        return new Roster([.. _roster.Members.Select(student => Updated(student, duplicatesByLogin)), .. added])
        {
            Sources = [.. _roster.Sources, .. _gradeFile.Sources],
            LeftOut = [.. _roster.LeftOut, .. _gradeFile.LeftOut, .. paired],
            Facts = [.. _roster.Facts, .. _gradeFile.Facts],
            Notes = [.. _roster.Notes, .. _gradeFile.Notes, .. note],
        };
    }

    // Of several rows that fit one student, the one with the student's id is right. If none or several have an id, none is paired.
    private static Dictionary<string, RosterStudent> Pair(List<RowMatch> matches)
    {
        Dictionary<string, RosterStudent> rowsByLogin = [];
        foreach (var rivals in matches.Where(row => row.Match.IsCertain).GroupBy(row => row.Match.Rows[0].Login))
        {
            var best = rivals.Count() == 1 ? rivals : rivals.Where(row => row.Match.By != PersonIndex<RosterStudent>.ByName);
            if (best.ToArray() is [var only]) rowsByLogin.Add(rivals.Key, only.Row);
        }

        return rowsByLogin;
    }

    // No two students may have the same login, so a row whose login is taken gets its place appended.
    private List<RosterStudent> UnpairedRowsAsStudents()
    {
        var logins = _roster.Members.Select(student => student.Login).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var paired = _pairedRowsByLogin.Values.ToHashSet();
        List<RosterStudent> added = [];
        foreach (var (row, match) in _matches.Where(found => !paired.Contains(found.Row)))
        {
            string login = logins.Contains(row.Login) ? $"{row.Login} ({row.Place})" : row.Login;
            logins.Add(row.Login);
            added.Add(row with { IsEnrolled = false, Login = login, PossibleDuplicate = PossibleDuplicateOf(row, match) });
        }

        return added;
    }

    private (string Login, string Doubt)? PossibleDuplicateOf(RosterStudent row, PersonMatch<RosterStudent> match)
    {
        var similar = match.Rows.Concat(_roster.Index.FindSimilar(row.Person.Name));
        if (similar.FirstOrDefault(student => !_pairedRowsByLogin.ContainsKey(student.Login)) is not { } unpaired) return null;
        return (unpaired.Login, $"it is not clear whether {row.Place} and {unpaired.Place} are the same student");
    }

    private RosterStudent Updated(RosterStudent student, ILookup<string?, RosterStudent> duplicatesByLogin)
    {
        if (_pairedRowsByLogin.TryGetValue(student.Login, out var row)) return WithRow(student, row);
        var duplicate = duplicatesByLogin[student.Login].FirstOrDefault();
        return duplicate?.PossibleDuplicate is { } mark ? student with { PossibleDuplicate = (duplicate.Login, mark.Doubt) } : student;
    }

    // The grade file's groups count only if the roster has none at all.
    private RosterStudent WithRow(RosterStudent student, RosterStudent row) => student with
    {
        Person = student.Person.With(row.Person),
        Extensions = [.. student.Extensions, .. row.Extensions],
        OtherRows = [.. student.OtherRows, .. row.Rows()],
        Group = _roster.HasGroups ? student.Group : row.Group,
    };

    /// <summary>A row of the grade file, and the students on the roster that it fits.</summary>
    private sealed record RowMatch(RosterStudent Row, PersonMatch<RosterStudent> Match);
}
