using System.Text;

namespace Labs.Grader.Classes;

/// <summary>Finds students in a table, by all their ids and their names.</summary>
/// <remarks>A match is certain only if all that is known points to the same row.</remarks>
/// <typeparam name="T">The type of the rows.</typeparam>
internal sealed class PersonIndex<T>
{
    /// <summary>The word for a match that no id confirms.</summary>
    public const string ByName = "name";

    private readonly IReadOnlyList<T> _rows;
    private readonly Person[] _people;
    private readonly ILookup<string, int> _ids;
    private readonly ILookup<string, int> _looseIds;
    private readonly ILookup<string, (int Row, bool IsTurned)> _names;
    private readonly Lazy<ILookup<string, (int Row, bool IsTurned)>> _spellings;
    private readonly Lazy<ILookup<string, int>> _words;

    /// <summary>Indexes a table.</summary>
    public PersonIndex(IReadOnlyList<T> rows, Func<T, Person> personOf)
    {
        (_rows, _people) = (rows, [.. rows.Select(personOf)]);
        _ids = IndexOf(person => person.Ids.SelectMany(id =>
            id.IsOfPlatform ? [Key(id.Kind, id.Value)] : (string[])[Key(id.Kind, id.Value), Key(IdKind.Any, id.Value)]));
        _looseIds = IndexOf(person => person.Ids.Where(MayHaveOtherKind)
            .SelectMany(id => (string[])[Loose(id.Value), Key(id.Kind, Loose(id.Value))]));
        _names = NamesOf(name => [name]);
        _spellings = new(() => _people.SelectMany(NamesOf).All(name => Ascii.IsValid(name)) ? _names : NamesOf(Names.Spellings));
        _words = new(() => IndexOf(person => NamesOf(person).SelectMany(Names.Spellings).SelectMany(Names.Words)));
    }

    /// <summary>Finds the rows that fit a student best.</summary>
    /// <param name="person">The student.</param>
    /// <param name="isTurned">Whether the student's source writes the words of names in another order; see <see cref="AreTurned"/>.</param>
    public PersonMatch<T> Find(Person person, bool isTurned = false)
    {
        var exact = person.Ids.Select(id => new Hit(id, [.. _ids[Key(id.Kind, id.Value)]], IsExact: true)).Where(hit => hit.Rows.Length > 0)
            .ToList();
        // An id of another kind counts only for want of a better one.
        var hits = exact.Count > 0 ? exact : [.. person.Ids.Select(LooseHit).Where(hit => hit.Rows.Length > 0)];
        if (hits is not [var first, ..]) return FindByName(person, isTurned || person.IsFamilyFirst);
        string by = first.Id.KindInWords;
        int[] common = [.. first.Rows.Where(row => hits.TrueForAll(hit => hit.Rows.Contains(row)))];
        if (common.Length == 0) return Match(hits.SelectMany(hit => hit.Rows), by, "the ids belong to different students");
        if (common is not [var only]) return Match(common, by, doubt: null);

        // A folder's name is an id or a name, but not both.
        bool isOnlyId = person.Name == first.Id.Value;
        if (isOnlyId && !person.Name.Any(char.IsLetter))
            return Match(common, by, DoubtAbout(first, Likeness.Unknown, person, _people[only]));
        var likeness = LikenessOf(person.Name, only);
        int[] rivals = likeness == Likeness.Same ? []
            : isOnlyId ? [.. Named(person.Name).Where(one => !one.IsTurned).Select(one => one.Row)]
            : [.. Alike(person.Name)
                .Where(row => LikenessOf(person.Name, row) is var other && other > likeness && other >= Likeness.Within)];
        return rivals.Length > 0
            ? Match([only, .. rivals], by, $"the {by} belongs to one student, but the name is that of another")
            : Match(common, by, DoubtAbout(first, isOnlyId ? Likeness.Unknown : likeness, person, _people[only])) with
            {
                RestsOnNumber = likeness == Likeness.Partly && hits.Count == 1 && first.Id.Kind <= IdKind.Number,
            };
    }

