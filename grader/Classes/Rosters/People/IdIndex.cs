namespace Labs.Grader.Classes;

/// <summary>Looks up a student's ids in a table of people, allowing for the ways in which different systems write the same id.</summary>
/// <remarks>
/// <para>Each id has a kind, such as login or student number. The kind <c>Any</c> means that it is unknown, as for a folder's name. A row
/// is an index into <c>people</c>. Case never matters.</para>
/// <para>A hit is <i>exact</i> if the row has the same id with the same kind. An id of kind <c>Any</c> that is looked up also matches other
/// kinds exactly. A hit is <i>loose</i> if the ids agree only in their <i>core</i>, which is the id without its kind, leading zeros or
/// e-mail domain. So the login 'ana' loosely matches 'ana@example.org', and '6833' loosely matches '0006833'. A loose hit is weaker
/// evidence; see <see cref="IdHit.DoubtAbout"/>.</para>
/// <para>The numbers that a learning platform (Canvas, Moodle or Brightspace) assigns could equal unrelated ids by chance, so they mostly
/// match only their own kind.</para>
/// </remarks>
internal sealed class IdIndex(IReadOnlyList<Person> people)
{
    private readonly ILookup<string, int> _rowsByExactKey = RowsByKey(people, ExactKeysOf);
    private readonly ILookup<string, int> _rowsByLooseKey = RowsByKey(people, LooseKeysOf);

    /// <summary>Returns a hit for each of a student's ids that occurs in the table, the most reliable id first. Loose hits are returned
    /// only if no id has an exact hit.</summary>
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
            // A Canvas number may also occur in a column of unknown kind, such as 'id', but not as a student number or a login.
            IdKind.Canvas => _rowsByLooseKey[Key(IdKind.Any, CoreOf(id.Value))],
            _ => _rowsByLooseKey[CoreOf(id.Value)],
        };
        return new(id, [.. rows], IsExact: false);
    }

    // The keys under which a row's id is indexed. The extra key of kind Any lets a text of unknown kind, such as a folder's name, match any
    // id exactly, except for a platform's numbers.
    private static string[] ExactKeysOf(PersonId id) =>
        id.IsOfPlatform ? [Key(id.Kind, id.Value)] : [Key(id.Kind, id.Value), Key(IdKind.Any, id.Value)];

    // A row's id gets two loose keys: its bare core, and its core with its kind. The second key lets LooseHit restrict a Canvas number to
    // ids of kind Any. A platform's numbers get no loose keys. The exception is a Canvas number that is long enough to identify a student,
    // because a folder may be named after it.
    private static string[] LooseKeysOf(PersonId id)
    {
        bool isLongCanvasNumber = id.Kind == IdKind.Canvas && !NameText.IsShortNumber(id.Value);
        return id.IsOfPlatform && !isLongCanvasNumber ? [] : [CoreOf(id.Value), Key(id.Kind, CoreOf(id.Value))];
    }

    private static string Key(IdKind kind, string value) => $"{(int)kind}:{value}";

    // Strips leading zeros from a number, because spreadsheets drop them, and the domain from an e-mail address, because the rest is often
    // the login.
    private static string CoreOf(string id)
    {
        if (id.All(char.IsAsciiDigit)) return id.TrimStart('0');

        // A file name such as 'ana@example.org_3_handin' merely begins with an address, and is kept whole.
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

/// <summary>One of a student's ids, and the rows of the table that match it.</summary>
internal sealed record IdHit(PersonId Id, int[] Rows, bool IsExact)
{
    /// <summary>Returns a reason why a matching row may be somebody else's, as a clause for a message; null if there is none.</summary>
    /// <param name="likeness">How well the student's name agrees with the row's name. <c>Unknown</c> means that there is no name to
    /// compare.</param>
    public string? DoubtAbout(Person student, Person row, NameSimilarity likeness)
    {
        // For a group's submission, Canvas may give the group's name with one member's number, so the names are expected to differ.
        if (likeness == NameSimilarity.Different && IsExact && Id.Kind == IdKind.Canvas && NameText.IsGroupName(student.Name))
            return null;

        if (NameSpeaksAgainst(likeness))
            return $"the {Id.KindInWords} matches, but the name differs";

        // ConflictWith finds another number or e-mail address in which the student and the row differ. Such a conflict is tolerated only if
        // this hit is exact and the names agree, apart from extra words such as a middle name (Within).
        bool isConfirmedByName = IsExact && likeness >= NameSimilarity.Within;
        if (!isConfirmedByName && student.ConflictWith(row) is { } conflict)
            return $"the {conflict.KindInWords} differs";

        return IsExact ? null : DoubtAboutLooseHit(row, likeness);
    }

    // The weaker the id, the better the names must agree. Names that share only a word (Partly), or are in different scripts, are enough
    // for an exact hit but not for a loose hit. Moodle's numbers are weak even when exact, because each assignment numbers its participants
    // anew, and a group may have the same number as a student.
    private bool NameSpeaksAgainst(NameSimilarity likeness) => likeness switch
    {
        NameSimilarity.Different => true,
        NameSimilarity.Partly or NameSimilarity.OtherScript => !IsExact || Id.Kind == IdKind.Moodle,
        _ => false,
    };

    private string? DoubtAboutLooseHit(Person row, NameSimilarity likeness)
    {
        // A short Canvas number may equal a row's id by chance, and here there is no name to confirm the match.
        if (Id.Kind == IdKind.Canvas && likeness == NameSimilarity.Unknown && NameText.IsShortNumber(Id.Value))
            return "only a short number matches";

        // The folder 'ana@other.example' loosely matches the row with 'ana@example.org', but may be another student's. ConflictWith misses
        // this difference, because it compares only ids of the same kind, and the folder's name has the kind Any.
        bool looksLikeAddress = Id.Kind != IdKind.Email && Id.Value.Contains('@');
        return looksLikeAddress && row.IdOf(IdKind.Email) is not null ? "the e-mail address differs" : null;
    }
}
