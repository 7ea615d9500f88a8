namespace Labs.Grader.Classes;

/// <summary>Merges a learning platform's grade file into the instructor's roster, so that each student has the ids, submission time and
/// extensions from both files.</summary>
/// <remarks>
/// <para>Both files have been read as a <see cref="Roster"/> of <see cref="RosterStudent"/> records. Here, a <i>student</i> is a record
/// from the roster, and a <i>row</i> is a record from the grade file. Each row is looked up among the students by its ids and name. A row
/// that matches one student with certainty is normally <i>paired</i> with that student, and adds its data to the student's. Any other row
/// becomes an additional student, marked as not enrolled.</para>
/// <para>An unpaired row may still resemble an unpaired student, as 'Ana Lima' resembles 'Ana Maria Lima'. It is then unclear whose time or
/// extension the row holds. The merger doesn't guess, but marks each of the two as a possible duplicate of the other.</para>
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
        // The platform may write all names in another order than the roster, such as with the family name first.
        bool areReordered = roster.Index.AreMostReordered(gradeFile.Members.Select(row => row.Person));
        _matches = [.. gradeFile.Members.Select(row => new RowMatch(row, roster.Index.Find(row.Person, areReordered)))];
        _pairedRowsByLogin = Pair(_matches);
    }

    /// <summary>Returns a new roster with the original roster's students, followed by the grade file's unpaired rows.</summary>
    public Roster Merge()
    {
        var added = UnpairedRowsAsStudents();
        var duplicatesByLogin = added.ToLookup(row => row.PossibleDuplicate?.Login);
        // LeftOut tells the instructor why a row added no student. IsRoutine means that no warning is needed.
        var paired = _pairedRowsByLogin.Select(pair => new LeftOut(pair.Value.Place, $"it adds ids to {pair.Key}") { IsRoutine = true });
        // Canvas's 'Test Student' (IsTest) is expected to be missing from the roster.
        var note =
            NameList.SentenceIfAny("In the grade file, but not on the roster", added.Where(row => !row.IsTest).Select(row => row.Label));
        return new Roster([.. _roster.Members.Select(student => MergeStudent(student, duplicatesByLogin)), .. added])
        {
            Sources = [.. _roster.Sources, .. _gradeFile.Sources],
            LeftOut = [.. _roster.LeftOut, .. _gradeFile.LeftOut, .. paired],
            Facts = [.. _roster.Facts, .. _gradeFile.Facts],
            Notes = [.. _roster.Notes, .. _gradeFile.Notes, .. note],
        };
    }

    // Maps the login of each paired student to the row. A match is certain if it has exactly one candidate and nothing speaks against it.
    // Several rows may still be certain matches for the same student. Then the student is paired only if exactly one of these rivals
    // matched by an id, and not just by name.
    private static Dictionary<string, RosterStudent> Pair(List<RowMatch> matches)
    {
        Dictionary<string, RosterStudent> rowsByLogin = [];
        foreach (var rivals in matches.Where(row => row.Match.IsCertain).GroupBy(row => row.Match.Candidates[0].Login))
        {
            var best = rivals.Count() == 1 ? rivals : rivals.Where(row => row.Match.MatchedBy != PersonIndex<RosterStudent>.ByName);
            if (best.ToArray() is [var only]) rowsByLogin.Add(rivals.Key, only.Row);
        }

        return rowsByLogin;
    }

    // Logins must be unique, so a login that is already taken gets the row's file and line appended.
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

    // Finds an unpaired student who may be the person in an unpaired row, and says so in words for the instructor; null if there is none.
    private (string Login, string Doubt)? PossibleDuplicateOf(RosterStudent row, PersonMatch<RosterStudent> match)
    {
        // Try the candidates of the row's match first, and then the students whose names differ only by extra words, such as a middle name.
        var similar = match.Candidates.Concat(_roster.Index.FindSimilar(row.Person.Name));
        if (similar.FirstOrDefault(student => !_pairedRowsByLogin.ContainsKey(student.Login)) is not { } unpaired) return null;
        return (unpaired.Login, $"it is not clear whether {row.Place} and {unpaired.Place} are the same student");
    }

    // Adds the data of the student's paired row. An unpaired student instead gets a mark that points back to a possible duplicate, if any.
    private RosterStudent MergeStudent(RosterStudent student, ILookup<string?, RosterStudent> duplicatesByLogin)
    {
        if (_pairedRowsByLogin.TryGetValue(student.Login, out var row)) return WithPairedRow(student, row);
        var duplicate = duplicatesByLogin[student.Login].FirstOrDefault();
        return duplicate?.PossibleDuplicate is { } mark ? student with { PossibleDuplicate = (duplicate.Login, mark.Doubt) } : student;
    }

    // Only ids and names are merged. The row's other data, such as its submission time and extensions, stays available through OtherRows.
    // The row's group is used only if the roster has no groups at all.
    private RosterStudent WithPairedRow(RosterStudent student, RosterStudent row) => student with
    {
        Person = student.Person.MergeWith(row.Person),
        OtherRows = [.. student.OtherRows, .. row.Rows()],
        Group = _roster.HasGroups ? student.Group : row.Group,
    };

    /// <summary>A row of the grade file, and the result of looking it up on the roster.</summary>
    private sealed record RowMatch(RosterStudent Row, PersonMatch<RosterStudent> Match);
}
