using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>A platform's grade file: which students and assignments it has, and what the platform needs to import it.</summary>
internal abstract class GradeSheet(NamedColumns columns)
{
    /// <summary>The names of the files to import.</summary>
    public static readonly string[] FileNames = ["canvas.csv", "moodle.csv", "blackboard.csv", "brightspace.csv"];

    /// <summary>The file's header.</summary>
    public NamedColumns Columns => columns;

    /// <summary>The platform's name.</summary>
    public abstract string Platform { get; }

    /// <summary>The columns that can take points.</summary>
    public abstract IReadOnlyList<GradeColumn> Assignments { get; }

    /// <summary>The columns about students that are known by their place or content, whatever the language of their headings.</summary>
    public virtual IEnumerable<(RosterField Field, int? Column)> Fields => [];

    /// <summary>The columns whose text may name the end of an extension.</summary>
    public virtual IReadOnlyList<int> StatusColumns => [];

    /// <summary>The columns that the platform writes by itself, such as totals, apart from the <see cref="Assignments"/>.</summary>
    public abstract IEnumerable<int> OwnColumns { get; }

    /// <summary>Whether the file can't be an ordinary roster that has some of the platform's headings.</summary>
    public virtual bool IsCertain => Assignments.Count > 0;

    /// <summary>The character between the cells of the file to import.</summary>
    public virtual char Separator => ',';

    /// <summary>Whether the file to import begins with a byte order mark. It is always UTF-8.</summary>
    public virtual bool HasMark => true;

    /// <summary>Whether the platform refuses more than an assignment's maximum points.</summary>
    public virtual bool IsCapped => false;

    /// <summary>The headings that the platform finds only in this spelling.</summary>
    public abstract IReadOnlyList<string> ExactNames { get; }

    /// <summary>The row between the header and the students in the file to import; null if there is none.</summary>
    public virtual TableRow? SecondRow => null;

    /// <summary>Recognizes the file of any platform; null if it is from none.</summary>
    public static GradeSheet? Of(Table table) =>
        BrightspaceSheet.Find(table) ?? BlackboardSheet.Find(table) ?? CanvasSheet.Find(table) ?? MoodleSheet.Find(table);

    /// <summary>Whether the cell for a score says that the student needn't do the assignment.</summary>
    public static bool IsExcused(string cell) => cell.Trim().ToUpperInvariant() is "EX" or "N/A" or "EXCUSED" or "EXEMPT";

    /// <summary>Whether the cell for a score is Canvas's mark for an assignment that the student doesn't have, as in another
    /// section.</summary>
    public static bool IsUnassigned(string cell) => cell.Trim().ToUpperInvariant() is "N/A";

    /// <summary>Lists the assignments that are stated to be the lab: by the instructor, or by having exactly the lab's name.</summary>
    /// <remarks>A name that only contains the lab's is not enough, because an import would overwrite a 'Raft quiz' for the whole class. And
    /// if part B is graded, 'Raft' is not certain beside a 'Raft B'.</remarks>
    /// <param name="chosen">The value of <c>--grade-column</c>; null if it isn't given.</param>
    public GradeColumn[] AssignmentsFor(LabNames labs, string? chosen)
    {
        if (chosen is null && this is MoodleSheet) return [.. Assignments];
        if (chosen is null && Assignments.Any(column => labs.NamesOwnParts(column.Name))) return [];
        return [.. Assignments.Where(column => column.IsCalled(chosen ?? labs.Own))];
    }

    /// <summary>Whether a row below the header is a student's, if it has an id.</summary>
    public abstract bool IsStudent(TableRow row);

    /// <summary>Returns the kind of the ids in a column, if the platform has made them up; otherwise null.</summary>
    public virtual IdKind? KindOf(int column) => null;

    /// <summary>Returns the columns of the file to import, in order.</summary>
    public abstract IEnumerable<int> Kept(GradeColumn assignment);

    /// <summary>Says why a student must get no score, such as "Excused in Canvas"; null if a score can be entered.</summary>
    public virtual string? LockOf(TableRow row, GradeColumn assignment) =>
        IsUnassigned(row[assignment.Index]) ? $"Not assigned in {Platform} (N/A)"
        : IsExcused(row[assignment.Index]) ? $"Excused in {Platform}"
        : null;

    /// <summary>Checks that the chosen column takes plain points.</summary>
    /// <exception cref="InputException">It doesn't.</exception>
    public virtual void Check(string path, GradeColumn assignment)
    {
    }

    /// <summary>Lists the columns that have one of some headings.</summary>
    protected IEnumerable<int> Indexes(params string[] names) => names.Select(name => Columns.IndexOf(name)).OfType<int>();

    /// <summary>Lists the columns that are no assignments, and whose headings pass a test.</summary>
    protected IEnumerable<int> OtherColumns(Func<string, int, bool> test) => Columns.Head.Cells.Index()
        .Where(column => test(column.Item.Trim(), column.Index)).Select(column => column.Index)
        .Except(Assignments.Select(assignment => assignment.Index));

    /// <summary>Whether a column's heading says that it has logins, e-mail addresses or student numbers.</summary>
    protected bool HasUniversityIds(int column) => RosterColumns.Ids.Except([RosterField.Id])
        .Any(field => RosterWords.Headings[field].Contains(Names.Letters(Columns.Head[column])));
}
