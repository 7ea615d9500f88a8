using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>Parts of a lab that a line of the course file counts again, although an earlier line has them.</summary>
/// <param name="Parts">The parts that both have; none if that is unknown.</param>
internal sealed record RepeatedParts(CourseLab Earlier, CourseLab Later, IReadOnlyList<string> Parts)
{
    /// <summary>The heading of the column in which the instructor confirms that a line counts a part again.</summary>
    public const string Column = "repeat";

    /// <summary>The remark for the column <c>note</c> of the totals.</summary>
    public string Note => $"{Later.Name}: {What} again, after {Earlier.Name}";

    private string What => Parts.Count == 0 ? "may count a part" : $"counts {PlainText.Line(Coverage.NameOf(Parts))}";

    /// <summary>Finds the repetitions that the instructor has not confirmed. Each names the first line that has the parts.</summary>
    public static IReadOnlyList<RepeatedParts> In(IReadOnlyList<CourseLab> labs)
    {
        List<RepeatedParts> found = [];
        foreach (var lines in labs.Where(line => line is { Weight: > 0, Results: not null }).GroupBy(line => line.Results!.Batches[0].Lab))
        {
            foreach (var (index, line) in lines.Index())
            {
                if (!line.IsRepeatMeant) found.AddRange(Of(line, lines.Take(index)));
            }
        }

        return found;
    }

    /// <summary>Returns the warning, with the choices that the instructor has; none if nothing is repeated.</summary>
    public static IEnumerable<string> Warning(IReadOnlyList<RepeatedParts> repeats, UserPath course)
    {
        if (repeats.Count == 0) yield break;
        yield return "Warning: decide on these cases before you use the totals.";
        foreach (var repeat in repeats) yield return $"  {course}, line {repeat.Later.LineNumber}: {repeat.Describe()}";
        yield return "To count a part once, remove a line, or grade its submissions again into a new folder, with only the new parts after --part.";
        yield return $"{ResultsLayout.CopyAdvice}.";
        yield return $"If a line is meant to count a part again, write yes there, in a column '{Column}'.";
    }

    private static IEnumerable<RepeatedParts> Of(CourseLab line, IEnumerable<CourseLab> before)
    {
        IReadOnlyList<string> left = line.Parts ?? [];
        foreach (var earlier in before)
        {
            string[] both = [.. left.Intersect(earlier.Parts ?? [])];
            left = [.. left.Except(both)];
            if (both.Length > 0 || line.Parts is null || earlier.Parts is null) yield return new RepeatedParts(earlier, line, both);
        }
    }

    private string Describe()
    {
        string lab = Later.Results!.Batches[0].Lab;
        string both = $"both {Earlier.Name} and {Later.Name}";
        if (Parts.Count == 0) return $"a part of {lab} may be in {both}; one of them has no result that names its parts.";
        string verb = Parts.Count == 1 ? "counts" : "count";
        return $"{PlainText.Line(Coverage.NameOf(Parts))} of {lab} {verb} more than once, in {both}.";
    }
}
