using Labs.Analyzers;

namespace Labs.Grader.Submissions;

/// <summary>Shortens a list of problems by merging those with the same cause.</summary>
/// <remarks>For example, three uses of a banned type become one error at the first use, with the remark "also: in lines 12, 30".</remarks>
internal static class Causes
{
    private const int PlacesMax = 10;

    /// <summary>Returns the first violation of each cause, annotated with the lines of the others.</summary>
    /// <remarks>Violations have the same cause if their message and their advice (<see cref="SourceProblem.Fix"/>) are equal. For most
    /// rules, their locations must be equal too.</remarks>
    /// <param name="violations">The violations, sorted by file and line.</param>
    public static IReadOnlyList<SourceProblem> MergeByCause(IEnumerable<SourceProblem> violations) =>
        [.. violations.GroupBy(found => (found.Message, found.Fix, IsBannedUse(found) ? null : found.Location)).Select(Merge)];

    // A banned API or language feature is one mistake, however often it is used. For the other rules, the location must be equal too: two
    // tasks that aren't awaited are two mistakes.
    private static bool IsBannedUse(SourceProblem found) => found.Rule == BanList.Rule || found.Rule == Rules.ForbiddenConstruct.Id;

    /// <summary>Returns the first of the given problems, with the lines of the others in <see cref="SourceProblem.Also"/>, as in
    /// <c>lines 4, 5, and line 9 of Log.cs</c>.</summary>
    public static SourceProblem Merge(IEnumerable<SourceProblem> same)
    {
        var first = same.First();
        var others = same.Select(found => (found.Location.Path, found.Location.Line)).Distinct().Skip(1).ToList();
        if (others.Count == 0) return first;
        var linesPerFile = others.Take(PlacesMax).GroupBy(place => place.Path, place => place.Line).Select(lines =>
            $"{(lines.Count() == 1 ? "line" : "lines")} {string.Join(", ", lines)}"
            + (lines.Key == first.Location.Path ? "" : $" of {Path.GetFileName(lines.Key)}"));
        string more = others.Count > PlacesMax ? $", and {others.Count - PlacesMax} more" : "";
        return first with { Also = string.Join(", and ", linesPerFile) + more };
    }
}
