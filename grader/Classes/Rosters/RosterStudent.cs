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

    /// <summary>The cells that may have an extension, but were not read as that.</summary>
    public IReadOnlyList<UnreadCell<Extension>> UnreadExtensions { get; init; } = [];

    /// <summary>The cells that may have the time of the submission, but were not read as that.</summary>
    public IReadOnlyList<UnreadCell<Moment>> UnreadTimes { get; init; } = [];

    /// <summary>Moodle's words for how late the submission is; empty if it is on time, and null unless the row is Moodle's and has a
    /// readable time.</summary>
    public string? LateMark { get; init; }

    /// <summary>Whether the row is from a worksheet of Moodle, and has a readable time.</summary>
    public bool IsFromMoodle => LateMark is not null;

    /// <summary>Whether Moodle has the student's files only as a draft.</summary>
    public bool IsUnsent { get; init; }

    /// <summary>Whether the platform's file says that the student needn't do the lab.</summary>
    public bool IsExcused { get; init; }

    /// <summary>Whether the platform's file says that the lab is not assigned to the student. Only a student without work is then
    /// excused.</summary>
    public bool IsUnassigned { get; init; }

    /// <summary>The marks that excuse the student from assignments which may or may not be the lab.</summary>
    public IReadOnlyList<UnreadCell<string>> PossibleExcuses { get; init; } = [];

    /// <summary>The student's filled cells in the columns whose meaning is unknown.</summary>
    public IReadOnlyList<(UnknownColumn Column, string Text)> UnknownCells { get; init; } = [];

    /// <summary>Whether this is the account with which instructors try out a course in Canvas.</summary>
    public bool IsTest { get; init; }

    /// <summary>The other rows about the same student, such as that of a grade file.</summary>
    public IReadOnlyList<RosterStudent> OtherRows { get; init; } = [];

    /// <summary>Why another row may be the same student, with the login of that row; null for most.</summary>
    public (string Login, string Doubt)? PossibleDuplicate { get; init; }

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

    /// <summary>Lists this row and the other rows about the student.</summary>
    public IEnumerable<RosterStudent> Rows() => OtherRows.Prepend(this);

    /// <summary>Returns the time of the submission in the first row that has one; null if none has.</summary>
    public Moment? ListedTime() => HandedInAt ?? OtherRows.Select(row => row.HandedInAt).FirstOrDefault(at => at is not null);

    /// <summary>The name with the login, which tells students of one name apart.</summary>
    public string Label => Name == Login ? Login : $"{Name} ({Login})";
}

/// <summary>A cell of a roster that may have a time, an extension or an excuse.</summary>
/// <typeparam name="T">What it may have.</typeparam>
/// <param name="Value">The cell's value; null if it can't be read.</param>
/// <param name="Problem">Where the cell is and what it has, as a clause.</param>
/// <param name="Fix">How the instructor can say what it means, as a clause.</param>
internal sealed record UnreadCell<T>(T? Value, string Problem, string Fix)
    where T : class;
