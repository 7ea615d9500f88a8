using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>A finding that two lines of the instructor's <see cref="CourseFile"/> count the same parts of a lab towards the
/// total.</summary>
/// <remarks>A long lab is often graded week by week, with a line for each week. If week 1 graded part A, and week 2 graded parts A and B,
/// then part A counts twice. That may be intended, so it causes only a warning, and the totals are not changed.</remarks>
/// <param name="Parts">The parts that both lines count. It is empty if the parts of either line are unknown, in which case they may
/// overlap.</param>
internal sealed record RepeatedParts(CourseLab Earlier, CourseLab Later, IReadOnlyList<string> Parts)
{
    /// <summary>The heading of the course file's column in which the instructor confirms a repetition, and so silences the
    /// warning.</summary>
    public const string Column = "repeat";

    /// <summary>The remark for the column <c>note</c> of the totals.</summary>
    public string Note => $"{Later.Name}: {What} again, after {Earlier.Name}";

    private string What => Parts.Count == 0 ? "may count a part" : $"counts {PlainText.Line(GradedScope.NameOf(Parts))}";

    /// <summary>Finds the repetitions that the instructor has not confirmed. Lines with the weight 0 are ignored.</summary>
    /// <param name="labs">The lines of the course file, in order.</param>
    public static IReadOnlyList<RepeatedParts> FindIn(IReadOnlyList<CourseLab> labs)
    {
        List<RepeatedParts> found = [];
        // Group by the lab that was graded, such as 'raft', which is recorded in the settings of each line's results folder. The line's own
        // Name won't do, because the instructor gives each week a different name.
        foreach (var lines in labs.Where(line => line is { Weight: > 0, Results: not null })
            .GroupBy(line => line.Results!.SettingsHistory[0].Lab))
        {
            foreach (var (index, line) in lines.Index())
            {
                if (!line.IsRepeatMeant) found.AddRange(RepeatsIn(line, lines.Take(index)));
            }
        }

        return found;
    }

    /// <summary>Returns the lines of the warning, which end with the instructor's options; empty if nothing is repeated.</summary>
    public static IEnumerable<string> Warning(IReadOnlyList<RepeatedParts> repeats, UserPath course)
    {
        if (repeats.Count == 0) yield break;
        yield return "Warning: decide on these cases before you use the totals.";
        foreach (var repeat in repeats) yield return $"  {course}, line {repeat.Later.LineNumber}: {repeat.Describe()}";
        yield return "To count a part once, remove a line, or grade its submissions again into a new folder, with only the new parts after --part.";
        yield return $"{ResultsLayout.CopyAdvice}.";
        yield return $"If a line is meant to count a part again, write yes there, in a column '{Column}'.";
    }

    // Compares a line with the earlier lines of the same lab. Each repeated part is reported only against the first line that counts it.
    private static IEnumerable<RepeatedParts> RepeatsIn(CourseLab line, IEnumerable<CourseLab> earlierLines)
    {
        IReadOnlyList<string> unreported = line.Parts ?? [];
        foreach (var earlier in earlierLines)
        {
            string[] both = [.. unreported.Intersect(earlier.Parts ?? [])];
            unreported = [.. unreported.Except(both)];
            if (both.Length > 0 || line.Parts is null || earlier.Parts is null) yield return new RepeatedParts(earlier, line, both);
        }
    }

    private string Describe()
    {
        string lab = Later.Results!.SettingsHistory[0].Lab;
        string both = $"both {Earlier.Name} and {Later.Name}";
        if (Parts.Count == 0) return $"a part of {lab} may be in {both}; one of them has no result that names its parts.";
        string verb = Parts.Count == 1 ? "counts" : "count";
        return $"{PlainText.Line(GradedScope.NameOf(Parts))} of {lab} {verb} more than once, in {both}.";
    }
}
