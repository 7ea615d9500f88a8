namespace Labs.Grader.Classes;

/// <summary>A student on the course's roster.</summary>
/// <param name="Login">The login, or else another id. No two students have the same.</param>
/// <param name="Name">The display name; the login if the roster has no name.</param>
/// <param name="Email">The e-mail address; empty if the roster has none.</param>
/// <param name="Section">The section; empty if there is none.</param>
/// <param name="Group">The group that submits together; empty if there is none.</param>
internal sealed record RosterStudent(string Login, string Name, string Email, string Section, string Group)
{
    /// <summary>The student's numbers for the gradebook, the university's own first.</summary>
    public IReadOnlyList<string> Numbers { get; init; } = [];

    /// <summary>The student's extensions of the deadline, of which the longest counts.</summary>
    public IReadOnlyList<Extension> Extensions { get; init; } = [];

    /// <summary>Why the student may have an extension that was not read, such as an unknown column; null for most.</summary>
    public string? ExtensionDoubt { get; init; }

    /// <summary>The cells that may have the time of the submission, but were not read as that.</summary>
    public IReadOnlyList<UnreadTime> UnreadTimes { get; init; } = [];

    /// <summary>Why another row may be the same student, with the login of that row; null for most.</summary>
    public (string Login, string Doubt)? Twin { get; init; }

    /// <summary>The time of the student's submission, if the roster has it.</summary>
    public Moment? HandedInAt { get; init; }

    /// <summary>The file and the line, for messages.</summary>
    public string Place { get; init; } = "";

    /// <summary>Whether the student is on the roster itself, and not only in a grade file that may cover other classes, too.</summary>
    public bool IsEnrolled { get; init; } = true;

    /// <summary>The name and all ids.</summary>
    public Person Person
    {
        get => field ?? new(
            Name == Login ? "" : Name,
            [new(IdKind.Login, Login), new(IdKind.Email, Email), .. Numbers.Select(number => new PersonId(IdKind.Number, number))]);
        init;
    }

    /// <summary>The name with the login, which tells students of one name apart.</summary>
    public string Label => Name == Login ? Login : $"{Name} ({Login})";
}

/// <summary>A cell of a roster that may have the time of a submission.</summary>
/// <param name="At">The time; null if it can't be read.</param>
/// <param name="Doubt">What the cell has, as a clause.</param>
internal sealed record UnreadTime(Moment? At, string Doubt);
