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
    public static IReadOnlyList<Violation> Verify(CompiledSubmission submission, CancellationToken cancel) =>
        Find(submission, cancel).Violations;

    private static Findings Find(CompiledSubmission submission, CancellationToken cancel)
    {
        var bans = BanList.Read();
        var allowed = AllowList.Read();
        var inAssembly = Task.Run(() => AssemblyRules.Check(submission, bans, allowed), cancel);
        var inSources = SourceRules.Check(submission.Compilation, bans, cancel).ToLookup(found => Rules.IsWarning(found.Rule));
        return new Findings(
            Merge([.. inSources[false]], inAssembly.GetAwaiter().GetResult()),
            [.. inSources[true].OrderBy(warning => warning.Location).ThenBy(warning => warning.Message, StringComparer.Ordinal)]);
    }

    // Violations in the sources have better positions. One statement may cause several references with the same replacement.
    private static List<Violation> Merge(List<Violation> inSources, IEnumerable<AssemblyViolation> inAssembly)
    {
        var more = inAssembly
            .Where(found => !inSources.Exists(known => known.Fix == found.Violation.Fix && found.From.Contains(known.Location)))
            .Select(found => found.Violation)
            .DistinctBy(violation => (violation.Location.Path, violation.Location.Line, violation.Fix));
        return
        [
            .. inSources.OrderBy(violation => violation.Message.Length)
                .DistinctBy(violation => (violation.Location, violation.Fix))
                .Concat(more)
                .OrderBy(violation => violation.Location)
                .DistinctBy(violation => (violation.Location.Path, violation.Location.Line, violation.Message)),
        ];
    }
}

/// <summary>The result of checking a submission. Both lists are sorted by file and line.</summary>
/// <param name="Violations">The broken rules. If there are any, the submission must not run.</param>
/// <param name="Warnings">Code that fails or loses data if it runs. Warnings change no points.</param>
internal sealed record Findings(IReadOnlyList<Violation> Violations, IReadOnlyList<Violation> Warnings);

/// <summary>A violation in the assembly, with the statement or declaration that caused it.</summary>
/// <param name="Violation">The violation.</param>
/// <param name="From">The range in the sources.</param>
internal sealed record AssemblyViolation(Violation Violation, SourceSpan From);
