using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Analyzers;

/// <summary>Decides what a name in <c>my-tests</c> means if both the student and the lab have such a type.</summary>
/// <remarks>
/// <para>As written, such a name means the student's type. To mean the lab's, it is <i>qualified</i>: written in full. A <i>reading</i> is
/// a choice of the uses to qualify.</para>
/// <para>In the usual reading, a plain test means the student's type, and all other code the lab's. If that doesn't compile, two more are
/// tried, which tests for older releases may need: the lab's type everywhere, and then the student's everywhere.</para>
/// </remarks>
internal sealed class MyTestsNames
{
    private readonly Compilation _asWritten;
    private readonly CancellationToken _cancel;

    // All uses of names at which the student's type shadows the lab's.
    private readonly List<ShadowedName> _clashes;
    private readonly Reading _chosen;

    public MyTestsNames(MyTestsCode code, CancellationToken cancel)
    {
        _asWritten = code.Compilation;
        _cancel = cancel;
        _clashes = [.. ShadowedName.In(code, cancel)];
        _chosen = _clashes.Count == 0 ? new Reading(qualified: [], errors: []) : ChooseReading(code);
    }

    /// <summary>Returns the compilation in which each name has its meaning.</summary>
    public Compilation Resolved() => With(_chosen.Qualified);

    /// <summary>Returns the text of a file in which each name has its meaning.</summary>
    public SourceText TextOf(SyntaxTree file) => TextOf(file, _chosen.Qualified);

    /// <summary>Returns the names of a file that have their meaning only if they are written in full.</summary>
    public IEnumerable<ShadowedName> QualifiedIn(SyntaxTree file) => _chosen.Qualified.Where(name => name.Syntax.SyntaxTree == file);

    /// <summary>Returns an explanation for each name with two meanings that a compile error may be about.</summary>
    public IEnumerable<Diagnostic> Conflicts() =>
        from uses in _clashes.GroupBy(name => name.Text, StringComparer.Ordinal)
        let error = _chosen.Errors.Find(error => Mentions(error, uses.Key) || uses.Any(name => IsInLineOf(error, name.Syntax)))
        where error is not null
        let place = error.Location.GetLineSpan()
        select uses.First().Report(Rules.NameOfTwoTypes, Location.Create(place.Path, error.Location.SourceSpan, place.Span));

    private Reading ChooseReading(MyTestsCode code)
    {
        var usual = Compile([.. _clashes.Where(name => !code.IsOnlyForPlainTests(name.Syntax))]);
        var afterTryingLabs = KeepBetter(usual, otherQualified: _clashes);
        return KeepBetter(afterTryingLabs, otherQualified: []);
    }

    // Another reading is better only if it removes an error, and adds none.
    private Reading KeepBetter(Reading best, List<ShadowedName> otherQualified)
    {
        if (best.Errors.Count == 0)
            return best;
        var other = Compile(otherQualified);
        return PlacesOf(other.Errors).IsProperSubsetOf(PlacesOf(best.Errors)) ? other : best;
    }

    private Reading Compile(List<ShadowedName> qualified) => new(qualified, ErrorsWith(qualified));

    private static bool Mentions(Diagnostic error, string name) =>
        Regex.IsMatch(error.GetMessage(CultureInfo.InvariantCulture), $@"\b{name}\b", RegexOptions.None, Regex.InfiniteMatchTimeout);

    private static bool IsInLineOf(Diagnostic error, SyntaxNode name)
    {
        var place = error.Location.GetLineSpan();
        var other = name.GetLocation().GetLineSpan();
        return place.Path == other.Path && place.StartLinePosition.Line == other.StartLinePosition.Line;
    }

    private static HashSet<(string Id, string Path, int Line)> PlacesOf(IEnumerable<Diagnostic> errors) =>
    [
        .. from error in errors
           let place = error.Location.GetLineSpan()
           select (error.Id, place.Path, place.StartLinePosition.Line),
    ];

    private List<Diagnostic> ErrorsWith(List<ShadowedName> qualified) =>
    [
        .. With(qualified).GetDiagnostics(_cancel)
            .Where(found => found is { DefaultSeverity: DiagnosticSeverity.Error, Location.IsInSource: true }),
    ];

    private Compilation With(List<ShadowedName> qualified)
    {
        var compilation = _asWritten;
        foreach (var file in qualified.Select(name => name.Syntax.SyntaxTree).Distinct())
            compilation = compilation.ReplaceSyntaxTree(file, file.WithChangedText(TextOf(file, qualified)));
        return compilation;
    }

    // In a chain of extension methods, the last call becomes the outermost one: x.A().B() turns into B(A(x)). Both insert text at the same
    // place, so the last name must come first.
    private SourceText TextOf(SyntaxTree file, List<ShadowedName> qualified)
    {
        var lastFirst = qualified.Where(name => name.Syntax.SyntaxTree == file).Reverse();
        return file.GetText(_cancel).WithChanges(lastFirst.SelectMany(name => name.Qualify()).OrderBy(change => change.Span));
    }

    private sealed class Reading(List<ShadowedName> qualified, List<Diagnostic> errors)
    {
        public List<ShadowedName> Qualified => qualified;

        public List<Diagnostic> Errors => errors;
    }
}
