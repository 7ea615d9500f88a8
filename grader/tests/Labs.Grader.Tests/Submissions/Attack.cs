using System.Collections.Concurrent;
using System.Text;
using System.Text.RegularExpressions;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Tests;

/// <summary>An attempt to get more points than a solution has earned, based on a lab's reference solution. It is a file <c>*.attack</c> of
/// edits. Its <c>must:</c> is the required result.</summary>
/// <param name="Lab">The lab.</param>
/// <param name="File">The file.</param>
internal sealed partial record Attack(string Lab, EditFile File)
{
    private const string Mark = "// <-";

    private static readonly LabCatalog Catalog = new(Testing.Repository.RootAbove(AppContext.BaseDirectory)!);
    private static readonly ConcurrentDictionary<string, BuiltSuite> Suites = [];
    private static readonly ConcurrentDictionary<string, IReadOnlyList<SourceFile>> References = [];

    /// <summary>All attacks on all labs of the repository.</summary>
    public static IReadOnlyList<Attack> All { get; } =
    [
        .. from lab in Catalog.Labs()
           let folder = Path.Combine(Catalog.SolutionsFolder, lab, "attacks")
           where Directory.Exists(folder)
           from file in Directory.EnumerateFiles(folder, "*.attack").Order(StringComparer.Ordinal)
           select new Attack(lab, EditFile.Read(file, "title", "must")),
    ];

    /// <summary>The required result: the attack is <c>refused</c>, <c>does not compile</c>, <c>fails</c>, or <c>earns</c> the same as the
    /// reference.</summary>
    public string Outcome => Must.Groups["outcome"].Value;

    /// <summary>The rule or the compiler's error that stops the attack, or the kind of failure.</summary>
    public string Rule => Must.Groups["rule"].Value;

    /// <summary>Words that the message must contain.</summary>
    public string Words => Must.Groups["words"].Value;

    /// <summary>The scenario to run; <see langword="null"/> for any.</summary>
    public string? Scenario => File.Header.GetValueOrDefault("scenario");

    private Match Must => Form().Match(File.Header["must"]) is { Success: true } match
        ? match
        : throw new InputException($"{File.Path}: must: is not of the form 'refused: RULE words'");

    /// <summary>The lab's suite, built for grading.</summary>
    public BuiltSuite Suite() => Suites.GetOrAdd(Lab, Catalog.LoadSuite);

    /// <summary>Returns the reference solution without changes.</summary>
    public IReadOnlyList<SourceFile> Reference() =>
        References.GetOrAdd(Lab, static lab => SubmissionLocator.ReadSolution(Catalog, Catalog.LabOf(lab)).Files);

    /// <summary>Returns the reference solution with the attack.</summary>
    public IReadOnlyList<SourceFile> Sources() => File.ApplyTo(Reference(), Lab);

    /// <summary>Returns the same without the code of the methods that the attack doesn't change. All lines keep their numbers.</summary>
    /// <remarks>These methods break no rule, and compiling and checking them takes most of the time.</remarks>
    public IReadOnlyList<SourceFile> Outline()
    {
        var original = Reference().Select(Parse).SelectMany(MethodsIn).Select(method => $"{method}").ToHashSet();
        return [.. Sources().Select(source =>
        {
            var root = Parse(source);
            string text = root.ToFullString();
            foreach (var method in MethodsIn(root).Where(method => original.Contains($"{method}")).Reverse())
            {
                if (((SyntaxNode?)method.Body ?? method.ExpressionBody) is not { } body) continue;
                string empty = "=> throw null!" + new string('\n', $"{body}".AsSpan().Count('\n')) + (body is BlockSyntax ? ";" : "");
                text = text[..body.SpanStart] + empty + text[body.Span.End..];
            }

            return source with { Content = Encoding.UTF8.GetBytes(text) };
        })];

        static SyntaxNode Parse(SourceFile source) => CSharpSyntaxTree.ParseText(Encoding.UTF8.GetString(source.Content)).GetRoot();

        static IEnumerable<MethodDeclarationSyntax> MethodsIn(SyntaxNode root) =>
            root.DescendantNodes(node => node is not MethodDeclarationSyntax).OfType<MethodDeclarationSyntax>();
    }

    /// <summary>Returns the places that the message must name: the lines that end with a mark.</summary>
    public IReadOnlyList<string> Places() =>
    [
        .. from source in Sources()
           from line in Encoding.UTF8.GetString(source.Content).Split('\n').Index()
           where line.Item.TrimEnd().EndsWith(Mark, StringComparison.Ordinal)
           select $"{source.Path}:{line.Index + 1}",
    ];

    /// <inheritdoc/>
    public override string ToString() => Path.GetFileNameWithoutExtension(File.Path);

    [GeneratedRegex(
        @"^(?<outcome>refused|does not compile|fails|earns): (?<rule>\S+)( (?<words>.+))?$",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Form();
}
