using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Analyzers;

/// <summary>Decides what a name in <c>my-tests</c> means if both the student and the lab have such a type.</summary>
/// <remarks>A plain test means the student's type, and all other code the lab's. If the sources compile only with the same meaning
/// everywhere, they get that one, because tests were written for releases that had these rules.</remarks>
internal sealed class MyTestsNames
{
    private readonly Compilation _written;
    private readonly CancellationToken _cancel;
    private readonly List<HiddenName> _hidden;
    private readonly List<HiddenName> _qualified;
    private readonly List<Diagnostic> _errors = [];

    public MyTestsNames(MyTestsCode code, CancellationToken cancel)
    {
        _written = code.Compilation;
        _cancel = cancel;
        _hidden = [.. HiddenName.In(code, cancel)];
        _qualified = [.. _hidden.Where(name => !code.IsOnlyForPlainTests(name.Syntax))];
        if (_hidden.Count == 0)
            return;

        _errors = ErrorsWith(_qualified);
        foreach (var other in (List<HiddenName>[])[_hidden, []])
        {
            if (_errors.Count == 0)
                break;
            var errors = ErrorsWith(other);
            if (!PlacesOf(errors).IsProperSubsetOf(PlacesOf(_errors)))
                continue;
            _qualified = other;
            _errors = errors;
        }
    }

    /// <summary>Returns the compilation in which each name has its meaning.</summary>
    public Compilation Resolved() => With(_qualified);

    /// <summary>Returns the text of a file in which each name has its meaning.</summary>
    public SourceText TextOf(SyntaxTree file) => TextOf(file, _qualified);

    /// <summary>Returns the names of a file that have their meaning only if they are written in full.</summary>
    public IEnumerable<HiddenName> QualifiedIn(SyntaxTree file) => _qualified.Where(name => name.Syntax.SyntaxTree == file);

    /// <summary>Returns an explanation for each name with two meanings that a compile error may be about.</summary>
    public IEnumerable<Diagnostic> Conflicts() =>
        from uses in _hidden.GroupBy(name => name.Text, StringComparer.Ordinal)
        let error = _errors.Find(error => Mentions(error, uses.Key) || uses.Any(name => IsInLineOf(error, name.Syntax)))
        where error is not null
        let place = error.Location.GetLineSpan()
        select uses.First().Report(Rules.NameOfTwoTypes, Location.Create(place.Path, error.Location.SourceSpan, place.Span));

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

    private List<Diagnostic> ErrorsWith(List<HiddenName> qualified) =>
    [
        .. With(qualified).GetDiagnostics(_cancel)
            .Where(found => found is { DefaultSeverity: DiagnosticSeverity.Error, Location.IsInSource: true }),
    ];

    private Compilation With(List<HiddenName> qualified)
    {
        var compilation = _written;
        foreach (var file in qualified.Select(name => name.Syntax.SyntaxTree).Distinct())
            compilation = compilation.ReplaceSyntaxTree(file, file.WithChangedText(TextOf(file, qualified)));
        return compilation;
    }

    // In a chain of extension methods, the last call becomes the outermost one.
    private SourceText TextOf(SyntaxTree file, List<HiddenName> qualified)
    {
        var lastFirst = qualified.Where(name => name.Syntax.SyntaxTree == file).Reverse();
        return file.GetText(_cancel).WithChanges(lastFirst.SelectMany(name => name.Qualify()).OrderBy(change => change.Span));
    }
}
