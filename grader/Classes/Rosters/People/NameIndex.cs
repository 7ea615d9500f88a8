using System.Text;

namespace Labs.Grader.Classes;

/// <summary>Looks up people in a table by name, although systems differ in word order, spaces and accents.</summary>
/// <remarks>
/// <para>A name is indexed under each <i>rotation</i>: its words joined without spaces, starting at each word in turn. So 'Jürgen Müller'
/// has the keys 'jürgenmüller' and 'müllerjürgen'. If that finds nothing, a second index tries the <i>spellings</i> without accents, such
/// as 'juergenmueller'.</para>
/// <para>The keys have no word boundaries, so a hit is only a candidate: 'Li Nan' also finds 'Lin An'. <see cref="LikenessOf"/> tells them
/// apart, because it compares whole words. A row is an index into the list of people.</para>
/// </remarks>
internal sealed class NameIndex
{
    private readonly IReadOnlyList<Person> _people;

    // Keyed by the rotations of the names as they are written.
    private readonly ILookup<string, NameHit> _byName;

    // Keyed by the rotations of all spellings without accents. If every name in the table is ASCII, this is the same object as _byName.
    private readonly Lazy<ILookup<string, NameHit>> _bySpelling;

    // Keyed by the single words of those spellings, to find names that are only similar.
    private readonly Lazy<ILookup<string, int>> _rowsByWord;

    public NameIndex(IReadOnlyList<Person> people)
    {
        _people = people;
        _byName = IndexRotations(name => [name]);
        _bySpelling = new(() =>
            people.SelectMany(NamesOf).All(name => Ascii.IsValid(name)) ? _byName : IndexRotations(PersonNames.Spellings));
        _rowsByWord = new(IndexWords);
    }

    /// <summary>Finds the rows whose name has the same letters as the given name, in any rotation. Spellings without accents are tried only
    /// if the name as written has no hit.</summary>
    public List<NameHit> HitsOf(string name)
    {
        var hits = LookUp(_byName, name);
        if (hits.Count > 0) return hits;

        // If the given name and all of the table's names are ASCII, a second lookup would only repeat the first.
        bool hasOtherSpellings = !Ascii.IsValid(name) || _bySpelling.Value != _byName;
        if (!hasOtherSpellings) return hits;
        return [.. PersonNames.Spellings(name).SelectMany(spelling => LookUp(_bySpelling.Value, spelling)).DistinctBy(hit => hit.Row)];
    }

    /// <summary>Finds the rows whose name contains all words of the given name, or vice versa, as with an omitted middle name.</summary>
    public IEnumerable<int> SimilarRows(string name) => RowsSharingWord(name).Where(row => LikenessOf(name, row) >= NameSimilarity.Within);

    /// <summary>Compares a name with a row's name. If the row's person has several names, returns the best result.</summary>
    public NameSimilarity LikenessOf(string name, int row) => NamesOf(_people[row]).Max(rowName => PersonNames.Compare(name, rowName));

    /// <summary>Whether a lowercase word, in any spelling, is one of the words of some row's name.</summary>
    public bool HasWord(string word) => RowsWithWord(word).Any();

    /// <summary>Finds the rows whose name has a lowercase word, in any spelling.</summary>
    public IEnumerable<int> RowsWithWord(string word) =>
        PersonNames.Spellings(word).SelectMany(spelling => _rowsByWord.Value[spelling]).Distinct();

    // OtherNames are the names that other files have for the same person.
    private static IEnumerable<string> NamesOf(Person person) => person.OtherNames.Prepend(person.Name);

    // The query is rotated as well as the indexed names, because either side may be written without spaces, and then has only one rotation.
    // Rotation 0 is the name's own word order, so a match through any other rotation counts as reordered.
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
        string[] words = NameText.Words(name);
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
            from word in NamesOf(_people[row]).SelectMany(PersonNames.Spellings).SelectMany(NameText.Words).Distinct()
            select (Word: word, Row: row);
        return entries.ToLookup(entry => entry.Word, entry => entry.Row, StringComparer.OrdinalIgnoreCase);
    }
}

/// <summary>A row whose name matches the name that was looked up.</summary>
/// <param name="IsReordered">Whether the match needed another order of the words, as between 'Yang Lin' and 'Lin Yang'.</param>
internal readonly record struct NameHit(int Row, bool IsReordered);
