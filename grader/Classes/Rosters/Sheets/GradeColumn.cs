using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>An assignment's column in a grade file, which is the table of grades exported from a learning platform such as
/// Canvas.</summary>
/// <param name="Heading">The whole heading, such as Canvas's 'Raft (4711)'.</param>
/// <param name="Name">The assignment's name, such as 'Raft'.</param>
/// <param name="Id">The assignment's number on the platform, such as '4711'; empty if the heading has none.</param>
/// <param name="PointsPossible">The assignment's maximum points, as written in the file; empty if the file doesn't give them.</param>
internal sealed record GradeColumn(int Index, string Heading, string Name, string Id, string PointsPossible)
{
    /// <summary>Finds the column that had <paramref name="heading"/> in an earlier export; null if there is none.</summary>
    /// <remarks>The heading may have changed since, because the instructor can edit an assignment's maximum points or name. A renamed
    /// assignment is found only if it has a number.</remarks>
    /// <param name="heading">The heading as the grader recorded it, with line breaks escaped by <see cref="PlainText.Line"/>.</param>
    public static GradeColumn? FindByOldHeading(IReadOnlyList<GradeColumn> columns, string heading) =>
        columns.FirstOrDefault(column => PlainText.Line(column.Heading) == heading)
        ?? columns.FirstOrDefault(column => column.IsSameAssignmentAs(heading));

    /// <summary>Whether a text is the column's heading, name or number. Case doesn't matter.</summary>
    public bool IsCalled(string text) => IsSame(Heading, text.Trim()) || IsSame(Name, text.Trim()) || Id == text.Trim();

    /// <summary>Returns the value of <c>--grade-column</c> that selects this column: its name, or its number if it has a number and the
    /// name is ambiguous.</summary>
    public string NameAmong(IEnumerable<GradeColumn> columns) =>
        Id.Length == 0 || columns.Where(column => column.IsCalled(PlainText.Line(Name))).SequenceEqual([this]) ? Name.Trim() : Id;

    /// <summary>Shows <see cref="NameAmong"/> as it must be typed. A number is followed by the name that it stands for.</summary>
    public string AsChoiceAmong(IEnumerable<GradeColumn> columns) => NameAmong(columns) == Id
        ? $"{Id} (for '{PlainText.Line(Name.Trim())}')"
        : ShellWord.Quote(PlainText.Line(NameAmong(columns)));

    // Canvas ends a heading with the assignment's number as '(4711)', and Blackboard as '|4711'. Brightspace has no number, so compare the
    // text before the points in 'Raft Points Grade <Numeric MaxPoints:10>'.
    private bool IsSameAssignmentAs(string heading) => Id.Length > 0
        ? heading.EndsWith($"({Id})", StringComparison.Ordinal) || heading.EndsWith($"|{Id}", StringComparison.Ordinal)
        : IsSame(Heading.Split('<')[0], heading.Split('<')[0].Trim());

    private static bool IsSame(string text, string trimmed) => string.Equals(text.Trim(), trimmed, StringComparison.OrdinalIgnoreCase);
}
