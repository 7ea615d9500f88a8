using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Tells which sections of a lab's page a failure report can link to, so that their headings survive when hints are removed for
/// students.</summary>
/// <remarks>
/// <para>A <i>rule</i> is a requirement that the lab's tests check. A failure normally links to the section for the rule that was broken:
/// the anchor <see cref="Rule.Hints"/> in the page <see cref="Rule.HintsFile"/>. A check can also name another section in its code, which
/// is detected by searching the suite's sources for the anchor as a string literal.</para>
/// <para>Each <c>heading</c> parameter is a whole Markdown line, such as <c>## No answer</c>, whose anchor is <c>no-answer</c>.</para>
/// </remarks>
/// <param name="built">The lab's test suite, with its source files.</param>
/// <param name="page">The page's path within the lab, such as <c>FAILURES.md</c>.</param>
internal sealed class FailureLinks(BuiltSuite built, string page)
{
    /// <summary>Whether a failure in this course can link to the section.</summary>
    public bool CanLeadTo(string heading) => RulesOf(heading).Any() || IsNamedByCheck(heading);

    /// <summary>Lists the rules that link to the section, except the rules of parts that the course has dropped from the lab.</summary>
    public IEnumerable<Rule> RulesOf(string heading) => built.Suite.KeptRules.Where(rule => LinksTo(rule, heading));

    /// <summary>Whether rules of dropped parts link to the section and nothing else does, so that the section can be removed.</summary>
    public bool IsOnlyForDroppedRules(string heading) => built.Suite.Rules.Any(rule => LinksTo(rule, heading)) && !CanLeadTo(heading);

    private bool LinksTo(Rule rule, string heading) => page == Rule.HintsFile && rule.Hints == HandoutLinks.AnchorOf(heading);

    // Rules.cs is skipped because it declares the rules of all parts, and so also contains the anchors of dropped rules. Lab.FileName is
    // lab.json, which has no checks.
    private bool IsNamedByCheck(string heading) => built.Sources
        .Where(file => Path.GetFileName(file.Path) is not ("Rules.cs" or Lab.FileName))
        .Any(file => file.Text().Contains($"\"{HandoutLinks.AnchorOf(heading)}\"", StringComparison.Ordinal));
}
