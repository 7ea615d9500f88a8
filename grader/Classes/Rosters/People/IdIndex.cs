namespace Labs.Grader.Classes;

/// <summary>Finds the rows of a table that have a student's ids. A row is an index into the table; the case of ids doesn't
/// matter.</summary>
/// <remarks>A hit is <i>exact</i> if the row has the same id, and its kind fits. It is <i>loose</i> if the kinds differ, or if only the
/// ids' cores agree: the login 'ana' loosely hits the address 'ana@example.org', and '6833' the number '0006833'.</remarks>
internal sealed class IdIndex(IReadOnlyList<Person> people)
{
    private readonly ILookup<string, int> _rowsByExactKey = RowsByKey(people, ExactKeysOf);
    private readonly ILookup<string, int> _rowsByLooseKey = RowsByKey(people, LooseKeysOf);

    /// <summary>Lists a student's ids that some row has, the most reliable first. Loose hits count only if none is exact.</summary>
    public List<IdHit> HitsOf(Person person)
    {
        var exact = person.Ids.Select(ExactHit).Where(hit => hit.Rows.Length > 0).ToList();
        return exact.Count > 0 ? exact : [.. person.Ids.Select(LooseHit).Where(hit => hit.Rows.Length > 0)];
    }

    private IdHit ExactHit(PersonId id) => new(id, [.. _rowsByExactKey[Key(id.Kind, id.Value)]], IsExact: true);

    private IdHit LooseHit(PersonId id)
    {
        var rows = id.Kind switch
        {
            IdKind.Moodle or IdKind.Brightspace => [],
            // Only a column of an unknown kind, such as 'id', may have Canvas's numbers.
            IdKind.Canvas => _rowsByLooseKey[Key(IdKind.Any, CoreOf(id.Value))],
            _ => _rowsByLooseKey[CoreOf(id.Value)],
        };
        return new(id, [.. rows], IsExact: false);
    }

    // A text of an unknown kind, such as a folder's name, exactly hits each id that no platform has made up.
    private static string[] ExactKeysOf(PersonId id) =>
        id.IsOfPlatform ? [Key(id.Kind, id.Value)] : [Key(id.Kind, id.Value), Key(IdKind.Any, id.Value)];

    // A platform's ids get no loose hits, with one exception: a folder may be named after a long number in Canvas.
    private static string[] LooseKeysOf(PersonId id)
    {
        bool isLongCanvasNumber = id.Kind == IdKind.Canvas && !Names.IsShortNumber(id.Value);
        return id.IsOfPlatform && !isLongCanvasNumber ? [] : [CoreOf(id.Value), Key(id.Kind, CoreOf(id.Value))];
    }

    private static string Key(IdKind kind, string value) => $"{(int)kind}:{value}";

    // A spreadsheet drops the leading zeros of a number, and an address without its server is often the login.
    private static string CoreOf(string id)
    {
        if (id.All(char.IsAsciiDigit)) return id.TrimStart('0');

        // A file's name such as 'ana@example.org_3_handin' only begins with an address.
        bool endsLikeAddress = id.Split('@', '.')[^1].All(char.IsLetter);
        return endsLikeAddress ? id.Split('@')[0] : id;
    }

    private static ILookup<string, int> RowsByKey(IReadOnlyList<Person> people, Func<PersonId, string[]> keysOf)
    {
        var entries =
            from row in Enumerable.Range(0, people.Count)
            from key in people[row].Ids.SelectMany(keysOf).Distinct(StringComparer.OrdinalIgnoreCase)
            select (Key: key, Row: row);
        return entries.ToLookup(entry => entry.Key, entry => entry.Row, StringComparer.OrdinalIgnoreCase);
    }
}

/// <summary>One id of a student, and the rows that have it.</summary>
internal sealed record IdHit(PersonId Id, int[] Rows, bool IsExact)
{
    /// <summary>Returns why a row with this id may be somebody else's, as a clause; null if nothing speaks against it.</summary>
    /// <param name="likeness">How well the names of the student and the row agree.</param>
    public string? DoubtAbout(Person student, Person row, Likeness likeness)
    {
        // Canvas may write a group's name beside the number of one member.
        if (likeness == Likeness.Different && IsExact && Id.Kind == IdKind.Canvas && Names.IsOfGroup(student.Name))
            return null;

        if (NameSpeaksAgainst(likeness))
            return $"the {Id.KindInWords} matches, but the name differs";

        // An exact id together with the name outweighs another id that differs.
        bool isConfirmedByName = IsExact && likeness >= Likeness.Within;
        if (!isConfirmedByName && student.ConflictWith(row) is { } conflict)
            return $"the {conflict.KindInWords} differs";

        return IsExact ? null : DoubtAboutLooseHit(row, likeness);
    }

    // The less reliable the id, the better the name must agree. Moodle's numbers count as less reliable, because each assignment numbers
    // its participants anew, and a group may have the same number as a student.
    private bool NameSpeaksAgainst(Likeness likeness) => likeness switch
    {
        Likeness.Different => true,
        Likeness.Partly or Likeness.OtherScript => !IsExact || Id.Kind == IdKind.Moodle,
        _ => false,
    };

    private string? DoubtAboutLooseHit(Person row, Likeness likeness)
    {
        // Canvas's small numbers may be a row's by chance.
        if (Id.Kind == IdKind.Canvas && likeness == Likeness.Unknown && Names.IsShortNumber(Id.Value))
            return "only a short number matches";

        // A folder 'ana@other.example' loosely hits the row with 'ana@example.org', but may be another student's. If the id is known to be
        // an address, ConflictWith has already caught this.
        bool looksLikeAddress = Id.Kind != IdKind.Email && Id.Value.Contains('@');
        return looksLikeAddress && row.IdOf(IdKind.Email) is not null ? "the e-mail address differs" : null;
    }
}