    /// <summary>Whether a source writes the words of names in another order than the table: most fit only that way.</summary>
    public bool AreTurned(IEnumerable<Person> people)
    {
        var fits = people.Select(person => Named(person.Name)).Where(found => found.Count > 0).ToList();
        int turned = fits.Count(found => found.TrueForAll(one => one.IsTurned));
        return turned > 1 && turned * 2 > fits.Count;
    }

    /// <summary>Finds the rows whose names have all words of a name, or the other way round.</summary>
    public IReadOnlyList<T> Similar(string name) =>
        [.. Alike(name).Where(row => LikenessOf(name, row) >= Likeness.Within).Select(row => _rows[row])];

    /// <summary>Whether a word in lowercase is part of some row's name.</summary>
    public bool HasWord(string word) => Names.Spellings(word).Any(_words.Value.Contains);

    private static IEnumerable<string> NamesOf(Person person) => person.OtherNames.Prepend(person.Name);

    private static string Key(IdKind kind, string value) => $"{(int)kind}:{value}";

    // A folder may be named after a number in Canvas, but a short one may be anything.
    private static bool MayHaveOtherKind(PersonId id) => !id.IsOfPlatform || (id.Kind == IdKind.Canvas && Names.IsTelling(id.Value));

    // An address without its server is often the login, and a spreadsheet drops the leading zeros of a number.
    private static string Loose(string id) => id.All(char.IsAsciiDigit) ? id.TrimStart('0')
        : id.Split('@', '.')[^1].All(char.IsLetter) ? id.Split('@')[0] : id;

    // Logins differ between systems, but each of the other ids is the same everywhere.
    private static PersonId? Conflict(Person one, Person other) => one.Ids.FirstOrDefault(id => id.Kind < IdKind.Login
        && other.IdOf(id.Kind) is not null
        && !one.Ids.Any(own => own.Kind == id.Kind && other.Ids.Any(theirs => theirs.Kind == id.Kind && IsSame(own.Value, theirs.Value))));

    private static bool IsSame(string one, string other) =>
        one.TrimStart('0').Equals(other.TrimStart('0'), StringComparison.OrdinalIgnoreCase);

    // The less reliable the id, the better the name must agree.
    private static string? DoubtAbout(Hit hit, Likeness likeness, Person person, Person row)
    {
        var id = hit.Id;
        // Moodle numbers the participants of each assignment, and its groups, too. Canvas's small numbers may be a row's by chance.
        bool isWeak = !hit.IsExact || id.Kind == IdKind.Moodle;
        if (likeness == Likeness.Different && hit.IsExact && id.Kind == IdKind.Canvas && Names.IsOfGroup(person.Name)) return null;
        if (likeness == Likeness.Different || (isWeak && likeness is Likeness.Partly or Likeness.OtherScript))
            return $"the {id.KindInWords} matches, but the name differs";
        if (Conflict(person, row) is { } conflict && (!hit.IsExact || likeness < Likeness.Within)) return $"the {conflict.KindInWords} differs";
        if (hit.IsExact) return null;
        return id.Kind == IdKind.Canvas && likeness == Likeness.Unknown && !Names.IsTelling(id.Value) ? "only a short number matches"
            : id.Kind != IdKind.Email && id.Value.Contains('@') && row.IdOf(IdKind.Email) is not null ? "the e-mail address differs"
            : null;
    }

    // Only a column 'id' may have Canvas's numbers.
    private Hit LooseHit(PersonId id) => new(
        id,
        id.Kind is IdKind.Moodle or IdKind.Brightspace
            ? []
            : [.. _looseIds[id.Kind == IdKind.Canvas ? Key(IdKind.Any, Loose(id.Value)) : Loose(id.Value)]],
        IsExact: false);

    private Likeness LikenessOf(string name, int row) => NamesOf(_people[row]).Max(own => Names.Compare(name, own));

