using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A column of a grade file that can take points.</summary>
/// <param name="Index">The column's index.</param>
/// <param name="Heading">The whole heading.</param>
/// <param name="Name">The assignment's name.</param>
/// <param name="Id">The assignment's number on the platform; empty if the heading has none.</param>
/// <param name="Possible">The assignment's maximum points, as the file has them; empty if it has none.</param>
internal sealed record GradeColumn(int Index, string Heading, string Name, string Id, string Possible)
{
    /// <summary>Chooses the column to fill.</summary>
    /// <param name="path">The file, for messages.</param>
    /// <param name="columns">All columns that can take points.</param>
    /// <param name="lab">The lab whose column to find; if there is only one column, its name doesn't matter.</param>
    /// <param name="chosen">The name or number that the instructor gave; null to look for the lab's.</param>
    /// <exception cref="InputException">It is not clear which column to fill.</exception>
    public static GradeColumn Choose(string path, IReadOnlyList<GradeColumn> columns, string lab, string? chosen)
    {
        if (columns.Count == 0) throw new InputException($"{path} has no column for points; create the assignment, then export the file again");
        string listed = string.Join(", ", columns.Select(column => $"'{PlainText.Line(column.Heading)}'"));
        if (chosen?.Trim() is { } name)
        {
            GradeColumn[] named =
                [.. columns.Where(column => IsSame(column.Heading, name) || IsSame(column.Name, name) || column.Id == name)];
            string problem = named.Length == 0 ? $"no assignment '{name}'" : $"more than one assignment '{name}'; give its number instead";
            return named is [var one] ? one : throw new InputException($"{path} has {problem}; its assignments are {listed}");
        }

        GradeColumn[] found = [.. columns.Where(column => IsSame(column.Name, lab))];
        if (found.Length == 0) found = [.. columns.Where(column => Mentions(column.Name, lab))];
        if (found is [var own]) return own;
        if (columns is [var only] && !only.Name.Contains(lab, StringComparison.OrdinalIgnoreCase)) return only;
        throw new InputException(
            $"{path} has {(found.Length == 0 ? "no" : "more than one")} assignment for {lab}; choose one with --grade-column: {listed}");
    }

    // Compares whole words, because one lab's name may be the end of another's.
    private static bool Mentions(string name, string lab)
    {
        string pattern = $"(?<![a-z0-9_-]){Regex.Escape(lab)}(?![a-z0-9_-])";
        return Regex.IsMatch(name, pattern, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant, TimeSpan.FromSeconds(1));
    }

    private static bool IsSame(string a, string b) => string.Equals(a.Trim(), b, StringComparison.OrdinalIgnoreCase);
}
