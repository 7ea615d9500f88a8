using Labs.Analyzers;
using Microsoft.CodeAnalysis;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Submissions;

/// <summary>Turns the compiler's errors into a short message that points a student to the actual mistakes.</summary>
/// <remarks>One mistake, such as a missing brace, can cause dozens of follow-up errors. So this class groups the errors by mistake, hides
/// likely follow-up errors, and shows each mistake once, with advice from <see cref="CompileHints"/>.</remarks>
internal sealed class CompileErrors(Compilation compilation, IEnumerable<Diagnostic> diagnostics)
{
    private const int MistakesMax = 10;
    private const int SearchedErrorsMax = 20;
    private const string ConflictMarkerId = "CS8300";

    private readonly Diagnostic[] _errors =
    [
        .. diagnostics.Where(found => found.Severity == DiagnosticSeverity.Error)
            .OrderBy(found => found.Location.SourceTree?.FilePath, StringComparer.Ordinal)
            .ThenBy(found => found.Location.SourceSpan.Start),
    ];

    /// <summary>A note for the student if a file that is not valid UTF-8 may have caused the errors; otherwise null.</summary>
    public string? EncodingNote { get; init; }

    /// <summary>Converts a compiler error or warning, keeping the compiler's wording.</summary>
    public static SourceProblem ProblemOf(Diagnostic found) =>
        new(SourceLocation.Of(found), found.Id, found.GetMessage()) { Excerpt = SourceExcerpt.Of(found.Location) };

    /// <summary>Whether one of the first few error messages mentions the name in quotes, as in <c>'LogEntry'</c>.</summary>
    public bool MentionsName(string name) =>
        _errors.Take(SearchedErrorsMax).Any(error => error.GetMessage().Contains($"'{name}'", StringComparison.Ordinal));

    /// <summary>Returns the complete message for the user.</summary>
    /// <param name="what">What the heading calls the sources, such as "the submission".</param>
    /// <param name="showsCode">False for secret sources, such as a reference solution, to leave out code excerpts and help.</param>
    /// <param name="linkedFile">The problem to report if the student's project file links a source file from outside <c>src</c>, which the
    /// grader doesn't compile; null if there is no such link. It replaces the compiler's errors if any of them is about an unknown
    /// name.</param>
    /// <param name="isScenario">Whether the sources are a student's own scenarios, which get some additional hints.</param>
    public string Describe(string what, bool showsCode = true, SourceProblem? linkedFile = null, bool isScenario = false)
    {
        string heading = $"{what} does not compile:";
        if (showsCode && MissingCode(linkedFile) is [_, ..] missing)
            return string.Join('\n', ProblemText.Lines(missing, ProblemText.Error).Prepend(heading));

        var hints = new CompileHints(compilation, isScenario);
        var mistakes = Mistakes();
        var shown = mistakes.Take(MistakesMax).ToList();
        // Only the first error of a mistake is explained. Merge adds the line numbers of its other errors, as in "also: in lines 12, 30".
        var problems = shown.Select(errors => Causes.Merge([hints.Explain(errors[0]), .. errors.Skip(1).Select(PlaceOf)]))
            .Select(problem => showsCode ? problem : problem with { Excerpt = null, Help = "" });
        List<string> lines = [heading, .. ProblemText.Lines(problems, ProblemText.Error)];
        // If all mistakes were shown, the remaining errors are those that were hidden as likely follow-ups.
        int more = _errors.Length - shown.Sum(errors => errors.Length);
        if (more > 0)
            lines.Add($"\n... and {Count(more, "more error")}{(mistakes.Count > MistakesMax ? "" : ", which may have the same cause")}");
        if (EncodingNote is not null) lines.Add(EncodingNote);
        return string.Join('\n', lines);

        static SourceProblem PlaceOf(Diagnostic error) => new(SourceLocation.Of(error), error.Id, "");
    }

    // The student's own build can include code that the grader's build lacks: linked files, and the output of source generators such as
    // [GeneratedRegex]. The compiler's errors would not reveal that cause, so these problems replace them. The list is empty if neither
    // cause applies.
    private IReadOnlyList<SourceProblem> MissingCode(SourceProblem? linkedFile)
    {
        if (linkedFile is not null && Array.Exists(_errors, UnknownName.Is)) return [linkedFile];
        return Causes.MergeByCause(GeneratorUses.FindIn(compilation).Select(SourceRules.ProblemOf));
    }

    // Groups the errors, with one array per mistake. Merge conflicts, syntax errors and double definitions confuse the compiler, which then
    // reports errors in correct code. So the kinds are tried in order, and the first kind that occurs hides all other errors. Of syntax
    // errors and of double definitions, only one error per file is kept.
    private List<Diagnostic[]> Mistakes()
    {
        if (MergeConflicts() is [_, ..] conflicts) return conflicts;
        if (FirstOfEachFile(SyntaxErrors()) is [_, ..] syntaxErrors) return syntaxErrors;
        if (FirstOfEachFile(DoubleDefinitions()) is [_, ..] doubleDefinitions) return doubleDefinitions;
        return OtherMistakes();
    }

    private List<Diagnostic[]> MergeConflicts() =>
        Group(_errors.Where(error => error.Id == ConflictMarkerId), error => error.Location.SourceTree);

    // A syntax error is one that the parser itself has reported.
    private IEnumerable<Diagnostic> SyntaxErrors()
    {
        var parserErrors = compilation.SyntaxTrees.SelectMany(tree => tree.GetDiagnostics())
            .Select(error => (error.Id, error.Location)).ToHashSet();
        return _errors.Where(error => parserErrors.Contains((error.Id, error.Location)));
    }

    // Duplicate types come first, because a duplicate type also makes its members look duplicated.
    private IEnumerable<Diagnostic> DoubleDefinitions() => _errors.Where(DoubleDefinition.Is).OrderByDescending(DoubleDefinition.IsOfType);

    // Errors about the same unknown name have the same message, and count as one mistake. Any other error is a mistake of its own.
    private List<Diagnostic[]> OtherMistakes()
    {
        bool lacksNamespace = Array.Exists(_errors, UnknownName.IsInUsing);
        var causes = _errors.Where(error => !IsConsequence(error)).OrderByDescending(IsShownFirst);
        return Group(causes, error => UnknownName.Is(error) ? error.GetMessage() : error);

        // If a 'using' names an unknown namespace, the other unknown names probably come from that namespace, so they are hidden.
        bool IsConsequence(Diagnostic error) => lacksNamespace && UnknownName.Is(error) && !UnknownName.IsInUsing(error);

        // Statements outside any class and a bad 'using' tend to cause other errors, so they lead the list.
        static bool IsShownFirst(Diagnostic error) => CompileHints.IsOutsideClasses(error) || UnknownName.IsInUsing(error);
    }

    private static List<Diagnostic[]> FirstOfEachFile(IEnumerable<Diagnostic> errors) =>
        [.. errors.DistinctBy(error => error.Location.SourceTree).Select(error => new[] { error })];

    private static List<Diagnostic[]> Group(IEnumerable<Diagnostic> errors, Func<Diagnostic, object?> key) =>
        [.. errors.GroupBy(key).Select(group => group.ToArray())];
}
