using Labs.Analyzers;

namespace Labs.Grader.Submissions;

/// <summary>Checks a compiled submission against all rules.</summary>
internal static class Verifier
{
    /// <summary>Finds what a student is told: one violation for each cause, and the warnings.</summary>
    /// <param name="submission">The submission.</param>
    /// <param name="cancel">Cancels the check.</param>
    public static Findings Check(CompiledSubmission submission, CancellationToken cancel)
    {
        var all = Find(submission, cancel);
        return all with { Violations = Causes.Of(all.Violations) };
    }

    /// <summary>Lists every place that breaks a rule, sorted by file and line.</summary>
    /// <param name="submission">The submission.</param>
    /// <param name="cancel">Cancels the check.</param>
    public static IReadOnlyList<SourceProblem> Verify(CompiledSubmission submission, CancellationToken cancel) =>
        Find(submission, cancel).Violations;

    private static Findings Find(CompiledSubmission submission, CancellationToken cancel)
    {
        var bans = BanList.Read();
        var allowed = AllowList.Read();
        var inAssembly = Task.Run(() => AssemblyRules.Check(submission, bans, allowed), cancel);
        var inSources = SourceRules.Check(submission.Compilation, bans, cancel).ToLookup(found => Rules.IsWarning(found.Rule));
        return new Findings(
            [.. Merge([.. inSources[false]], inAssembly.GetAwaiter().GetResult()).Select(WithExcerpt)],
            [.. inSources[true].OrderBy(warning => warning.Location).ThenBy(warning => warning.Message, StringComparer.Ordinal)]);

        SourceProblem WithExcerpt(SourceProblem found) =>
            found with { Excerpt = found.Excerpt ?? SourceExcerpt.Of(submission.Compilation, found.Location) };
    }

    // Violations in the sources have better positions. One statement may cause several references with the same replacement.
    private static List<SourceProblem> Merge(List<SourceProblem> inSources, IEnumerable<AssemblyProblem> inAssembly)
    {
        var more = inAssembly
            .Where(found => !inSources.Exists(known => known.Fix == found.Problem.Fix && found.From.Contains(known.Location)))
            .Select(found => found.Problem)
            .DistinctBy(violation => (violation.Location.Path, violation.Location.Line, violation.Fix));
        return
        [
            .. inSources.OrderBy(violation => violation.Message.Length)
                .DistinctBy(violation => (violation.Location, violation.Fix))
                .Concat(more)
                .OrderBy(violation => violation.Location)
                .DistinctBy(violation => (violation.Location.Path, violation.Location.Line, violation.Message, violation.Fix)),
        ];
    }
}

/// <summary>The result of checking a submission. Both lists are sorted by file and line.</summary>
/// <param name="Violations">The broken rules. If there are any, the submission must not run.</param>
/// <param name="Warnings">Code that fails or loses data if it runs. Warnings change no points.</param>
internal sealed record Findings(IReadOnlyList<SourceProblem> Violations, IReadOnlyList<SourceProblem> Warnings);

/// <summary>Formats the violations of a submission.</summary>
internal static class BrokenRules
{
    private const int ViolationsMax = 50;

    /// <summary>Returns the lines that show the violations, up to a limit.</summary>
    public static IEnumerable<string> Lines(IReadOnlyList<SourceProblem> violations)
    {
        var shown = ProblemText.Lines(violations.Take(ViolationsMax), ProblemText.Error);
        int more = violations.Count - ViolationsMax;
        return more > 0 ? shown.Append($"... and {more} more") : shown;
    }

    /// <summary>Creates the error for a submission that must not run.</summary>
    public static InputException Refusal(IReadOnlyList<SourceProblem> violations, string what = "the submission") =>
        new(string.Join('\n', Lines(violations).Prepend($"{what} breaks the rules, so no trial is run:")));
}
