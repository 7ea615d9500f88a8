using Labs.Analyzers;

namespace Labs.Grader.Submissions;

/// <summary>Checks a compiled submission against all rules: both its sources and its assembly, which may reveal the same
/// violation.</summary>
internal static class Verifier
{
    /// <summary>Finds what a student is told: one violation for each cause, and the warnings.</summary>
    public static Findings Check(CompiledSubmission submission, CancellationToken cancel)
    {
        var all = FindAll(submission, cancel);
        return all with { Violations = Causes.Of(all.Violations) };
    }

    /// <summary>Lists every place that breaks a rule, sorted by file and line.</summary>
    public static IReadOnlyList<SourceProblem> AllViolations(CompiledSubmission submission, CancellationToken cancel) =>
        FindAll(submission, cancel).Violations;

    private static Findings FindAll(CompiledSubmission submission, CancellationToken cancel)
    {
        var bans = BanList.Read();
        var allowed = AllowList.Read();
        var inAssembly = Task.Run(() => AssemblyRules.Check(submission, bans, allowed), cancel);
        var inSources = SourceRules.Check(submission.Compilation, bans, cancel).ToList();
        var violations = Merge(inSources.FindAll(found => !Rules.IsWarning(found.Rule)), inAssembly.GetAwaiter().GetResult());
        var warnings = inSources.Where(found => Rules.IsWarning(found.Rule));
        return new Findings(
            [.. violations.Select(WithExcerpt)],
            [.. warnings.OrderBy(warning => warning.Location).ThenBy(warning => warning.Message, StringComparer.Ordinal)]);

        SourceProblem WithExcerpt(SourceProblem found) =>
            found with { Excerpt = found.Excerpt ?? SourceExcerpt.Of(submission.Compilation, found.Location) };
    }

    // A violation's Fix is the replacement that it suggests. Two violations at one place with the same fix are the same mistake.
    private static List<SourceProblem> Merge(List<SourceProblem> inSources, IEnumerable<AssemblyProblem> inAssembly)
    {
        var shortestAtEachPosition = inSources.OrderBy(violation => violation.Message.Length)
            .DistinctBy(violation => (violation.Location, violation.Fix));
        // One statement may cause several references with the same fix.
        var onlyInAssembly = inAssembly.Where(found => !IsAlsoInSources(found))
            .Select(found => found.Problem)
            .DistinctBy(violation => (violation.Location.Path, violation.Location.Line, violation.Fix));
        var sorted = shortestAtEachPosition.Concat(onlyInAssembly).OrderBy(violation => violation.Location);
        // A line that repeats a mistake is reported once.
        return [.. sorted.DistinctBy(violation => (violation.Location.Path, violation.Location.Line, violation.Message, violation.Fix))];

        // The sources give the exact position, and the assembly only the range of the statement or declaration.
        bool IsAlsoInSources(AssemblyProblem found) =>
            inSources.Exists(known => known.Fix == found.Problem.Fix && found.From.Contains(known.Location));
    }
}

/// <summary>The result of checking a submission. Both lists are sorted by file and line.</summary>
/// <param name="Violations">The broken rules. If there are any, the submission must not run.</param>
/// <param name="Warnings">Code that fails or loses data if it runs. Warnings change no points.</param>
internal sealed record Findings(IReadOnlyList<SourceProblem> Violations, IReadOnlyList<SourceProblem> Warnings);
