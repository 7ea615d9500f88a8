using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Testing.Tests;

/// <summary>Finds the places in the framework's source that fail a submission, so that a test can demand a case for each.</summary>
internal static class FailureSites
{
    private const int TextLengthMin = 10;

    /// <summary>Lists the places whose text is in none of the messages. A place that only passes a text on doesn't count.</summary>
    /// <param name="folder">The folder of the sources, in <c>framework</c>. Its subfolders count, too.</param>
    /// <param name="names">The ends of the names of the methods and exceptions that report a failure.</param>
    /// <param name="messages">The messages that the cases have caused.</param>
    public static IEnumerable<string> Unreached(string folder, string[] names, IReadOnlyList<string> messages)
    {
        var sites = (
            from file in Directory.EnumerateFiles(Path.Combine(Submissions.Root, "framework", folder), "*.cs", SearchOption.AllDirectories)
            from node in CSharpSyntaxTree.ParseText(File.ReadAllText(file)).GetRoot().DescendantNodes()
            where names.Any(name => CalleeOf(node).EndsWith(name, StringComparison.Ordinal))
            let text = node.DescendantTokens().Where(IsText).Select(token => token.ValueText).MaxBy(part => part.Length)
            where text is not null
            select (File: Path.GetFileName(file), Text: text)).ToList();
        if (sites.Count == 0)
            return [$"{folder} uses none of these names: {string.Join(", ", names)}"];

        return sites.Where(site => !messages.Any(message => message.Contains(site.Text, StringComparison.Ordinal)))
            .Select(site => $"{site.File}: {site.Text}");
    }

    private static string CalleeOf(SyntaxNode node) => node switch
    {
        InvocationExpressionSyntax call => $"{call.Expression}",
        ObjectCreationExpressionSyntax creation => $"{creation.Type}",
        _ => "",
    };

    private static bool IsText(SyntaxToken token) =>
        token.Kind() is SyntaxKind.StringLiteralToken or SyntaxKind.InterpolatedStringTextToken
        && token.ValueText.Length >= TextLengthMin
        && token.ValueText.Contains(' ', StringComparison.Ordinal);
}
