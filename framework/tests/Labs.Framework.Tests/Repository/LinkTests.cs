using System.Text.RegularExpressions;

namespace Labs.Repository.Tests;

/// <summary>Checks that each link to a section ends at a heading, and not at an empty anchor or at the top of a page.</summary>
[TestFixture]
internal sealed class LinkTests
{
    private const string Students = "grader/Authoring/Handouts/students/";
    private const string Templates = "grader/Authoring/Scaffolding/Template";

    private static IEnumerable<RepositoryFile> Product =>
        WorkingTree.Files.Where(file => !file.IsIn("grader/tests") && !file.IsIn("framework/tests"));

    private static IEnumerable<RepositoryFile> Pages => Product.Where(file => Path.GetExtension(file.Path) == ".md");

    [Test]
    public void Each_link_in_a_page_ends_at_a_heading()
    {
        var links =
            from page in Pages
            from Match link in Regex.Matches(page.Text, @"\]\(([^)#:\s]*)#([^)\s]+)\)")
            let folder = Path.GetDirectoryName(page.Path.Replace(Students, "", StringComparison.Ordinal))
            let target = link.Groups[1].Length == 0 ? page.Path : Path.Join(folder, link.Groups[1].Value)
            select new Link(page.Path, target, link.Groups[2].Value);

        AssertHeadings(links);
    }

    [Test]
    public void Each_link_that_is_printed_or_written_ends_at_a_heading() => AssertHeadings(PrintedLinks());

    [Test]
    public void A_new_course_has_the_sections_to_which_messages_link() => AssertHeadings(
        PrintedLinks().Where(link => link.Page.Split('/') is ["labs", _] && !link.From.StartsWith("labs/", StringComparison.Ordinal))
            .Select(link => link with { Page = $"{Templates}/course/{link.Page}.template" }));

    // LabRulesTests checks the links of the rules themselves.
    [Test]
    public void Each_link_of_a_failure_ends_at_a_heading()
    {
        var ofChecks =
            from file in WorkingTree.Code
            where file.IsIn("labs")
            from Match see in Regex.Matches(file.Text, @"\b(?:See|(?<hints>WithHints))\(""(?<anchor>[a-z0-9-]+)""\)")
            let page = see.Groups["hints"].Success ? "FAILURES" : "README"
            select new Link(file.Path, $"labs/{file.Path.Split('/')[1]}/{page}.md", see.Groups["anchor"].Value);
        var withoutRule =
            from lab in WorkingTree.Labs
            from anchor in (string[])["what-failures-mean", "budget"]
            select new Link("a failure without a rule", $"labs/{lab}/README.md", anchor);

        AssertHeadings(ofChecks.Concat(withoutRule));
    }

    [Test]
    public void The_only_empty_anchors_are_those_to_which_saved_files_of_students_or_instructors_link()
    {
        var anchors = Pages.SelectMany(page => Regex.Matches(page.Text, "(?<=<a id=\")[^\"]+").Select(id => $"{page.Path}#{id.Value}"));

        Assert.That(anchors, Is.EquivalentTo(
        [
            "labs/README.md#debugging", "labs/README.md#your-own-tests", "labs/README.md#the-search",
            "grader/recipes/course.md#say-what-is-out",
        ]));
    }

    private static IEnumerable<Link> PrintedLinks()
    {
        var templates = Directory.EnumerateFiles(WorkingTree.FullPath(Templates), "*.template", SearchOption.AllDirectories)
            .Select(path => new RepositoryFile(path, File.ReadAllText(path)));
        return
            from file in Product.Except(Pages).Concat(templates)
            from Match link in Regex.Matches(file.Text, @"\b((?:labs|grader|framework)/(?!NAME/)[\w./-]+\.md)#([a-z0-9-]+)")
            select new Link(file.Path, link.Groups[1].Value, link.Groups[2].Value);
    }

    private static void AssertHeadings(IEnumerable<Link> links)
    {
        var all = links.Distinct().ToList();
        Assert.That(all, Is.Not.Empty);
        Assert.That(all.Where(link => !HeadingsOf(link.Page).Contains(link.Anchor)), Is.Empty);
    }

    private static IEnumerable<string> HeadingsOf(string page) => File.ReadLines(WorkingTree.FullPath(page))
        .Where(line => line.StartsWith('#'))
        .Select(line => Regex.Replace(line.TrimStart('#', ' ').ToLowerInvariant(), @"[^\w -]", "").Replace(' ', '-'));

    private sealed record Link(string From, string Page, string Anchor);
}
