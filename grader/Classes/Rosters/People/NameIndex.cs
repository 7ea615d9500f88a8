using System.Text;

namespace Labs.Grader.Classes;

/// <summary>Finds the rows of a table by the names of their people. A row is an index into the table.</summary>
internal sealed class NameIndex
{
    private readonly IReadOnlyList<Person> _people;

    // The keys are the rotations of all names, such as 'jürgenmüller' and 'müllerjürgen'.
    private readonly ILookup<string, NameHit> _byName;

    // The same for all spellings without accents, such as 'juergenmueller'. If the table has only ASCII, it is the same object.
    private readonly Lazy<ILookup<string, NameHit>> _bySpelling;

    // The keys are the single words of these spellings.
    private readonly Lazy<ILookup<string, int>> _rowsByWord;

    public NameIndex(IReadOnlyList<Person> people)
    {
        _people = people;
        _byName = IndexRotations(name => [name]);
        _bySpelling = new(() =>
            people.SelectMany(NamesOf).All(name => Ascii.IsValid(name)) ? _byName : IndexRotations(PersonNames.Spellings));
        _rowsByWord = new(IndexWords);
    }

    /// <summary>Finds the rows whose name has the same letters, in any rotation. Other spellings count only if this one has no
    /// hit.</summary>
    public List<NameHit> HitsOf(string name)
    {
        var hits = LookUp(_byName, name);
        if (hits.Count > 0) return hits;

        bool hasOtherSpellings = !Ascii.IsValid(name) || _bySpelling.Value != _byName;
        if (!hasOtherSpellings) return hits;
        return [.. PersonNames.Spellings(name).SelectMany(spelling => LookUp(_bySpelling.Value, spelling)).DistinctBy(hit => hit.Row)];
    }

    /// <summary>Finds the rows whose names have all words of a name, or the other way round.</summary>
    public IEnumerable<int> SimilarRows(string name) => RowsSharingWord(name).Where(row => LikenessOf(name, row) >= Likeness.Within);

    /// <summary>Compares a name with that of a row. If the row has several, the best counts.</summary>
    public Likeness LikenessOf(string name, int row) => NamesOf(_people[row]).Max(rowName => PersonNames.Compare(name, rowName));

    /// <summary>Whether a word in lowercase is part of some row's name.</summary>
    public bool HasWord(string word) => PersonNames.Spellings(word).Any(_rowsByWord.Value.Contains);

    private static IEnumerable<string> NamesOf(Person person) => person.OtherNames.Prepend(person.Name);

    // Both the rows' names and this one are rotated, because either may lack the spaces that show where a word begins.
    private static List<NameHit> LookUp(ILookup<string, NameHit> index, string name)
    {
        var hits =
            from rotation in PersonNames.Rotations(name).Index()
            from hit in index[rotation.Item]
            select hit with { IsReordered = hit.IsReordered || rotation.Index > 0 };
        return [.. hits.DistinctBy(hit => hit.Row)];
    }

    private IEnumerable<int> RowsSharingWord(string name) =>
        PersonNames.Spellings(name).SelectMany(PossibleWordsOf).SelectMany(word => _rowsByWord.Value[word]).Distinct();

    // In a name without spaces, such as 'riveraana', each prefix may be the first word.
    private static IEnumerable<string> PossibleWordsOf(string name)
    {
        string[] words = Names.Words(name);
        return words is [var joined] ? Enumerable.Range(1, joined.Length).Select(length => joined[..length]) : words;
    }

    private ILookup<string, NameHit> IndexRotations(Func<string, string[]> spellingsOf)
    {
        var entries =
            from row in Enumerable.Range(0, _people.Count)
            from spelling in NamesOf(_people[row]).SelectMany(spellingsOf)
            from rotation in PersonNames.Rotations(spelling).Index()
            select (Key: rotation.Item, Hit: new NameHit(row, IsReordered: rotation.Index > 0));
        return entries.ToLookup(entry => entry.Key, entry => entry.Hit);
    }

    private ILookup<string, int> IndexWords()
    {
        var entries =
            from row in Enumerable.Range(0, _people.Count)
            from word in NamesOf(_people[row]).SelectMany(PersonNames.Spellings).SelectMany(Names.Words).Distinct()
            select (Word: word, Row: row);
        return entries.ToLookup(entry => entry.Word, entry => entry.Row, StringComparer.OrdinalIgnoreCase);
    }
}

/// <summary>A row that has a name.</summary>
/// <param name="IsReordered">Whether the row has the words in another order, as 'Yang Lin' has those of 'Lin Yang'.</param>
internal readonly record struct NameHit(int Row, bool IsReordered);
