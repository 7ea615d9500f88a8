using Labs.Analyzers;
using Microsoft.CodeAnalysis;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Submissions;

/// <summary>The errors of sources that don't compile. One mistake can cause dozens, so causes are shown without their
/// consequences.</summary>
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
    public string? EncodingNote { get; init; }

    /// <summary>Converts an error or a warning of the compiler, in its own words.</summary>
    public static SourceProblem ProblemOf(Diagnostic found) =>
        new(SourceLocation.Of(found), found.Id, found.GetMessage()) { Excerpt = SourceExcerpt.Of(found.Location) };

    /// <summary>Whether the text of one of the first errors has this name in quotation marks, as in <c>'LogEntry'</c>.</summary>
    public bool QuoteName(string name) =>
        _all.Take(SearchedMax).Any(error => error.GetMessage().Contains($"'{name}'", StringComparison.Ordinal));

    /// <summary>Returns the message for the user.</summary>
    /// <param name="what">The words for the sources in the heading, such as "the submission".</param>
    /// <param name="showsCode">Whether the reader may see the sources.</param>
    /// <param name="linkedFile">The error for a file that was not compiled, which replaces those about unknown names.</param>
    /// <param name="isScenario">Whether to give the hints for a student's scenarios, and not those for a solution.</param>
    public string Describe(string what, bool showsCode = true, SourceProblem? linkedFile = null, bool isScenario = false)
    {
        string heading = $"{what} does not compile:";
        if (showsCode && MissingCode(linkedFile) is [_, ..] missing)
            return string.Join('\n', ProblemText.Lines(missing, ProblemText.Error).Prepend(heading));

        var hints = new CompileHints(compilation, isScenario);
        var mistakes = Mistakes();
        var shown = mistakes.Take(ShownMax).ToList();
        var problems = shown.Select(errors => Causes.Merge([hints.Explain(errors[0]), .. errors.Skip(1).Select(PlaceOf)]))
            .Select(problem => showsCode ? problem : problem with { Excerpt = null, Help = "" });
        List<string> lines = [heading, .. ProblemText.Lines(problems, ProblemText.Error)];
        int more = _all.Length - shown.Sum(errors => errors.Length);
        if (more > 0) lines.Add($"\n... and {Count(more, "more error")}{(mistakes.Count > ShownMax ? "" : ", which may have the same cause")}");
        if (EncodingNote is not null) lines.Add(EncodingNote);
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
        if (MergeConflicts() is [_, ..] conflicts) return conflicts;
        if (FirstOfEachFile(SyntaxErrors()) is [_, ..] syntaxErrors) return syntaxErrors;
        if (FirstOfEachFile(DoubleDefinitions()) is [_, ..] doubleDefinitions) return doubleDefinitions;
        return OtherMistakes();
    }

    private List<Diagnostic[]> MergeConflicts() =>
        Group(_all.Where(error => error.Id == ConflictMarker), error => error.Location.SourceTree);

    private IEnumerable<Diagnostic> SyntaxErrors()
    {
        var ofParser = compilation.SyntaxTrees.SelectMany(tree => tree.GetDiagnostics())
            .Select(error => (error.Id, error.Location)).ToHashSet();
        return _all.Where(error => ofParser.Contains((error.Id, error.Location)));
    }

    // Types come before members.
    private IEnumerable<Diagnostic> DoubleDefinitions() => _all.Where(DoubleDefinition.Is).OrderByDescending(DoubleDefinition.IsOfType);

    // A 'using' of an unknown namespace hides all other unknown names. Errors with the same text about an unknown name are one mistake.
    private List<Diagnostic[]> OtherMistakes()
    {
        bool lacksNamespace = Array.Exists(_all, UnknownName.IsInUsing);
        var causes = _all.Where(error => !IsConsequence(error)).OrderByDescending(IsShownFirst);
        return Group(causes, error => UnknownName.Is(error) ? error.GetMessage() : error);

        bool IsConsequence(Diagnostic error) => lacksNamespace && UnknownName.Is(error) && !UnknownName.IsInUsing(error);
        static bool IsShownFirst(Diagnostic error) => CompileHints.IsOutsideClasses(error) || UnknownName.IsInUsing(error);
    }

    private static List<Diagnostic[]> FirstOfEachFile(IEnumerable<Diagnostic> errors) =>
        [.. errors.DistinctBy(error => error.Location.SourceTree).Select(error => new[] { error })];

    private static List<Diagnostic[]> Group(IEnumerable<Diagnostic> errors, Func<Diagnostic, object?> key) =>
        [.. errors.GroupBy(key).Select(group => group.ToArray())];
}
