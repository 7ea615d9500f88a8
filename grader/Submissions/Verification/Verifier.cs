using Labs.Analyzers;

namespace Labs.Grader.Submissions;

/// <summary>Decides whether a compiled submission may run, by checking it against the rules that keep student code inside the
/// simulator.</summary>
/// <remarks>Two checks run in parallel. <see cref="SourceRules"/> analyzes the sources, and gives exact positions.
/// <see cref="AssemblyRules"/> inspects the compiled assembly, and so catches what the sources disguise. Both often find the same mistake,
/// so this class merges their results and reports it once.</remarks>
internal static class Verifier
{
    /// <summary>Returns the findings to show to a student. Violations with the same cause, such as all uses of one banned API, are combined
    /// into one.</summary>
    public static Findings Check(CompiledSubmission submission, CancellationToken cancel)
    {
        var all = FindAll(submission, cancel);
        return all with { Violations = Causes.MergeByCause(all.Violations) };
    }

    /// <summary>Lists every place that breaks a rule, sorted by file and line.</summary>
    public static IReadOnlyList<SourceProblem> AllViolations(CompiledSubmission submission, CancellationToken cancel) =>
        FindAll(submission, cancel).Violations;

    private static Findings FindAll(CompiledSubmission submission, CancellationToken cancel)
    {
        var bans = BanList.Read();
        var allowed = AllowList.Read();
        var inAssembly = Task.Run(() => AssemblyRules.Check(submission, bans, allowed), cancel);
        // Only the check of the sources yields warnings. Everything that is found in the assembly is a violation.
        var inSources = SourceRules.Check(submission.Compilation, bans, cancel).ToList();
        var violations = Merge(inSources.FindAll(found => !Rules.IsWarning(found.Rule)), inAssembly.GetAwaiter().GetResult());
        var warnings = inSources.Where(found => Rules.IsWarning(found.Rule));
        return new Findings(
            [.. violations.Select(WithExcerpt)],
            [.. warnings.OrderBy(warning => warning.Location).ThenBy(warning => warning.Message, StringComparer.Ordinal)]);

        // The excerpt is the line of code that is shown under the message. Findings in the assembly don't have one yet.
        SourceProblem WithExcerpt(SourceProblem found) =>
            found with { Excerpt = found.Excerpt ?? SourceExcerpt.Of(submission.Compilation, found.Location) };
    }

    // Merges the violations of both checks, and removes duplicates. Messages about one mistake can differ, so violations are compared by
    // their Fix, the advice on what to use instead: two violations at the same place with the same fix are the same mistake.
    private static List<SourceProblem> Merge(List<SourceProblem> inSources, IEnumerable<AssemblyProblem> inAssembly)
    {
        var shortestAtEachPosition = inSources.OrderBy(violation => violation.Message.Length)
            .DistinctBy(violation => (violation.Location, violation.Fix));
        // Add what only the assembly reveals. One statement may compile to several references with the same fix, so keep one for each line.
        var onlyInAssembly = inAssembly.Where(found => !IsAlsoInSources(found))
            .Select(found => found.Problem)
            .DistinctBy(violation => (violation.Location.Path, violation.Location.Line, violation.Fix));
        var sorted = shortestAtEachPosition.Concat(onlyInAssembly).OrderBy(violation => violation.Location);
        // If a line has the very same violation in several columns, keep only the first.
        return [.. sorted.DistinctBy(violation => (violation.Location.Path, violation.Location.Line, violation.Message, violation.Fix))];

        // A finding in the sources has an exact position, but a finding in the assembly only the range of its statement or declaration. So
        // test whether the range contains the position.
        bool IsAlsoInSources(AssemblyProblem found) =>
            inSources.Exists(known => known.Fix == found.Problem.Fix && found.From.Contains(known.Location));
    }
}

/// <summary>The result of checking a submission. Both lists are sorted by file and line.</summary>
/// <param name="Violations">The broken rules. If there are any, the submission must not run.</param>
/// <param name="Warnings">Code that is allowed, but fails or loses data if it runs. Warnings don't affect the points.</param>
internal sealed record Findings(IReadOnlyList<SourceProblem> Violations, IReadOnlyList<SourceProblem> Warnings);
