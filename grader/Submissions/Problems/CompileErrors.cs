using Labs.Analyzers;
using Labs.Testing;
using Microsoft.CodeAnalysis;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Submissions;

/// <summary>The errors of sources that don't compile. One mistake can cause dozens, so causes are shown without their
/// consequences.</summary>
/// <param name="compilation">The sources.</param>
/// <param name="diagnostics">The compiler's errors and warnings.</param>
internal sealed class CompileErrors(Compilation compilation, IEnumerable<Diagnostic> diagnostics)
{
    private const int ShownMax = 10;
    private const int SearchedMax = 20;
    private const string ConflictMarker = "CS8300";

    private readonly Diagnostic[] _all =
    [
        .. diagnostics.Where(found => found.Severity == DiagnosticSeverity.Error)
            .OrderBy(found => found.Location.SourceTree?.FilePath, StringComparer.Ordinal)
            .ThenBy(found => found.Location.SourceSpan.Start),
    ];

    /// <summary>A sentence on the encoding of the files, if that may be the cause.</summary>
    public string? Explanation { get; init; }

    /// <summary>Converts an error or a warning of the compiler, in its own words.</summary>
    public static SourceProblem ProblemOf(Diagnostic found) =>
        new(SourceLocation.Of(found), found.Id, found.GetMessage()) { Excerpt = SourceExcerpt.Of(found.Location) };

    /// <summary>Whether one of the first errors is about a name.</summary>
    public bool Mention(string name) =>
        _all.Take(SearchedMax).Any(error => error.GetMessage().Contains($"'{name}'", StringComparison.Ordinal));

    /// <summary>Returns the message for the user.</summary>
    /// <param name="what">What the sources are.</param>
    /// <param name="showsCode">Whether the reader may see the sources.</param>
    /// <param name="linkedFile">The error for a file that was not compiled, which replaces those about unknown names.</param>
    public string Describe(string what, bool showsCode = true, SourceProblem? linkedFile = null)
    {
        string heading = $"{what} does not compile:";
        if (showsCode && MissingCode(linkedFile) is [_, ..] missing)
            return string.Join('\n', ProblemText.Lines(missing, ProblemText.Error).Prepend(heading));

        var hints = new CompileHints(compilation, isScenario: what == MyTests.Folder);
        var mistakes = Mistakes();
        var shown = mistakes.Take(ShownMax).ToList();
        var problems = shown.Select(same => Causes.Merge([hints.Explain(same[0]), .. same.Skip(1).Select(PlaceOf)]))
            .Select(problem => showsCode ? problem : problem with { Excerpt = null, Help = "" });
        List<string> lines = [heading, .. ProblemText.Lines(problems, ProblemText.Error)];
        int more = _all.Length - shown.Sum(same => same.Length);
        if (more > 0) lines.Add($"\n... and {Count(more, "more error")}{(mistakes.Count > ShownMax ? "" : ", which may have the same cause")}");
        if (Explanation is not null) lines.Add(Explanation);
        return string.Join('\n', lines);

        static SourceProblem PlaceOf(Diagnostic error) => new(SourceLocation.Of(error), error.Id, "");
    }

    // An editor has code that a grade lacks: generated code and linked files. The compiler's own errors don't lead there.
    private IReadOnlyList<SourceProblem> MissingCode(SourceProblem? linkedFile)
    {
        if (linkedFile is not null && Array.Exists(_all, UnknownName.Is)) return [linkedFile];
        return Causes.Of(GeneratorUses.In(compilation).Select(SourceRules.ProblemOf));
    }

    // Each element has the errors of one mistake. A kind of mistake that confuses the compiler hides all later kinds.
    private List<Diagnostic[]> Mistakes()
    {
        if (Group(_all.Where(error => error.Id == ConflictMarker), error => error.Location.SourceTree) is [_, ..] conflicts)
            return conflicts;
        var syntax = compilation.SyntaxTrees.SelectMany(tree => tree.GetDiagnostics())
            .Select(error => (error.Id, error.Location)).ToHashSet();
        var unreadable = _all.Where(error => syntax.Contains((error.Id, error.Location)));
        if (unreadable.DistinctBy(error => error.Location.SourceTree).Select(error => new[] { error }).ToList() is [_, ..] firstOfEachFile)
            return firstOfEachFile;
        var twice = _all.Where(DoubleDefinition.Is).OrderBy(error => !DoubleDefinition.IsOfType(error));
        if (twice.DistinctBy(error => error.Location.SourceTree).Select(error => new[] { error }).ToList() is [_, ..] copies)
            return copies;
        bool lacksNamespace = Array.Exists(_all, UnknownName.IsInUsing);
        var others = _all.Where(error => !lacksNamespace || UnknownName.IsInUsing(error) || !UnknownName.Is(error))
            .OrderBy(error => !CompileHints.IsOutsideClasses(error) && !UnknownName.IsInUsing(error));
        return Group(others, error => UnknownName.Is(error) ? error.GetMessage() : error);
    }

    private static List<Diagnostic[]> Group(IEnumerable<Diagnostic> errors, Func<Diagnostic, object?> key) =>
        [.. errors.GroupBy(key).Select(same => same.ToArray())];
}
