namespace Labs.Grader.Classes;

/// <summary>Finds a student in a table, such as a submission's author on the roster, and says how far the match can be trusted.</summary>
/// <remarks>
/// <para>A wrong match gives points to the wrong student, so conflicting evidence is reported as a <i>doubt</i> instead of being resolved
/// by a guess. A match is certain only if exactly one row fits and there is no doubt.</para>
/// <para>Ids are tried first, and the name then serves as a cross-check: Ana's number together with Ben's name returns both rows, with a
/// doubt. <see cref="IdHit.DoubtAbout"/> has the other checks. The name alone decides only if no row has any of the ids.</para>
/// </remarks>
/// <typeparam name="T">The type of the rows.</typeparam>
internal sealed class PersonIndex<T>
{
    /// <summary>The value of <see cref="PersonMatch{T}.MatchedBy"/> for a match by name alone.</summary>
    public const string ByName = "name";

    // Within this class and the two indexes, a row is an int: its position in both _rows and _people.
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
    /// <param name="mayBeReordered">Whether the person's source is known to order the words of names differently from the table (see
    /// <see cref="AreMostReordered"/>). If so, a reordered name is a full match.</param>
    public PersonMatch<T> Find(Person person, bool mayBeReordered = false)
    {
        var hits = _ids.HitsOf(person);
        return hits.Count > 0 ? FindByIds(person, hits) : FindByName(person, mayBeReordered || person.IsFamilyFirst);
    }

    /// <summary>Whether a source orders the words of names differently from the table, for example with the family name first.</summary>
    /// <remarks>That is assumed if, of the source's names that match a row, more than half and at least two match only when
    /// reordered.</remarks>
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

    // Each hit is one of the person's ids with the rows that have it, the most reliable id first. The right row must appear in every hit.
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

    // The ids point to exactly one row. Checks whether the name casts doubt on that row.
    private PersonMatch<T> CheckAgainstName(Person person, List<IdHit> hits, int row)
    {
        var hit = hits[0];
        string by = hit.Id.KindInWords;

        // If only a folder's name is known, that text is both the person's name and the id. Once it has matched as an id, such as a login,
        // it is not expected to resemble the row's name. But if it has letters, it could still be the name of another student.
        bool nameIsTheId = person.Name == hit.Id.Value;
        if (nameIsTheId && !person.Name.Any(char.IsLetter))
            return Match([row], by, hit.DoubtAbout(person, _people[row], NameSimilarity.Unknown));

        var likeness = _names.LikenessOf(person.Name, row);
        int[] rivalRows = [.. RowsWithBetterName(person.Name, likeness, nameIsTheId)];
        if (rivalRows.Length > 0)
            return Match([row, .. rivalRows], by, $"the {by} belongs to one student, but the name is that of another");

        string? doubt = hit.DoubtAbout(person, _people[row], nameIsTheId ? NameSimilarity.Unknown : likeness);
        return Match([row], by, doubt) with { RestsOnNumber = hits.Count == 1 && hit.Id.IsNumber && likeness == NameSimilarity.Partly };
    }

    // Finds the rows that the name fits better than it fits the row found by id, whose likeness is toBeat. If the name is really an id,
    // only rows with exactly the same letters in the same order count.
    private IEnumerable<int> RowsWithBetterName(string name, NameSimilarity toBeat, bool nameIsTheId)
    {
        if (toBeat == NameSimilarity.Same) return [];
        if (nameIsTheId) return _names.HitsOf(name).Where(hit => !hit.IsReordered).Select(hit => hit.Row);
        return _names.SimilarRows(name).Where(row => _names.LikenessOf(name, row) > toBeat);
    }

    private PersonMatch<T> FindByName(Person person, bool mayBeReordered)
    {
        // The index ignores word boundaries, so compare the words too: 'Li Nan' is not 'Lin An'. Then prefer rows with the same word order.
        var hits = _names.HitsOf(person.Name)
            .FindAll(hit => _names.LikenessOf(person.Name, hit.Row) is NameSimilarity.Same or NameSimilarity.Unknown);
        if (!mayBeReordered && hits.Exists(hit => !hit.IsReordered))
            hits.RemoveAll(hit => hit.IsReordered);

        string? doubt = hits is [var only] ? DoubtAboutName(person, only, mayBeReordered) : null;
        return Match(hits.Select(hit => hit.Row), ByName, doubt);
    }

    private string? DoubtAboutName(Person person, NameHit hit, bool mayBeReordered)
    {
        if (person.ConflictWith(_people[hit.Row]) is { } conflict)
            return $"the name matches, but the {conflict.KindInWords} differs";

        // 'Lin Yang' and 'Yang Lin' may be two students. This doubt is raised only for names in Latin letters.
        bool orderMatters = !mayBeReordered && person.Name.Any(char.IsAsciiLetter);
        return hit.IsReordered && orderMatters ? "the name matches only if its words are reordered" : null;
    }

    private PersonMatch<T> Match(IEnumerable<int> rows, string by, string? doubt) =>
        new([.. rows.Distinct().Select(row => _rows[row])], by) { Doubt = doubt };
}

/// <summary>The result of looking up a student in a table.</summary>
/// <param name="Candidates">The candidate rows: none if nothing fits, and several if the evidence is ambiguous or contradictory.</param>
/// <param name="MatchedBy">What matched, in words for messages, such as "login" or "name".</param>
internal sealed record PersonMatch<T>(IReadOnlyList<T> Candidates, string MatchedBy)
{
    /// <summary>Why the match is only a guess, such as a different student number; null if nothing speaks against it.</summary>
    public string? Doubt { get; init; }

    /// <summary>Whether the only evidence is a single number, while the names agree only in part, as those of relatives do.</summary>
    public bool RestsOnNumber { get; init; }

    /// <summary>Whether exactly one row fits, without a doubt. A caller may still distrust the match if <see cref="RestsOnNumber"/> is
    /// set.</summary>
    public bool IsCertain => Candidates.Count == 1 && Doubt is null;
}
