using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Finds the sections of a lab's page to which the report of a failure can link. A handout must keep their headings.</summary>
/// <remarks>A failure links to its rule's section: the anchor <see cref="Rule.Hints"/> in the page <see cref="Rule.HintsFile"/>. A check
/// may name another section instead; then the suite's source has that anchor in quotes.</remarks>
/// <param name="page">The page's path in the lab.</param>
internal sealed class FailureLinks(BuiltSuite built, string page)
{
    public bool CanLeadTo(string heading) => RulesOf(heading).Any() || IsNamedByCheck(heading);

    /// <summary>Lists the rules that link to a section, without those of dropped parts.</summary>
    public IEnumerable<Rule> RulesOf(string heading) => built.Suite.KeptRules.Where(rule => LinksTo(rule, heading));

    public bool IsOnlyForDroppedRules(string heading) => built.Suite.Rules.Any(rule => LinksTo(rule, heading)) && !CanLeadTo(heading);

    private bool LinksTo(Rule rule, string heading) => page == Rule.HintsFile && rule.Hints == Handout.AnchorOf(heading);

    // Rules.cs is skipped, because it also has the anchors of dropped rules, and lab.json has no checks.
    private bool IsNamedByCheck(string heading) => built.Sources
        .Where(file => Path.GetFileName(file.Path) is not ("Rules.cs" or Lab.FileName))
        .Any(file => file.Text().Contains($"\"{Handout.AnchorOf(heading)}\"", StringComparison.Ordinal));
}
