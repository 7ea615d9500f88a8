using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A column of a grade file that can take points.</summary>
/// <param name="Heading">The whole heading, such as Canvas's 'Raft (4711)'.</param>
/// <param name="Name">The assignment's name, such as 'Raft'.</param>
/// <param name="Id">The assignment's number on the platform; empty if the heading has none.</param>
/// <param name="Possible">The assignment's maximum points, as the file has them; empty if it has none.</param>
internal sealed record GradeColumn(int Index, string Heading, string Name, string Id, string Possible)
{
    /// <summary>Finds the column that had a heading in an earlier export, even if its name or points have changed.</summary>
    public static GradeColumn? Formerly(IReadOnlyList<GradeColumn> columns, string heading) =>
        columns.FirstOrDefault(column => PlainText.Line(column.Heading) == heading)
        ?? columns.FirstOrDefault(column => column.HasIdentityOf(heading));

    /// <summary>Whether a text is the column's heading, name or number. Case doesn't matter.</summary>
    public bool IsCalled(string text) => IsSame(Heading, text.Trim()) || IsSame(Name, text.Trim()) || Id == text.Trim();

    /// <summary>Returns the value of <c>--grade-column</c> that chooses this column: its name if that is unique, or its number.</summary>
    public string NameAmong(IEnumerable<GradeColumn> columns) =>
        Id.Length == 0 || columns.Where(column => column.IsCalled(PlainText.Line(Name))).SequenceEqual([this]) ? Name.Trim() : Id;

    // Canvas and Blackboard end a heading with the assignment's number. Brightspace has none, and puts the points after the name.
    private bool HasIdentityOf(string heading) => Id.Length > 0
        ? heading.EndsWith($"({Id})", StringComparison.Ordinal) || heading.EndsWith($"|{Id}", StringComparison.Ordinal)
        : IsSame(Heading.Split('<')[0], heading.Split('<')[0].Trim());

    private static bool IsSame(string a, string b) => string.Equals(a.Trim(), b, StringComparison.OrdinalIgnoreCase);
}
