using Labs.Analyzers;

namespace Labs.Grader.Submissions;

/// <summary>Merges problems that have the same cause, such as all uses of a banned type.</summary>
internal static class Causes
{
    private const int PlacesMax = 10;

    /// <summary>Keeps the first violation of each cause, with the lines of the others.</summary>
    /// <param name="violations">The violations, sorted by file and line.</param>
    public static IReadOnlyList<SourceProblem> Of(IEnumerable<SourceProblem> violations) =>
        [.. violations.GroupBy(found => (found.Message, found.Fix, IsOfApiOrFeature(found) ? null : found.Location)).Select(Merge)];

    // Other rules are about one place: two tasks that aren't awaited are two mistakes.
    private static bool IsOfApiOrFeature(SourceProblem found) => found.Rule == BanList.Rule || found.Rule == Rules.ForbiddenConstruct.Id;

    /// <summary>Returns the first of some problems, with the lines of the others.</summary>
    public static SourceProblem Merge(IEnumerable<SourceProblem> same)
    {
        var first = same.First();
        var others = same.Select(found => (found.Location.Path, found.Location.Line)).Distinct().Skip(1).ToList();
        if (others.Count == 0) return first;
        var files = others.Take(PlacesMax).GroupBy(place => place.Path, place => place.Line).Select(lines =>
            $"{(lines.Count() == 1 ? "line" : "lines")} {string.Join(", ", lines)}"
            + (lines.Key == first.Location.Path ? "" : $" of {Path.GetFileName(lines.Key)}"));
        string more = others.Count > PlacesMax ? $", and {others.Count - PlacesMax} more" : "";
        return first with { Also = string.Join(", and ", files) + more };
    }
}
