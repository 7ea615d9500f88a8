using System.Text.RegularExpressions;
using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>Finds the checks of a suite that belong to no rule, so that the handout can't state what they demand.</summary>
internal static partial class LooseChecks
{
    /// <summary>Lists such checks in all sources of a suite, in one sentence each.</summary>
    public static IEnumerable<string> In(BuiltSuite suite) => Find(
        suite, suite.Sources, Check(), "checks without a rule; use a rule of the class Rules, which the README states");

    /// <summary>Lists such checks in the hidden scenarios, whose code students can't read, and the rules that are created there.</summary>
    public static IEnumerable<string> InHidden(BuiltSuite suite)
    {
        SourceFile[] hidden = [.. suite.Sources.Where(file => SuiteInputs.IsHidden(file.Path))];
        return In(suite with { Sources = hidden }).Concat(Find(
            suite, hidden, NewRule(), "creates a rule among the hidden scenarios; move it to the class Rules, so that the README states it"));
    }

    private static IEnumerable<string> Find(BuiltSuite suite, IEnumerable<SourceFile> files, Regex pattern, string problem) =>
        from file in files.OrderBy(file => file.Path, StringComparer.Ordinal)
        where file.Path.EndsWith(".cs", StringComparison.Ordinal)
        let text = RoslynCompiler.TextOf(file)
        from Match found in pattern.Matches(text.ToString())
        select $"labs/{suite.Suite.Lab.Name}/{file.Path}, line {text.Lines.IndexOf(found.Index) + 1}: {found.Value} {problem}";

    [GeneratedRegex(
        @"\bExpect\.(Safety|Budget)\b|\bnew FailureException(?=\((?![^;]*\.Describe\())",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Check();

    [GeneratedRegex(
        @"\bRule\.(Safety|Progress|Within|AtMost|AtLeast)(?=\()", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NewRule();
}
