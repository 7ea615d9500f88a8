using System.Text.RegularExpressions;

namespace Labs.Grader.Authoring;

/// <summary>Finds the links in the Markdown pages of the students' handout, and removes those that would lead nowhere.</summary>
/// <remarks>A link breaks if its target is a file that students don't get, such as an instructors' page or a later lab, or a section that
/// was cut. Only inline links within the repository are recognized. Targets are resolved to paths from the repository's root, with forward
/// slashes.</remarks>
internal static partial class PageLinks
{
    // [text](path#anchor). The anchor is optional, and the path is empty for a link within the page. A path can't contain a colon, which
    // excludes URLs.
    private const string LinkPattern = @"\[(?<text>[^\[\]]*)\]\((?<path>[^()#:]*)(#(?<anchor>[^()]*))?\)";

    // An entry of a table of contents: a link, with the <a id="..."></a> tag that may precede it.
    private const string EntryPattern = """(<a id="[^"]*"></a>)?""" + LinkPattern;

    /// <summary>Replaces each link to a file that students don't get with the link's text.</summary>
    /// <param name="file">The file, which is returned unchanged if it isn't Markdown or has no such link.</param>
    /// <param name="isLeftOut">Receives a target's path from the repository's root, and returns true if students don't get that
    /// file.</param>
    public static SourceFile RemoveLinks(SourceFile file, Func<string, bool> isLeftOut)
    {
        if (!file.Path.EndsWith(".md", StringComparison.Ordinal)) return file;
        string original = file.Text();
        string text = ReplaceWithText(original, link => link.Groups["path"].Length > 0 && isLeftOut(Resolve(file.Path, link)));
        return text == original ? file : file.WithText(text);
    }

    /// <summary>Returns a page's text without its links to the sections and pages that were cut.</summary>
    /// <remarks>Such a link usually becomes plain text. But in a table of contents, such as <c>[Rules](#rules) · [Part C](#part-c)</c>, the
    /// entry is removed. A sentence that begins with such a link is removed, too.</remarks>
    /// <param name="cut">The paths of the pages that were cut, and the sections as <c>PATH#ANCHOR</c>.</param>
    public static string RemoveCutLinks(string path, string text, IReadOnlySet<string> cut)
    {
        var page = new MarkdownText(text);
        // An entry is removed with the "·" after it. The last entry has none, so a second pass removes it with the "·" before it.
        page.ChangeParagraphs(paragraph => DotThenEntry().Replace(EntryThenDot().Replace(paragraph, RemoveIfCut), RemoveIfCut));
        page.RemoveSentences(sentence => LeadingLink().Match(sentence) is { Success: true } link && IsCut(link));
        return ReplaceWithText(page.ToString(), IsCut);

        string RemoveIfCut(Match link) => IsCut(link) ? "" : link.Value;

        bool IsCut(Match link) =>
            Resolve(path, link) is var target && (cut.Contains(target) || cut.Contains($"{target}#{link.Groups["anchor"]}"));
    }

    /// <summary>Lists the paths to which a file links; empty if the file isn't Markdown.</summary>
    public static IEnumerable<string> TargetsOf(SourceFile file) =>
        Path.GetExtension(file.Path) == ".md" ? TargetsOf(file.Path, file.Text()) : [];

    /// <summary>Lists the paths to which a piece of a page links.</summary>
    /// <param name="path">The page's own path, against which relative links are resolved.</param>
    public static IEnumerable<string> TargetsOf(string path, string text) => Link().Matches(text).Select(link => Resolve(path, link));

    private static string ReplaceWithText(string text, Func<Match, bool> isDead) =>
        Link().Replace(text, link => isDead(link) ? link.Groups["text"].Value : link.Value);

    // Returns the target's path, without the anchor. On the page labs/raft/README.md, "../README.md" resolves to labs/README.md.
    private static string Resolve(string page, Match link)
    {
        if (link.Groups["path"].Length == 0) return page;
        var segments = new Stack<string>(page.Split('/')[..^1]);
        foreach (string segment in link.Groups["path"].Value.Split('/').Where(segment => segment != "."))
        {
            if (segment != ".." || !segments.TryPop(out _)) segments.Push(segment);
        }

        return string.Join('/', segments.Reverse());
    }

    [GeneratedRegex(LinkPattern, RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Link();

    [GeneratedRegex(EntryPattern + @"\s*·\s*", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex EntryThenDot();

    [GeneratedRegex(@"\s*·\s*" + EntryPattern, RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex DotThenEntry();

    [GeneratedRegex("^" + EntryPattern, RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex LeadingLink();
}
