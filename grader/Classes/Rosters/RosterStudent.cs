namespace Labs.Grader.Classes;

/// <summary>A student on the course's roster, with everything that the student's row says about identity, team, extensions and submission
/// time.</summary>
/// <remarks>A student may have several rows, for example one in the instructor's roster and one in the grade file of a learning platform
/// such as Canvas or Moodle. Each row is read into its own instance, and the later ones are attached to the first as
/// <see cref="OtherRows"/>. Ids, names and the group are merged into the first instance. Times, extensions and most other facts stay with
/// their row, so that a message can cite its line. Look for them in all <see cref="Rows"/>.</remarks>
/// <param name="Login">The login, or another id if the roster has no login. It is unique within a roster.</param>
/// <param name="Name">The display name; an id, usually the login, if the roster has no name.</param>
/// <param name="Email">The e-mail address; empty if the roster has none.</param>
/// <param name="Section">The section; empty if there is none.</param>
/// <param name="Group">The group that submits together; empty if there is none.</param>
internal sealed record RosterStudent(string Login, string Name, string Email, string Section, string Group)
{
    /// <summary>The student numbers, followed by any other ids, such as a platform's. The course's gradebook shows the first.</summary>
    public IReadOnlyList<string> Numbers { get; init; } = [];

    /// <summary>The extensions of the deadline in this row. The longest in all of the student's rows counts.</summary>
    public IReadOnlyList<Extension> Extensions { get; init; } = [];

    /// <summary>The cells that may grant an extension, but could not be read with certainty.</summary>
    public IReadOnlyList<UnreadCell<Extension>> UnreadExtensions { get; init; } = [];

    /// <summary>Why a row from Moodle gave no submission time: the cell is unreadable or empty.</summary>
    public IReadOnlyList<UnreadCell<Moment>> UnreadTimes { get; init; } = [];

    /// <summary>Moodle's remark on how late the submission is, such as '2 days late'; empty if it is on time.</summary>
    /// <remarks>It is null unless the row comes from Moodle and has a readable submission time. <see cref="IsFromMoodle"/> relies on the
    /// difference between null and empty.</remarks>
    public string? LateMark { get; init; }

    /// <summary>Whether the row comes from a Moodle grading worksheet and also has a readable submission time.</summary>
    public bool IsFromMoodle => LateMark is not null;

    /// <summary>Whether the student has uploaded files to Moodle, but has left them as a draft.</summary>
    public bool IsUnsubmitted { get; init; }

    /// <summary>Whether the platform's file says that the student needn't do the lab.</summary>
    public bool IsExcused { get; init; }

    /// <summary>Whether the platform's file says that the lab is not assigned to the student. Unlike <see cref="IsExcused"/>, this excuses
    /// the student only if there is no submission.</summary>
    public bool IsUnassigned { get; init; }

    /// <summary>The student's 'excused' marks, such as 'EX', in those of the platform's assignments that may be this lab.</summary>
    /// <remarks>It is empty if the lab's assignment is known. <see cref="IsExcused"/> then gives the answer.</remarks>
    public IReadOnlyList<UnreadCell<string>> PossibleExcuses { get; init; } = [];

    /// <summary>The student's filled cells in the columns whose meaning is unknown.</summary>
    public IReadOnlyList<(UnknownColumn Column, string Text)> UnknownCells { get; init; } = [];

    /// <summary>The student's filled cells in the columns that the instructor has ignored. Students must not see them.</summary>
    public IReadOnlyList<(UnknownColumn Column, string Text)> IgnoredCells { get; init; } = [];

    /// <summary>Whether this is Canvas's 'Test Student', the account with which instructors try out a course.</summary>
    public bool IsTest { get; init; }

    /// <summary>The other rows about the same student, such as that of a grade file.</summary>
    public IReadOnlyList<RosterStudent> OtherRows { get; init; } = [];

    /// <summary>The login of another roster entry that may be the same person, and an explanation for the instructor; usually
    /// null.</summary>
    public (string Login, string Doubt)? PossibleDuplicate { get; init; }

    /// <summary>The time of the student's submission, if this row has it.</summary>
    public Moment? HandedInAt { get; init; }

    /// <summary>The file and the line, for messages.</summary>
    public string Place { get; init; } = "";

    /// <summary>False for the test student, and for a student whom the grade file lists but the instructor's roster doesn't.</summary>
    public bool IsEnrolled { get; init; } = true;

    /// <summary>The name and all ids, for matching the student with submissions and with rows of other files.</summary>
    /// <remarks>By default, it is derived from the name, login, e-mail address and numbers. Once it has been set, it no longer follows
    /// changes to those properties.</remarks>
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

    /// <summary>The name with the login, which tells apart students who have the same name.</summary>
    public string Label => Name == Login ? Login : $"{Name} ({Login})";
}

/// <summary>A roster cell that may hold a submission time, an extension or an excuse, but that was not applied because its meaning is
/// uncertain. It is kept so that the instructor can be asked if it matters for a score.</summary>
/// <typeparam name="T">The type of the value that the cell may hold.</typeparam>
/// <param name="Value">The value that the cell seems to hold; null if it can't be parsed.</param>
/// <param name="Problem">The cell's location and text, as a clause for that question.</param>
/// <param name="Fix">What the instructor can do to settle the question, as a clause.</param>
internal sealed record UnreadCell<T>(T? Value, string Problem, string Fix)
    where T : class;
