using Labs.Testing;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Authoring;

/// <summary>Stops a hidden test from reaching students as a copy, such as a draft left in <c>my-tests</c> or a quotation in a
/// page.</summary>
/// <remarks>
/// <para>A hidden test is either C# code or a <i>plan</i>, a text file that lists the steps of one run. Each hidden file is split into
/// <i>passages</i>, and each passage into <i>pieces</i>. In C#, each method is a passage, and its statements are the pieces. Any other file
/// is a single passage, whose pieces are the plan's steps, or else the lines.</para>
/// <para>The pieces of a passage are searched for in each of the students' files, in any order. Only letters and digits are compared, so a
/// copy is found even if it was reformatted or commented out.</para>
/// </remarks>
internal static class HiddenCopyCheck
{
    // Unrelated tests can have a little text in common by chance, so matches with fewer characters in total are ignored.
    private const int SharedCharactersMin = 50;

    /// <summary>Throws if one of the students' <paramref name="files"/> contains a whole passage of a <paramref name="hidden"/>
    /// file.</summary>
    /// <returns>A warning for each file that contains at least half of a passage, measured in characters.</returns>
    /// <exception cref="InputException">A file contains a whole passage.</exception>
    public static IReadOnlyList<string> Check(IReadOnlyList<SourceFile> files, IReadOnlyList<SourceFile> hidden)
    {
        if (hidden.Count == 0) return [];
        var texts = files.ToDictionary(file => file, file => LettersAndDigits(file.Text()));
        // A hidden scenario often begins as a copy of a visible scenario, so text that also occurs in the visible suite is not secret. The
        // steps of a plan, however, always count as secret.
        string visibleSuite = string.Concat(files.Where(IsSuiteCode).Select(file => texts[file]));
        List<string> warnings = [];
        foreach (var (source, passage) in hidden.SelectMany(PassagesOf, (file, passage) => (file, passage)))
        {
            string[] secretPieces =
                [.. passage.Where(piece => IsPlan(source) || !visibleSuite.Contains(piece, StringComparison.Ordinal))];
            int secretLength = secretPieces.Sum(piece => piece.Length);
            foreach (var (file, text) in texts)
            {
                int sharedLength = secretPieces.Where(piece => text.Contains(piece, StringComparison.Ordinal)).Sum(piece => piece.Length);
                // A plan with exactly the same steps is a copy, however short it is.
                bool isSamePlan = IsPlan(file) && sharedLength > 0 && PassagesOf(file).Single().SequenceEqual(passage);
                if (isSamePlan || (sharedLength >= SharedCharactersMin && sharedLength == secretLength))
                    throw new InputException($"{file.Path}: students would get a copy of the hidden file {source.Path}; remove the copy");
                if (sharedLength >= SharedCharactersMin && 2 * sharedLength >= secretLength)
                    warnings.Add($"{file.Path} looks like a copy of the hidden file {source.Path}.");
            }
        }

        return warnings;
    }

    // Returns each passage as an array of its pieces. In C#, only simple statements count, including those inside a loop or an "if".
    private static IEnumerable<string[]> PassagesOf(SourceFile file)
    {
        string text = file.Text();
        if (Path.GetExtension(file.Path) != ".cs") return [[.. StepsOrLines(text).Select(LettersAndDigits)]];
        return
            from method in CSharpSyntaxTree.ParseText(text).GetRoot().DescendantNodes().OfType<MethodDeclarationSyntax>()
            let statements = method.DescendantNodes().Where(node => node is ExpressionStatementSyntax
                or LocalDeclarationStatementSyntax or ReturnStatementSyntax or ArrowExpressionClauseSyntax)
            select statements.Select(statement => LettersAndDigits(statement.ToString())).Distinct().ToArray();
    }

    private static IEnumerable<string> StepsOrLines(string text)
    {
        try
        {
            // A parsed plan is a list of strings (Keys), which also has entries for random delays. PlanStep.In picks out the steps.
            return PlanStep.In(PlanFile.Read(text).Attempt.Schedule.Keys ?? []).Select(step => step.Text);
        }
        catch (FormatException)
        {
            // The file is not a plan.
            return text.Split('\n');
        }
    }

    private static bool IsPlan(SourceFile file) => Path.GetExtension(file.Path) == PlanFile.Extension;

    // Matches the C# files below labs/LAB/tests.
    private static bool IsSuiteCode(SourceFile file) =>
        file.Path.Split('/') is [_, _, "tests", ..] && Path.GetExtension(file.Path) == ".cs";

    private static string LettersAndDigits(string text) => string.Concat(text.Where(char.IsLetterOrDigit));
}
