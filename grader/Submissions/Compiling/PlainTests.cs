using Labs.Analyzers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Submissions;

/// <summary>Removes ordinary NUnit tests from a student's <c>my-tests</c>, leaving only the scenarios and the code that they use.</summary>
/// <remarks>The grader doesn't run these <i>plain</i> tests. They may need things that it lacks, such as a NuGet package, and must not keep
/// the scenarios from compiling. Removed code is overwritten with spaces, so errors in the rest keep their lines and columns.</remarks>
internal static class PlainTests
{
    /// <summary>Returns the compilation without the plain tests; unchanged if it has none, or has syntax errors.</summary>
    public static Compilation RemoveFrom(MyTestsCode code)
    {
        var all = code.Compilation;
        // With a syntax error such as a missing brace, a scenario can look like part of the test before it, and would vanish with it.
        if (!code.HasPlainTests || all.GetParseDiagnostics().Any(IsError)) return all;
        // A declaration is a type, a member, a using directive, or a list of the assembly's attributes. IsSimulated is true for the
        // scenarios and all declarations that they reach, so code that nothing uses is removed too.
        var declarations = all.SyntaxTrees.SelectMany(tree => tree.GetRoot().DescendantNodes()).Where(UsedCode.IsDeclaration);
        var scenarioCode = Without(all, declarations.Where(node => node is not UsingDirectiveSyntax && !code.IsSimulated(node)));

        // Also remove the using directives that don't resolve. They may name a removed class, or a package from the project file.
        var unknownUsings = scenarioCode.GetDeclarationDiagnostics().Where(IsError)
            .Select(error => CompileHints.NodeOf(error)?.FirstAncestorOrSelf<UsingDirectiveSyntax>());
        return Without(scenarioCode, unknownUsings.OfType<SyntaxNode>());
    }

    private static bool IsError(Diagnostic found) => found.Severity == DiagnosticSeverity.Error;

    // Blank only the nodes' tokens, and keep their trivia, because an #if that begins in a member may end outside it.
    private static Compilation Without(Compilation compilation, IEnumerable<SyntaxNode> nodes)
    {
        foreach (var file in nodes.GroupBy(node => node.SyntaxTree))
        {
            var tokens = file.SelectMany(node => node.DescendantTokens()).Distinct().OrderBy(token => token.SpanStart);
            var text = file.Key.GetText().WithChanges(tokens.Select(Blank));
            compilation = compilation.ReplaceSyntaxTree(file.Key, file.Key.WithChangedText(text));
        }

        return compilation;
    }

    private static TextChange Blank(SyntaxToken token) =>
        new(token.Span, string.Concat(token.Text.Select(character => char.IsWhiteSpace(character) ? character : ' ')));
}
