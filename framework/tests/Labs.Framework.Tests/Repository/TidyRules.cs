using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Repository.Tests;

/// <summary>Small rules that keep the repository readable, each of which returns a sentence for every violation in a file.</summary>
internal static partial class TidyRules
{
    private const int LinesMax = 500;
    private const int ColumnsMax = 140;

    public static IEnumerable<string> TooLong(RepositoryFile file)
    {
        var lines = SourceText.From(file.Text).Lines;
        if (lines.Count > LinesMax)
            yield return $"{file.Path} has {lines.Count} lines, over {LinesMax}.";
        foreach (var line in lines.Where(line => line.Span.Length > ColumnsMax && !IsInString(file.Syntax, line.Start + ColumnsMax)))
            yield return $"{file.Path}({line.LineNumber + 1}) has {line.Span.Length} columns, over {ColumnsMax}.";
    }

    /// <summary>Whether a position is inside or at the end of a string.</summary>
    /// <remarks>Messages are not split, so that a search finds them.</remarks>
    private static bool IsInString(SyntaxNode root, int position)
    {
        var token = root.FindToken(position);
        bool isInComment = !token.Span.Contains(position);
        while (token.Text is ")" or ";" or "," or "]")
            token = token.GetPreviousToken();
        return !isInComment
            && (token.Parent.IsKind(SyntaxKind.StringLiteralExpression)
                || token.Parent!.AncestorsAndSelf().Any(node => node is InterpolatedStringExpressionSyntax));
    }

    /// <summary>Finds marks of unfinished work, which are allowed only in skeletons.</summary>
    public static IEnumerable<string> Unfinished(RepositoryFile file) =>
        (UnfinishedMark().IsMatch(file.Text) ? file.Syntax.DescendantTrivia() : [])
            .SelectMany(trivia => UnfinishedMark().Matches(trivia.ToFullString()))
            .Select(mark => $"{file.Path} has a {mark.Value}.");

    public static IEnumerable<string> SeveralPublicTypes(RepositoryFile file)
    {
        int types = file.Syntax.DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax)
            .OfType<MemberDeclarationSyntax>()
            .Where(member => member is BaseTypeDeclarationSyntax or DelegateDeclarationSyntax)
            .Count(member => member.Modifiers.Any(SyntaxKind.PublicKeyword));
        if (types > 1)
            yield return $"{file.Path} has {types} public types.";
    }

    /// <summary>Finds a word in names and strings, but not in comments.</summary>
    public static IEnumerable<string> Says(RepositoryFile file, Regex word) =>
        file.IsCode
            ? file.Syntax.DescendantTokens().Select(token => token.Text).Distinct().Where(text => word.IsMatch(text))
                .Select(text => $"{file.Path} says {text}.")
            : word.Matches(file.Text).Select(match => $"{file.Path} says {match.Value}.");

    /// <summary>Finds regular expressions with a time limit below a minute, which a stalled machine can exceed.</summary>
    public static IEnumerable<string> ShortRegexLimits(RepositoryFile file) =>
        from list in file.Syntax.DescendantNodes()
        where list is ArgumentListSyntax or AttributeArgumentListSyntax
        let last = list.ChildNodes().TakeLast(2).ToList()
        where last.Count == 2 && last[0].ToString().Contains("Options", StringComparison.Ordinal)
        where list.Parent!.ToString().Contains("Regex", StringComparison.Ordinal) && ShortLimit().IsMatch(last[1].ToString())
        select $"{file.Path} gives a regular expression the limit {last[1]}; allow a minute.";

    /// <summary>Finds paths of a particular machine.</summary>
    public static IEnumerable<string> MachinePaths(RepositoryFile file) =>
        MachinePath().Matches(file.Text).Select(match => $"{file.Path} names {match.Value}.");

    /// <summary>Finds links in a Markdown file whose target is missing in the repository.</summary>
    public static IEnumerable<string> BrokenLinks(RepositoryFile file, Func<string, bool> exists) =>
        MarkdownLink().Matches(file.Text)
            .Select(match => match.Groups[1].Value.Split('#')[0])
            .Where(target => target.Length > 0 && !target.Contains(':', StringComparison.Ordinal))
            .Where(target => !exists(Path.Combine(Path.GetDirectoryName(file.Path) ?? "", target)))
            .Select(target => $"{file.Path} links to {target}, which does not exist.");

    [GeneratedRegex(@"^(\w+: )?((?!60_000)[0-9_]+$|TimeSpan\.From(Seconds|Milliseconds))")]
    private static partial Regex ShortLimit();

    [GeneratedRegex(@"\b(TODO|FIXME|HACK|XXX)\b")]
    private static partial Regex UnfinishedMark();

    [GeneratedRegex(@"(?<![\w.*])(/(home|root|Users|work)/\w+|[A-Z]:\\\w+)")]
    private static partial Regex MachinePath();

    [GeneratedRegex(@"\]\(([^)\s]+)\)")]
    private static partial Regex MarkdownLink();
}
