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
    /// <summary>Lists the columns that may be the lab's. The only column may have any name but that of another lab or part.</summary>
    /// <param name="columns">All columns that can take points.</param>
    /// <param name="labs">The labs.</param>
    /// <param name="chosen">The name or number that the instructor gave; null to look for the lab's.</param>
    public static GradeColumn[] Fitting(IReadOnlyList<GradeColumn> columns, LabNames labs, string? chosen)
    {
        if (chosen?.Trim() is { } name)
            return [.. columns.Where(one => IsSame(one.Heading, name) || IsSame(one.Name, name) || one.Id == name)];
        GradeColumn[] own = [.. columns.Where(column => !labs.NamesOther(column.Name))];
        var ofParts = Array.FindAll(own, column => column.IsForParts(labs));
        if (ofParts.Length > 0 && !labs.Parts.IsWhole) return ofParts;
        if (Array.FindAll(own, column => IsSame(column.Name, labs.Own)) is [_, ..] exact) return exact;
        bool hasAnyName = columns is [var only] && !only.Name.Contains(labs.Own, StringComparison.OrdinalIgnoreCase);
        var found = hasAnyName ? own : Array.FindAll(own, column => Mentions(column.Name, labs.Own));
        // What is left beside another part's column may be a quiz, so that column still makes the choice ambiguous.
        return found.All(column => labs.Parts.AreNotMeantBy(column.Name, labs.Own)) ? [] : found;
    }

    /// <summary>Finds the column that had a heading in an earlier export, even if its name or points have changed.</summary>
    public static GradeColumn? Formerly(IReadOnlyList<GradeColumn> columns, string heading) =>
        columns.FirstOrDefault(column => PlainText.Line(column.Heading) == heading)
        ?? columns.FirstOrDefault(column => column.HasIdentityOf(heading));

    /// <summary>Whether the name has the lab, and exactly the parts that are graded.</summary>
    public bool IsForParts(LabNames labs) => labs.NamesOwn(Name) && labs.Parts.AreNamedBy(Name, labs.Own);

    /// <summary>Whether the name is that of a quiz or the like, even if it is about the lab.</summary>
    public bool IsOtherWork(LabNames labs) => labs.WordsBesideOwn(Name).Any(AssignmentWords.IsOfOtherWork);

    /// <summary>Chooses the column to fill, among those that <see cref="Fitting"/> lists.</summary>
    /// <exception cref="InputException">It is not clear which column to fill.</exception>
    public static GradeColumn Choose(string path, IReadOnlyList<GradeColumn> columns, LabNames labs, string? chosen)
    {
        if (columns.Count == 0) throw new InputException($"{path} has no column for points; create the assignment, then export the file again");
        string listed = string.Join(", ", columns.Select(column => $"'{PlainText.Line(column.Heading)}'"));
        var found = Fitting(columns, labs, chosen);
        if (found is [var only]) return only;
        string problem = $"{path} has {(found.Length == 0 ? "no" : "more than one")} assignment";
        throw new InputException(chosen is null
            ? $"{problem} for {labs.Title}; choose one with --grade-column: {listed}"
            : $"{problem} '{chosen.Trim()}'{(found.Length == 0 ? "" : "; give its number instead")}; its assignments are {listed}");
    }

    // Canvas and Blackboard end a heading with the assignment's number. Brightspace has none, and puts the points after the name.
    private bool HasIdentityOf(string heading) => Id.Length > 0
        ? heading.EndsWith($"({Id})", StringComparison.Ordinal) || heading.EndsWith($"|{Id}", StringComparison.Ordinal)
        : IsSame(Heading.Split('<')[0], heading.Split('<')[0].Trim());

    // Compares whole words, because one lab's name may be the end of another's.
    private static bool Mentions(string name, string lab)
    {
        string pattern = $"(?<![a-z0-9_-]){Regex.Escape(lab)}(?![a-z0-9_-])";
        return Regex.IsMatch(name, pattern, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant, TimeSpan.FromMinutes(1));
    }

    private static bool IsSame(string a, string b) => string.Equals(a.Trim(), b, StringComparison.OrdinalIgnoreCase);
}