    // The rows that share a word with a name, or whose words a name without spaces begins with.
    private IEnumerable<int> Alike(string name) => Names.Spellings(name).Select(Names.Words)
        .SelectMany(words => words is [var joined] ? Enumerable.Range(1, joined.Length).Select(length => joined[..length]) : words)
        .SelectMany(word => _words.Value[word])
        .Distinct();

    private PersonMatch<T> FindByName(Person person, bool isTurned)
    {
        var found = Named(person.Name).FindAll(one => LikenessOf(person.Name, one.Row) is Likeness.Same or Likeness.Unknown);
        if (!isTurned && found.Exists(one => !one.IsTurned)) found.RemoveAll(one => one.IsTurned);
        if (found is not [var (row, isOtherOrder)]) return Match(found.Select(one => one.Row), ByName, doubt: null);
        string? doubt = Conflict(person, _people[row]) is { } conflict ? $"the name matches, but the {conflict.KindInWords} differs"
            // 'Lin Yang' and 'Yang Lin' may be two students, but only in Latin letters.
            : isOtherOrder && !isTurned && person.Name.Any(char.IsAsciiLetter) ? "the name matches only if its words are reordered"
            : null;
        return Match([row], ByName, doubt);
    }

    private List<(int Row, bool IsTurned)> Named(string name)
    {
        var found = Named(_names, name);
        return found.Count > 0 || (Ascii.IsValid(name) && _spellings.Value == _names)
            ? found
            : [.. Names.Spellings(name).SelectMany(spelling => Named(_spellings.Value, spelling)).DistinctBy(one => one.Row)];
    }

    // Either side may have the spaces that show where a name can be turned.
    private static List<(int Row, bool IsTurned)> Named(ILookup<string, (int Row, bool IsTurned)> names, string name) =>
    [
        .. Names.Orders(name).SelectMany((order, i) => names[order].Select(one => (one.Row, IsTurned: one.IsTurned || i > 0)))
            .DistinctBy(one => one.Row),
    ];

    private PersonMatch<T> Match(IEnumerable<int> rows, string by, string? doubt) =>
        new([.. rows.Distinct().Select(row => _rows[row])], by) { Doubt = doubt };

    private ILookup<string, int> IndexOf(Func<Person, IEnumerable<string>> keys) => _people.Index()
        .SelectMany(row => keys(row.Item).Distinct(StringComparer.OrdinalIgnoreCase), (row, key) => (row.Index, Key: key))
        .ToLookup(one => one.Key, one => one.Index, StringComparer.OrdinalIgnoreCase);

    private ILookup<string, (int Row, bool IsTurned)> NamesOf(Func<string, string[]> forms) => _people.Index()
        .SelectMany(row => NamesOf(row.Item).SelectMany(forms)
            .SelectMany(name => Names.Orders(name).Select((order, i) => (Order: order, Row: row.Index, IsTurned: i > 0))))
        .ToLookup(one => one.Order, one => (one.Row, one.IsTurned));

    // An id, and the rows that have it.
    private sealed record Hit(PersonId Id, int[] Rows, bool IsExact);
}

/// <summary>The rows of a table that fit a student.</summary>
/// <typeparam name="T">The type of the rows.</typeparam>
/// <param name="Rows">The rows; none if nothing fits.</param>
/// <param name="By">What fits, such as "login" or "name".</param>
internal sealed record PersonMatch<T>(IReadOnlyList<T> Rows, string By)
{
    /// <summary>Why the match is only a guess, such as a different student number; null if nothing speaks against it.</summary>
    public string? Doubt { get; init; }

    /// <summary>Whether one number is all that fits, and the names share only a word, as those of relatives do.</summary>
    public bool RestsOnNumber { get; init; }

    /// <summary>Whether it is certain that the student has exactly this row.</summary>
    public bool IsCertain => Rows.Count == 1 && Doubt is null;
}
