namespace Labs.Grader.Classes;

/// <summary>A student's name and ids, as a download, a roster or a grade file has them.</summary>
/// <param name="Name">The full name; empty if it is unknown.</param>
/// <param name="Ids">The ids; empty ones are left out.</param>
internal sealed record Person(string Name, IReadOnlyList<PersonId> Ids)
{
    /// <summary>The ids, the most reliable first.</summary>
    public IReadOnlyList<PersonId> Ids { get; init; } = [.. Ids.Where(id => id.Value.Length > 0).Distinct().OrderBy(id => id.Kind)];

    /// <summary>Whether the source always writes the family name first.</summary>
    public bool IsFamilyFirst { get; init; }

    /// <summary>The names that other sources have for the same student.</summary>
    public IReadOnlyList<string> OtherNames { get; init; } = [];

    /// <summary>The name, or else an id.</summary>
    public string Label => Name.Length > 0 || Ids.Count == 0 ? Name : Ids[^1].Value;

    /// <summary>Whether an id is of an unknown kind. That holds for an author who is known only by the name of a folder or a
    /// file.</summary>
    public bool HasUntypedId => IdOf(IdKind.Any) is not null;

    /// <summary>Makes a student from a text that may be a name or any id, such as a folder's name.</summary>
    public static Person Called(string text) => new(text, [new(IdKind.Any, text)]);

    /// <summary>Returns the first id of a kind; null if there is none.</summary>
    public string? IdOf(IdKind kind) => Ids.FirstOrDefault(id => id.Kind == kind)?.Value;

    /// <summary>Returns an id which shows that another person is somebody else; null if there is none. For example, both have a student
    /// number, and the numbers differ. Only numbers and e-mail addresses can show this, because logins differ between systems.</summary>
    public PersonId? ConflictWith(Person other) =>
        Ids.FirstOrDefault(id => id.IsSameEverywhere && other.IdOf(id.Kind) is not null && !SharesId(other, id.Kind));

    /// <summary>Adds what another source knows about the same student.</summary>
    public Person With(Person other) => new(Name.Length > 0 ? Name : other.Name, [.. Ids, .. other.Ids])
    {
        OtherNames = [.. OtherNames.Concat(other.OtherNames).Append(other.Name).Except([Name, ""])],
    };

    private bool SharesId(Person other, IdKind kind) => Ids.Any(id => id.Kind == kind && other.Ids.Any(id.IsSameAs));
}

/// <summary>One id of a student.</summary>
/// <param name="Value">The id; its case doesn't matter.</param>
internal sealed record PersonId(IdKind Kind, string Value)
{
    /// <summary>Whether a platform made up the number, so that it means nothing as another kind of id.</summary>
    public bool IsOfPlatform => Kind is IdKind.Canvas or IdKind.Moodle or IdKind.Brightspace;

    /// <summary>Whether it is a platform's or the university's number.</summary>
    public bool IsNumber => IsOfPlatform || Kind == IdKind.Number;

    /// <summary>Whether all sources agree on a student's id of this kind. Logins differ between systems.</summary>
    public bool IsSameEverywhere => IsNumber || Kind == IdKind.Email;

    /// <summary>The kind of id, in words.</summary>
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

/// <summary>The kinds of ids that a student can have, the most reliable first.</summary>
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
