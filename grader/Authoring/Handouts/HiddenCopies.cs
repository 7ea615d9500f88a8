using Labs.Testing;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Authoring;

/// <summary>Finds the content of hidden files under other names, such as a draft in <c>my-tests</c> or a quotation in a page.</summary>
internal static class HiddenCopies
{
    // Any two tests may share fewer characters by chance.
    private const int SharedMin = 50;

    /// <summary>Refuses files that have all steps of a hidden plan, or all statements of a hidden method.</summary>
    /// <returns>A warning for each file that has at least half of them.</returns>
    /// <exception cref="InputException">A file has all of them.</exception>
    public static IReadOnlyList<string> Refuse(IReadOnlyList<SourceFile> files, IReadOnlyList<SourceFile> hidden)
    {
        if (hidden.Count == 0) return [];
        var texts = files.ToDictionary(file => file, file => Squeeze(file.Text()));
        // A hidden scenario often begins as a copy of a visible one. What they share is not a secret.
        string visible = string.Concat(files.Where(IsSuiteCode).Select(file => texts[file]));
        List<string> warnings = [];
        foreach (var (source, passage) in hidden.SelectMany(PassagesOf, (file, passage) => (file, passage)))
        {
            string[] secret = [.. passage.Where(line => IsPlan(source) || !visible.Contains(line, StringComparison.Ordinal))];
            int length = secret.Sum(line => line.Length);
            foreach (var (file, text) in texts)
            {
                int shared = secret.Where(line => text.Contains(line, StringComparison.Ordinal)).Sum(line => line.Length);
                bool isSamePlan = IsPlan(file) && shared > 0 && PassagesOf(file).Single().SequenceEqual(passage);
                if (isSamePlan || (shared >= SharedMin && shared == length))
                    throw new InputException($"{file.Path}: students would get a copy of the hidden file {source.Path}; remove the copy");
                if (shared >= SharedMin && 2 * shared >= length) warnings.Add($"{file.Path} looks like a copy of the hidden file {source.Path}.");
            }
        }

        return warnings;
    }

    // A passage is the statements of one method, the steps of a plan, or the lines of any other file.
    private static IEnumerable<string[]> PassagesOf(SourceFile file)
    {
        string text = file.Text();
        if (Path.GetExtension(file.Path) != ".cs") return [[.. StepsOrLines(text).Select(Squeeze)]];
        return
            from method in CSharpSyntaxTree.ParseText(text).GetRoot().DescendantNodes().OfType<MethodDeclarationSyntax>()
            let statements = method.DescendantNodes().Where(node => node is ExpressionStatementSyntax
                or LocalDeclarationStatementSyntax or ReturnStatementSyntax or ArrowExpressionClauseSyntax)
            select statements.Select(statement => Squeeze(statement.ToString())).Distinct().ToArray();
    }

    private static IEnumerable<string> StepsOrLines(string text)
    {
        try
        {
            return PlanStep.In(PlanFile.Read(text).Attempt.Schedule.Keys ?? []).Select(step => step.Text);
        }
        catch (FormatException)
        {
            return text.Split('\n');
        }
    }

    private static bool IsPlan(SourceFile file) => Path.GetExtension(file.Path) == PlanFile.Extension;

    private static bool IsSuiteCode(SourceFile file) =>
        file.Path.Split('/') is [_, _, "tests", ..] && Path.GetExtension(file.Path) == ".cs";

    // Layout, punctuation and the marks of comments don't count.
    private static string Squeeze(string text) => string.Concat(text.Where(char.IsLetterOrDigit));
}
