using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.BannedApiAnalyzers;
using Microsoft.CodeAnalysis.Text;
using Mono.Cecil;

namespace Labs.Grader.Submissions;

// To ban an API, in the student's build and in the grader alike:
// 1. Add a line to framework/Labs.Framework/BannedSymbols.txt: the API's documentation id, a semicolon, and what to use instead. A second
//    sentence may say why. A method's line bans only one overload, so list them all; BanListTests finds any that you miss.
//    Also update AllowedTypes.txt to match (see AllowList).
// 2. If a scenario that a student writes needs different advice than a server, repeat the API in BannedSymbols.Scenarios.txt.
// 3. Add code that uses the API to RefusedCodeTests. If the ban also rejects ordinary code, narrow the ban, and add that code to the tests'
//    folder Accepted.
// 4. Add an example to SuggestedFixTests, which checks that code compiles once it follows your advice. For a ban on time, tasks,
//    cancellation, signals or channels, use AdviceMeaningTests instead, which also runs that code.
// If a list of APIs can't express the ban, write an analyzer in Labs.Analyzers, and list its error in grader/reference/limits.md.
// To allow an API, remove its ban and list it in AllowedTypes.txt. CoverageTests checks that the two files agree.
// If the C# compiler itself generates calls to a banned member, exempt that member in Synthesized.
/// <summary>The .NET APIs that student code must not use, mostly because they would bypass the simulator, each with advice on what to use
/// instead.</summary>
/// <remarks>The list is the same file that Roslyn's banned API analyzer reads in a student's build. Each line has a documentation id, such
/// as <c>T:System.Threading.SemaphoreSlim</c>, a semicolon, and the advice. This class serves both of the grader's checks: as an
/// <see cref="AdditionalText"/> it is the analyzer's input for the sources, and <see cref="Find"/> looks up references in the compiled
/// assembly.</remarks>
internal sealed partial class BanList : AdditionalText
{
    /// <summary>The id of the build error for a banned symbol.</summary>
    public const string Rule = "RS0030";

    private const string FileName = "BannedSymbols.txt";
    private const string FileNameForScenarios = "BannedSymbols.Scenarios.txt";

    // Taken from the analyzer, so that a use found in the assembly gets the same message as a use found in the sources.
    private static readonly CompositeFormat AnalyzerMessageFormat = CompositeFormat.Parse(new CSharpSymbolIsBannedAnalyzer()
        .SupportedDiagnostics.First(descriptor => descriptor.Id == Rule).MessageFormat.ToString(CultureInfo.InvariantCulture));

    private readonly SourceText _text;
    private readonly Dictionary<string, string> _adviceById;

    // A cache for FindNamespace: the id of the ban that covers each namespace, or null if no ban does.
    private readonly Dictionary<string, string?> _banByNamespace = [];

    private BanList(string path, string text)
    {
        Path = path;
        _text = SourceText.From(text, Encoding.UTF8);
        _adviceById = _text.Lines.Select(line => line.ToString())
            .Where(line => line.Length > 0 && !line.StartsWith("//", StringComparison.Ordinal))
            .Select(line => line.Split(';', 2))
            .ToDictionary(parts => parts[0], parts => parts.Length > 1 ? parts[1] : "");
    }

    /// <inheritdoc/>
    public override string Path { get; }

    /// <summary>The documentation ids of all banned symbols.</summary>
    public IReadOnlyCollection<string> Ids => _adviceById.Keys;

    /// <summary>Reads the list from the grader's folder.</summary>
    /// <param name="isForScenarios">Whether the checked code is a student's own scenario. The usual advice refers to a server's
    /// <c>node</c>, which a scenario doesn't have.</param>
    /// <exception cref="GraderException">The file is missing.</exception>
    public static BanList Read(bool isForScenarios = false)
    {
        string[] names = isForScenarios ? [FileNameForScenarios, FileName] : [FileName];
        string[] paths = [.. names.Select(name => System.IO.Path.Combine(AppContext.BaseDirectory, name))];
        try
        {
            // If both files list a symbol, the first line wins, so the advice for scenarios overrides the general advice.
            return new BanList(paths[^1], string.Join('\n', paths.SelectMany(File.ReadLines).DistinctBy(line => line.Split(';')[0])));
        }
        catch (IOException error)
        {
            throw new GraderException($"the list of banned symbols can't be read: {error.Message}");
        }
    }

    /// <summary>Rewords the analyzer's message about a banned symbol as a problem with a separate suggestion and reason.</summary>
    /// <param name="error">The message up to its colon, such as <c>The symbol 'Thread' is banned in this project</c>.</param>
    /// <param name="advice">The text from the list. Its first sentence says what to use instead, and any further sentences say why.</param>
    public static SourceProblem Explain(SourceLocation location, string error, string advice)
    {
        string symbol = error[error.IndexOf('\'', StringComparison.Ordinal)..(error.LastIndexOf('\'') + 1)];
        string[] sentences = SentenceEnd().Split(advice, 2);
        return new SourceProblem(location, Rule, $"{symbol} can't be used in a lab")
        {
            Help = sentences[0].TrimEnd('.'),
            Note = sentences is [_, var reason] ? reason : "",
        };
    }

    /// <inheritdoc/>
    public override SourceText GetText(CancellationToken cancellationToken = default) => _text;

    /// <summary>Returns the documentation id of the ban that applies to a reference, or null if none does.</summary>
    /// <remarks>The most specific ban wins: that of the member, of its type, of an enclosing type, or of an enclosing namespace.</remarks>
    public string? Find(MemberReference member)
    {
        // A member can have several ids: an accessor also has the id of its property or event.
        if (member is not TypeReference && DocumentationId.Of(member).FirstOrDefault(_adviceById.ContainsKey) is { } memberId)
            return memberId;
        var type = (member as TypeReference ?? member.DeclaringType).GetElementType();
        for (; ; type = type.DeclaringType)
        {
            if (DocumentationId.Of(type) is var id && _adviceById.ContainsKey(id)) return id;
            if (type.DeclaringType is null) return FindNamespace(type.Namespace);
        }
    }

    /// <summary>Describes a use of a banned symbol in the assembly, with the message that a student's build would show.</summary>
    /// <param name="id">The symbol's documentation id.</param>
    public AssemblyProblem Problem(SourceSpan from, string id, Compilation compilation)
    {
        var symbol = DocumentationCommentId.GetFirstSymbolForDeclarationId(id, compilation);
        // id[2..] is the id without its prefix, such as "N:" for a namespace.
        string name = symbol is null or INamespaceSymbol
            ? id[2..]
            : symbol.ToDisplayString(SymbolDisplayFormat.CSharpShortErrorMessageFormat);
        return new AssemblyProblem(
            from, Rule, string.Format(CultureInfo.InvariantCulture, AnalyzerMessageFormat, name, ": " + _adviceById[id]));
    }

    // Matches a period and a space, unless the period ends an ellipsis in a code sample such as "{ ... }".
    [GeneratedRegex(@"(?<!\.)\. ", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SentenceEnd();

    // Returns the id of the ban on a namespace or on the nearest enclosing namespace that has one; null if there is none.
    private string? FindNamespace(string name)
    {
        if (name.Length == 0) return null;
        if (_banByNamespace.TryGetValue(name, out string? known)) return known;
        string id = "N:" + name;
        int dot = name.LastIndexOf('.');
        return _banByNamespace[name] = _adviceById.ContainsKey(id) ? id : dot < 0 ? null : FindNamespace(name[..dot]);
    }
}
