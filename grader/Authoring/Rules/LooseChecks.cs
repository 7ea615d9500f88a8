using System.Text.RegularExpressions;
using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>Finds checks in a lab's suite that belong to no rule, and so could fail students for something that they were never
/// told.</summary>
/// <remarks>
/// <para>A <i>rule</i> is a requirement that is listed in the suite's class <c>Rules</c>, from which the tables in the lab's README are
/// generated. A check should go through a rule, as in <c>Rules.OneLeader.Check(...)</c>, and not through a bare <c>Expect.Safety(...)</c>.
/// This matters most in hidden scenarios, whose code students can't read.</para>
/// <para>This is a lint that searches the source text with regular expressions. It also matches in comments and strings, and it misses a
/// call that is spelled differently.</para>
/// </remarks>
internal static partial class LooseChecks
{
    /// <summary>Returns a message, with file and line, for each check without a rule in the suite's sources.</summary>
    public static IEnumerable<string> FindIn(BuiltSuite suite) => Find(
        suite, suite.Sources, Check(), "checks without a rule; use a rule of the class Rules, which the README states");

    /// <summary>Does the same for the hidden scenarios only, and also reports any rule that is created there instead of in
    /// <c>Rules</c>.</summary>
    public static IEnumerable<string> FindInHidden(BuiltSuite suite)
    {
        SourceFile[] hidden = [.. suite.Sources.Where(file => SuiteInputs.IsHidden(file.Path))];
        return FindIn(suite with { Sources = hidden }).Concat(Find(
            suite, hidden, NewRule(), "creates a rule among the hidden scenarios; move it to the class Rules, so that the README states it"));
    }

    private static IEnumerable<string> Find(BuiltSuite suite, IEnumerable<SourceFile> files, Regex pattern, string problem) =>
        from file in files.OrderBy(file => file.Path, StringComparer.Ordinal)
        where file.Path.EndsWith(".cs", StringComparison.Ordinal)
        let text = RoslynCompiler.TextOf(file)
        from Match found in pattern.Matches(text.ToString())
        select $"labs/{suite.Suite.Lab.Name}/{file.Path}, line {text.Lines.IndexOf(found.Index) + 1}: {found.Value} {problem}";

    // Matches Expect.Safety and Expect.Budget. It also matches "new FailureException(", unless ".Describe(" follows before the next
    // semicolon, because Rule.Describe ties the failure to a rule. Messages quote the match, so the lookahead keeps "(" out of it.
    [GeneratedRegex(
        @"\bExpect\.(Safety|Budget)\b|\bnew FailureException(?=\((?![^;]*\.Describe\())",
        RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Check();

    // Matches a call to one of Rule's factory methods. A new factory method must be added here.
    [GeneratedRegex(
        @"\bRule\.(Safety|Progress|Within|AtMost|AtLeast)(?=\()", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NewRule();
}
