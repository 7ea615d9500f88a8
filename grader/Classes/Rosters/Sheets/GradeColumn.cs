using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A column of a grade file that can take points.</summary>
/// <param name="Heading">The whole heading, such as Canvas's 'Raft (4711)'.</param>
/// <param name="Name">The assignment's name, such as 'Raft'.</param>
/// <param name="Id">The assignment's number on the platform; empty if the heading has none.</param>
/// <param name="Possible">The assignment's maximum points, as the file has them; empty if it has none.</param>
internal sealed record GradeColumn(int Index, string Heading, string Name, string Id, string Possible)
{
    /// <summary>Lists the columns that may be the lab's.</summary>
    /// <remarks>A column that names another lab fits only if the instructor chooses it. The first rule that finds a column decides. For
    /// part B of 'raft', these are: the lab with the graded parts ('Raft B'), the lab's name alone ('Raft'), and a looser name
    /// ('Lab 3: Raft').</remarks>
    /// <param name="chosen">The name or number that the instructor gave, which replaces all rules; null if there is none.</param>
    public static GradeColumn[] Fitting(IReadOnlyList<GradeColumn> columns, LabNames labs, string? chosen)
    {
        if (chosen?.Trim() is { } name)
            return [.. columns.Where(column => IsSame(column.Heading, name) || IsSame(column.Name, name) || column.Id == name)];

        GradeColumn[] candidates = [.. columns.Where(column => !labs.NamesOther(column.Name))];
        var withGradedParts = Array.FindAll(candidates, column => !labs.Parts.IsWhole && column.IsForParts(labs));
        if (withGradedParts.Length > 0) return withGradedParts;

        var withExactName = Array.FindAll(candidates, column => IsSame(column.Name, labs.Own));
        if (withExactName.Length > 0) return withExactName;

        // Columns for other parts are not dropped one by one. Of 'Raft A' and 'Raft quiz', that would leave only the quiz for part B.
        var withLooseName = Array.FindAll(candidates, column => column.HasLooseNameOf(labs.Own, isOnlyColumn: columns.Count == 1));
        return withLooseName.Any(column => labs.Parts.MayBeMeantBy(column.Name, labs.Own)) ? withLooseName : [];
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

    // The lab's name must be a whole word, because it may be the end of another lab's, as in 'kvraft'. A file's only column may also
    // lack the name altogether, as 'Project 2' does.
    private bool HasLooseNameOf(string lab, bool isOnlyColumn)
    {
        if (isOnlyColumn && !Name.Contains(lab, StringComparison.OrdinalIgnoreCase)) return true;
        string wholeWord = $"(?<![a-z0-9_-]){Regex.Escape(lab)}(?![a-z0-9_-])";
        return Regex.IsMatch(Name, wholeWord, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant, TimeSpan.FromMinutes(1));
    }

    private static bool IsSame(string a, string b) => string.Equals(a.Trim(), b, StringComparison.OrdinalIgnoreCase);
}
