using Labs.Grader.Files;

namespace Labs.Grader.Classes;

/// <summary>Hides the differences between the <i>grade files</i> of learning platforms, the tables of students and grades that Canvas,
/// Moodle, Blackboard and Brightspace export.</summary>
/// <remarks>
/// <para>The grader uses such an export in two ways. It reads the export as a roster, a list of the students with their ids, extensions and
/// so on. And <see cref="GradeFile"/> enters the scores in a copy, the <i>file to import</i>, which the instructor uploads to the platform.
/// Each subclass says where its platform's export has which data, and what the platform requires of the file to import.</para>
/// <para>An import overwrites real grades, so the grader never guesses which assignment gets the scores.</para>
/// </remarks>
internal abstract class GradeSheet(NamedColumns columns)
{
    /// <summary>The names under which the grader writes the file to import, one for each platform.</summary>
    public static readonly string[] FileNames = ["canvas.csv", "moodle.csv", "blackboard.csv", "brightspace.csv"];

    /// <summary>The export's header and the rows below it, with a lookup of columns by heading.</summary>
    public NamedColumns Columns => columns;

    /// <summary>The platform's name.</summary>
    public abstract string Platform { get; }

    /// <summary>The columns into which scores can be entered.</summary>
    public abstract IReadOnlyList<GradeColumn> Assignments { get; }

    /// <summary>The columns of roster data, such as the e-mail address, that the subclass can locate even if their headings are in an
    /// unknown language. The index is null for a column that was not found.</summary>
    public virtual IEnumerable<(RosterField Field, int? Column)> Fields => [];

    /// <summary>The columns that may have a submission's status, which can mention an extension; see <see cref="MoodleStatus"/>.</summary>
    public virtual IReadOnlyList<int> StatusColumns => [];

    /// <summary>The columns other than <see cref="Assignments"/> that the platform generates, such as totals.</summary>
    /// <remarks>The grader may ask the instructor about a column that it doesn't know, in case it has extensions. These columns are
    /// exempt.</remarks>
    public abstract IEnumerable<int> OwnColumns { get; }

    /// <summary>The columns in which the platform marks its <see cref="SecondRow"/> as read-only, in place of the maximum points.</summary>
    public virtual IEnumerable<int> ReadOnlyColumns => [];

    /// <summary>Whether the file is certainly the platform's export, and not an instructor's own roster with some of the same
    /// headings.</summary>
    public virtual bool IsCertain => Assignments.Count > 0;

    /// <summary>The character between the cells of the file to import.</summary>
    public virtual char Separator => ',';

    /// <summary>Whether the file to import begins with a byte order mark. It is always UTF-8.</summary>
    public virtual bool HasByteOrderMark => true;

    /// <summary>Whether the platform refuses a score above the assignment's maximum points.</summary>
    public virtual bool IsCapped => false;

    /// <summary>What the file to import has for 0 points, with a decimal point.</summary>
    public virtual string Zero => "0";

    /// <summary>The headings that the file to import must spell exactly like this, however the export spelled them.</summary>
    public abstract IReadOnlyList<string> ExactNames { get; }

    /// <summary>The row between the header and the students in the file to import; null if there is none.</summary>
    public virtual TableRow? SecondRow => null;

    /// <summary>Recognizes the export of any supported platform; returns null for any other table.</summary>
    public static GradeSheet? Recognize(Table table) =>
        BrightspaceSheet.Find(table) ?? BlackboardSheet.Find(table) ?? CanvasSheet.Find(table) ?? MoodleSheet.Find(table);

    /// <summary>Whether a score cell says that the student needn't do the assignment. This includes <see cref="IsUnassigned"/>.</summary>
    public static bool IsExcused(string cell) => cell.Trim().ToUpperInvariant() is "EX" or "N/A" or "EXCUSED" or "EXEMPT";

    /// <summary>Whether a score cell has Canvas's mark for work that is not assigned to the student, such as another section's.</summary>
    public static bool IsUnassigned(string cell) => cell.Trim().ToUpperInvariant() is "N/A";

    /// <summary>Lists the assignments that <c>--grade-column</c> selects. The lab's column is clear only if there is exactly one.</summary>
    /// <remarks>Even the lab's exact name proves nothing, because 'Raft' may be a reading. Only Moodle's worksheet needs no option, because
    /// the instructor exports it for a single assignment.</remarks>
    /// <param name="chosen">The value of <c>--grade-column</c>; null if it isn't given.</param>
    public GradeColumn[] AssignmentsFor(string? chosen) =>
        [.. Assignments.Where(column => chosen is null ? this is MoodleSheet : column.IsCalled(chosen))];

    /// <summary>Lists the possible values of <c>--grade-column</c>, as a sentence without its full stop.</summary>
    public string HowToChooseColumn() => "An upload overwrites its grades. Add --grade-column with one of these: "
        + string.Join(", ", Assignments.Select(column => column.AsChoiceAmong(Assignments)));

    /// <summary>Whether a row below the header can be a student's. The caller must still check that the row has an id.</summary>
    public abstract bool IsStudent(TableRow row);

    /// <summary>Returns the kind of the ids in a column if they are the platform's internal ids; otherwise null.</summary>
    public virtual IdKind? KindOf(int column) => null;

    /// <summary>Returns the export's columns that are copied to the file to import, in order.</summary>
    public abstract IEnumerable<int> ColumnsToImport(GradeColumn assignment);

    /// <summary>Returns the reason why a student's score cell must not be overwritten, such as "Excused in Canvas"; null if it may
    /// be.</summary>
    public virtual string? ReasonNotToOverwrite(TableRow row, GradeColumn assignment) =>
        IsUnassigned(row[assignment.Index]) ? $"Not assigned in {Platform} (N/A)"
        : IsExcused(row[assignment.Index]) ? $"Excused in {Platform}"
        : null;

    /// <summary>Checks that the chosen column takes plain points, and not some other kind of grade.</summary>
    /// <exception cref="InputException">The column does not take points.</exception>
    public virtual void Check(string path, GradeColumn assignment)
    {
    }

    /// <summary>Lists the columns with the given headings, in the order of the arguments. Missing headings are skipped.</summary>
    protected IEnumerable<int> Indexes(params string[] names) => names.Select(name => Columns.IndexOf(name)).OfType<int>();

    /// <summary>Lists the columns that are not assignments and that pass a test, which gets the heading and the index.</summary>
    protected IEnumerable<int> OtherColumns(Func<string, int, bool> test) => Columns.HeaderRow.Cells.Index()
        .Where(column => test(column.Item.Trim(), column.Index)).Select(column => column.Index)
        .Except(Assignments.Select(assignment => assignment.Index));

    /// <summary>Whether a column's heading is a known one for logins, e-mail addresses or student numbers.</summary>
    /// <remarks><c>RosterField.Id</c> is left out because it stands for all other ids, such as a platform's own.</remarks>
    protected bool HasUniversityIds(int column) => RosterColumns.Ids.Except([RosterField.Id])
        .Any(field => RosterWords.Headings[field].Contains(NameText.LettersAndDigits(Columns.HeaderRow[column])));
}
