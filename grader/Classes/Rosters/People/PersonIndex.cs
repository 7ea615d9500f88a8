namespace Labs.Grader.Classes;

/// <summary>Finds students in a table, by all their ids and their names.</summary>
/// <remarks>A match is certain if exactly one row fits, and nothing important speaks against it (see <c>IdHit.DoubtAbout</c>). The ids are
/// tried first, and the name must then not speak against them: Ana's number beside Ben's name finds both rows, with a doubt. The name alone
/// decides only if no row has any of the ids.</remarks>
/// <typeparam name="T">The type of the rows.</typeparam>
internal sealed class PersonIndex<T>
{
    /// <summary>The word for a match that no id confirms.</summary>
    public const string ByName = "name";

    // A row's number is its index in both lists.
    private readonly IReadOnlyList<T> _rows;
    private readonly Person[] _people;
    private readonly IdIndex _ids;
    private readonly NameIndex _names;

    public PersonIndex(IReadOnlyList<T> rows, Func<T, Person> personOf)
    {
        _rows = rows;
        _people = [.. rows.Select(personOf)];
        _ids = new IdIndex(_people);
        _names = new NameIndex(_people);
    }

    /// <summary>Finds the rows that fit a student best.</summary>
    /// <param name="mayBeReordered">Whether another order of the name's words is as good as the table's; see
    /// <see cref="AreMostReordered"/>.</param>
    public PersonMatch<T> Find(Person person, bool mayBeReordered = false)
    {
        var hits = _ids.HitsOf(person);
        return hits.Count > 0 ? FindByIds(person, hits) : FindByName(person, mayBeReordered || person.IsFamilyFirst);
    }

    /// <summary>Whether a source writes the words of names in another order than the table: most of its names that fit a row, and at least
    /// two, fit only that way.</summary>
    public bool AreMostReordered(IEnumerable<Person> people)
    {
        var hitsOfEach = people.Select(person => _names.HitsOf(person.Name)).Where(hits => hits.Count > 0).ToList();
        int reordered = hitsOfEach.Count(hits => hits.TrueForAll(hit => hit.IsReordered));
        return reordered > 1 && reordered * 2 > hitsOfEach.Count;
    }

    /// <inheritdoc cref="NameIndex.SimilarRows"/>
    public IReadOnlyList<T> FindSimilar(string name) => [.. _names.SimilarRows(name).Select(row => _rows[row])];

    /// <inheritdoc cref="NameIndex.HasWord"/>
    public bool HasWord(string word) => _names.HasWord(word);

    // The first hit is that of the most reliable id.
    private PersonMatch<T> FindByIds(Person person, List<IdHit> hits)
    {
        string by = hits[0].Id.KindInWords;
        int[] rowsWithAllIds = Array.FindAll(hits[0].Rows, row => hits.TrueForAll(hit => hit.Rows.Contains(row)));
        return rowsWithAllIds switch
        {
            [] => Match(hits.SelectMany(hit => hit.Rows), by, "the ids belong to different students"),
            [var only] => CheckAgainstName(person, hits, only),
            _ => Match(rowsWithAllIds, by, doubt: null),
        };
    }

    private PersonMatch<T> CheckAgainstName(Person person, List<IdHit> hits, int row)
    {
        var hit = hits[0];
        string by = hit.Id.KindInWords;

        // A folder's name serves as both name and id. If it is a row's id, it says nothing about that row's name. But if it has letters,
        // it may be the name of another row.
        bool nameIsTheId = person.Name == hit.Id.Value;
        if (nameIsTheId && !person.Name.Any(char.IsLetter))
            return Match([row], by, hit.DoubtAbout(person, _people[row], Likeness.Unknown));

        var likeness = _names.LikenessOf(person.Name, row);
        int[] namesakes = [.. RowsWithBetterName(person.Name, likeness, nameIsTheId)];
        if (namesakes.Length > 0)
            return Match([row, .. namesakes], by, $"the {by} belongs to one student, but the name is that of another");

        string? doubt = hit.DoubtAbout(person, _people[row], nameIsTheId ? Likeness.Unknown : likeness);
        return Match([row], by, doubt) with { RestsOnNumber = hits.Count == 1 && hit.Id.IsNumber && likeness == Likeness.Partly };
    }

    // The rows that a name fits better than the row that the ids have found.
    private IEnumerable<int> RowsWithBetterName(string name, Likeness toBeat, bool nameIsTheId)
    {
        if (toBeat == Likeness.Same) return [];
        if (nameIsTheId) return _names.HitsOf(name).Where(hit => !hit.IsReordered).Select(hit => hit.Row);
        return _names.SimilarRows(name).Where(row => _names.LikenessOf(name, row) > toBeat);
    }

    private PersonMatch<T> FindByName(Person person, bool mayBeReordered)
    {
        // The same letters are not enough: 'Li Nan' is not 'Lin An'.
        var hits = _names.HitsOf(person.Name).FindAll(hit => _names.LikenessOf(person.Name, hit.Row) is Likeness.Same or Likeness.Unknown);
        if (!mayBeReordered && hits.Exists(hit => !hit.IsReordered))
            hits.RemoveAll(hit => hit.IsReordered);

        string? doubt = hits is [var only] ? DoubtAboutName(person, only, mayBeReordered) : null;
        return Match(hits.Select(hit => hit.Row), ByName, doubt);
    }

    private string? DoubtAboutName(Person person, NameHit hit, bool mayBeReordered)
    {
        if (person.ConflictWith(_people[hit.Row]) is { } conflict)
            return $"the name matches, but the {conflict.KindInWords} differs";

        // 'Lin Yang' and 'Yang Lin' may be two students, but only in Latin letters.
        bool orderMatters = !mayBeReordered && person.Name.Any(char.IsAsciiLetter);
        return hit.IsReordered && orderMatters ? "the name matches only if its words are reordered" : null;
    }

    private PersonMatch<T> Match(IEnumerable<int> rows, string by, string? doubt) =>
        new([.. rows.Distinct().Select(row => _rows[row])], by) { Doubt = doubt };
}

/// <summary>The rows of a table that fit a student.</summary>
/// <param name="Rows">The rows; none if nothing fits.</param>
/// <param name="By">What fits, such as "login" or "name".</param>
internal sealed record PersonMatch<T>(IReadOnlyList<T> Rows, string By)
{
    /// <summary>Why the match is only a guess, such as a different student number; null if nothing speaks against it.</summary>
    public string? Doubt { get; init; }

    /// <summary>Whether one number is all that fits, and the names share only a word, as those of relatives do.</summary>
    public bool RestsOnNumber { get; init; }

    /// <summary>Whether exactly one row fits, without a doubt. A caller may still distrust a match that only rests on a number.</summary>
    public bool IsCertain => Rows.Count == 1 && Doubt is null;
}
