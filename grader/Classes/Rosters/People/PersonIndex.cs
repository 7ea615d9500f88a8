namespace Labs.Grader.Classes;

/// <summary>Finds a student in a table, such as a submission's author on the roster, and says how far the match can be trusted.</summary>
/// <remarks>
/// <para>A wrong match gives points to the wrong student, so conflicting evidence is reported as a <i>doubt</i> instead of being resolved
/// by a guess. A match is certain only if exactly one row fits and there is no doubt.</para>
/// <para>Ids are tried first, and the name then serves as a cross-check: Ana's number together with Ben's name returns both rows, with a
/// doubt. The name alone decides only if no row has any of the ids.</para>
/// <para>The <i>likeness</i> of two names is a <see cref="NameSimilarity"/>. From worst to best, it is <c>Different</c>,
/// <c>OtherScript</c>, <c>Unknown</c> (there is no name to compare), <c>Partly</c> (a shared word), <c>Within</c> (only extra words, such
/// as a middle name), or <c>Same</c>.</para>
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

    /// <inheritdoc cref="NameIndex.RowsWithWord"/>
    public IEnumerable<T> FindByWord(string word) => _names.RowsWithWord(word).Select(row => _rows[row]);

    /// <inheritdoc cref="NameIndex.HasWord"/>
    public bool HasWord(string word) => _names.HasWord(word);

    // Each hit is one of the person's ids with the rows that have it, the most reliable id first. The right row must appear in every hit.
    private PersonMatch<T> FindByIds(Person person, List<IdHit> hits)
    {
        string matchedBy = hits[0].Id.KindInWords;
        int[] rowsWithAllIds = Array.FindAll(hits[0].Rows, row => hits.TrueForAll(hit => hit.Rows.Contains(row)));
        return rowsWithAllIds switch
        {
            [] => Match(hits.SelectMany(hit => hit.Rows), matchedBy, "the ids belong to different students"),
            [var only] => CheckAgainstName(person, hits, only),
            _ => Match(rowsWithAllIds, matchedBy, doubt: null),
        };
    }

    // The ids point to exactly one row. Checks whether the name points to another row. If it doesn't, hit.DoubtAbout has the last word: it
    // objects if the names agree too little for this kind of id, or if another id, such as the student number, differs.
    private PersonMatch<T> CheckAgainstName(Person person, List<IdHit> hits, int row)
    {
        var hit = hits[0];
        string matchedBy = hit.Id.KindInWords;

        // If only a folder's name is known, that text serves as both the person's name and the id. Here the text has matched as an id, such
        // as a login, so it needn't resemble the row's name, and the likeness counts as Unknown. But a text with letters could still be
        // another student's name.
        bool nameIsTheId = person.Name == hit.Id.Value;
        if (nameIsTheId && !person.Name.Any(char.IsLetter))
            return Match([row], matchedBy, hit.DoubtAbout(person, _people[row], NameSimilarity.Unknown));

        var likeness = _names.LikenessOf(person.Name, row);
        int[] rivalRows = [.. RowsWithBetterName(person.Name, likeness, nameIsTheId)];
        if (rivalRows.Length > 0)
            return Match([row, .. rivalRows], matchedBy, $"the {matchedBy} belongs to one student, but the name is that of another");

        string? doubt = hit.DoubtAbout(person, _people[row], nameIsTheId ? NameSimilarity.Unknown : likeness);
        return Match([row], matchedBy, doubt) with
        {
            RestsOnNumber = hits.Count == 1 && hit.Id.IsNumber && likeness == NameSimilarity.Partly
        };
    }

    // Finds the rows whose likeness to the name exceeds toBeat, the likeness of the row found by id. Only rows of at least Within count
    // (SimilarRows). If the name is really an id, a row must instead have the same letters in the same order.
    private IEnumerable<int> RowsWithBetterName(string name, NameSimilarity toBeat, bool nameIsTheId)
    {
        if (toBeat == NameSimilarity.Same) return [];
        if (nameIsTheId) return _names.HitsOf(name).Where(hit => !hit.IsReordered).Select(hit => hit.Row);
        return _names.SimilarRows(name).Where(row => _names.LikenessOf(name, row) > toBeat);
    }

    private PersonMatch<T> FindByName(Person person, bool mayBeReordered)
    {
        // HitsOf compares letters and ignores word boundaries, so compare the words too: 'Li Nan' is not 'Lin An'.
        var hits = _names.HitsOf(person.Name)
            .FindAll(hit => _names.LikenessOf(person.Name, hit.Row) is NameSimilarity.Same or NameSimilarity.Unknown);
        // Prefer the rows that have the words in the same order.
        if (!mayBeReordered && hits.Exists(hit => !hit.IsReordered))
            hits.RemoveAll(hit => hit.IsReordered);

        string? doubt = hits is [var only] ? DoubtAboutName(person, only, mayBeReordered) : null;
        return Match(hits.Select(hit => hit.Row), ByName, doubt);
    }

    private string? DoubtAboutName(Person person, NameHit hit, bool mayBeReordered)
    {
        // A conflict is a number or an e-mail address that both sides have, but with different values.
        if (person.ConflictWith(_people[hit.Row]) is { } conflict)
            return $"the name matches, but the {conflict.KindInWords} differs";

        // 'Lin Yang' and 'Yang Lin' may be two students. This doubt is raised only for names in Latin letters.
        bool orderMatters = !mayBeReordered && person.Name.Any(char.IsAsciiLetter);
        return hit.IsReordered && orderMatters ? "the name matches only if its words are reordered" : null;
    }

    private PersonMatch<T> Match(IEnumerable<int> rows, string matchedBy, string? doubt) =>
        new([.. rows.Distinct().Select(row => _rows[row])], matchedBy) { Doubt = doubt };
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
