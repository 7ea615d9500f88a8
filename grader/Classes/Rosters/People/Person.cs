namespace Labs.Grader.Classes;

/// <summary>What one source knows about a student's identity: a name and some ids, any of which may be missing.</summary>
/// <remarks>The roster, the grade file of a learning platform and the downloaded submissions each identify students differently. All of
/// them are converted to this form, so that <see cref="PersonIndex{T}"/> can match one source against another.</remarks>
/// <param name="Name">The full name; empty if it is unknown.</param>
/// <param name="Ids">The ids, in any order. Empty and repeated ids are dropped.</param>
internal sealed record Person(string Name, IReadOnlyList<PersonId> Ids)
{
    /// <summary>The ids, the most reliable first.</summary>
    public IReadOnlyList<PersonId> Ids { get; init; } = [.. Ids.Where(id => id.Value.Length > 0).Distinct().OrderBy(id => id.Kind)];

    /// <summary>Whether the source always writes the family name first.</summary>
    public bool IsFamilyFirst { get; init; }

    /// <summary>The names that other sources have for the same student.</summary>
    public IReadOnlyList<string> OtherNames { get; init; } = [];

    /// <summary>The name, or else the least reliable id, such as a login; empty if there is neither.</summary>
    public string Label => Name.Length > 0 || Ids.Count == 0 ? Name : Ids[^1].Value;

    /// <summary>Whether any id is of unknown kind. For a submission's author, this means that only the name of a folder or a file is
    /// known.</summary>
    public bool HasUntypedId => IdOf(IdKind.Any) is not null;

    /// <summary>Creates a person from a text that may be either a name or an id, such as a folder's name. The text is used as
    /// both.</summary>
    public static Person FromNameOrId(string text) => new(text, [new(IdKind.Any, text)]);

    /// <summary>Returns the first id of a kind; null if there is none.</summary>
    public string? IdOf(IdKind kind) => Ids.FirstOrDefault(id => id.Kind == kind)?.Value;

    /// <summary>Returns an id which shows that the other person is somebody else; null if there is none.</summary>
    /// <remarks>Ids conflict if both people have ids of one kind, such as student numbers, but share none of them. Only numbers and e-mail
    /// addresses count, because one student may have different logins in different systems.</remarks>
    public PersonId? ConflictWith(Person other) =>
        Ids.FirstOrDefault(id => id.IsSameEverywhere && other.IdOf(id.Kind) is not null && !SharesId(other, id.Kind));

    /// <summary>Returns this person with the ids and names that another source has for the same student. This person's name stays the main
    /// name, unless it is empty.</summary>
    public Person MergeWith(Person other) => new(Name.Length > 0 ? Name : other.Name, [.. Ids, .. other.Ids])
    {
        OtherNames = [.. OtherNames.Concat(other.OtherNames).Append(other.Name).Except([Name, ""])],
    };

    private bool SharesId(Person other, IdKind kind) => Ids.Any(id => id.Kind == kind && other.Ids.Any(id.IsSameAs));
}

/// <summary>One id of a student.</summary>
/// <param name="Value">The id; its case doesn't matter.</param>
internal sealed record PersonId(IdKind Kind, string Value)
{
    /// <summary>Whether the id is a number that a learning platform assigned. If it equals an id of another kind, that means
    /// nothing.</summary>
    public bool IsOfPlatform => Kind is IdKind.Canvas or IdKind.Moodle or IdKind.Brightspace;

    /// <summary>Whether it is a platform's or the university's number.</summary>
    public bool IsNumber => IsOfPlatform || Kind == IdKind.Number;

    /// <summary>Whether all sources agree on a student's id of this kind. Logins differ between systems.</summary>
    public bool IsSameEverywhere => IsNumber || Kind == IdKind.Email;

    /// <summary>The kind of id, as messages call it.</summary>
    public string KindInWords => Kind switch
    {
        IdKind.Canvas => "Canvas ID",
        IdKind.Moodle => "participant number",
        IdKind.Brightspace => "Brightspace ID",
        IdKind.Number => "student number",
        IdKind.Email => "e-mail address",
        IdKind.Login => "login",
        _ => "id",
    };

    /// <summary>Whether two ids are equal, apart from case and leading zeros.</summary>
    public bool IsSameAs(PersonId other) =>
        Kind == other.Kind && Value.TrimStart('0').Equals(other.Value.TrimStart('0'), StringComparison.OrdinalIgnoreCase);
}

/// <summary>The kinds of ids that a student can have, the most reliable first. The order matters: <see cref="Person.Ids"/> is sorted by
/// it.</summary>
internal enum IdKind
{
    /// <summary>The user's number in Canvas.</summary>
    Canvas,

    /// <summary>The participant's number in one assignment of Moodle.</summary>
    Moodle,

    /// <summary>The user's number in Brightspace.</summary>
    Brightspace,

    /// <summary>The university's student number.</summary>
    Number,

    /// <summary>An e-mail address.</summary>
    Email,

    /// <summary>A user name.</summary>
    Login,

    /// <summary>A text that may be a student number, an address or a login, such as a folder's name.</summary>
    Any,
}
