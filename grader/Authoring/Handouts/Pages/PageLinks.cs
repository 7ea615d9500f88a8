using System.Text.RegularExpressions;

namespace Labs.Grader.Authoring;

/// <summary>Removes the links to files that students don't get, such as the instructors' pages and labs that come later.</summary>
internal static partial class PageLinks
{
    private const string LinkPattern = @"\[(?<text>[^\[\]]*)\]\((?<path>[^()#:]*)(#(?<anchor>[^()]*))?\)";
    private const string EntryPattern = """(<a id="[^"]*"></a>)?""" + LinkPattern;

    /// <summary>Returns a file in which each such link is plain text.</summary>
    /// <param name="file">The file, which is changed only if it is Markdown.</param>
    /// <param name="isLeftOut">Whether students don't get the file with a path from the repository's root.</param>
    public static SourceFile Without(SourceFile file, Func<string, bool> isLeftOut)
    {
        if (!file.Path.EndsWith(".md", StringComparison.Ordinal)) return file;
        string original = file.Text();
        string text = AsText(original, link => link.Groups["path"].Length > 0 && isLeftOut(Resolve(file.Path, link)));
        return text == original ? file : file.WithText(text);
    }

    /// <summary>Returns a page without its links to sections and pages that were cut.</summary>
    /// <remarks>Such a link is removed from a list of contents, and so is a sentence that begins with it. Elsewhere it becomes plain
    /// text.</remarks>
    /// <param name="cut">The paths of these pages, and the sections as <c>PATH#ANCHOR</c>.</param>
    public static string WithoutCut(string path, string text, IReadOnlySet<string> cut)
    {
        var page = new MarkdownText(text);
        page.ChangeParagraphs(paragraph => LastEntry().Replace(Entry().Replace(paragraph, Removed), Removed));
        page.RemoveSentences(sentence => FirstWords().Match(sentence) is { Success: true } link && IsCut(link));
        return AsText(page.ToString(), IsCut);

        string Removed(Match link) => IsCut(link) ? "" : link.Value;

        bool IsCut(Match link) =>
            Resolve(path, link) is var target && (cut.Contains(target) || cut.Contains($"{target}#{link.Groups["anchor"]}"));
    }

    /// <summary>Lists the paths to which a page links; none for any other file.</summary>
    public static IEnumerable<string> TargetsOf(SourceFile file) =>
        Path.GetExtension(file.Path) == ".md" ? TargetsOf(file.Path, file.Text()) : [];

    /// <summary>Lists the paths to which a piece of a page links.</summary>
    /// <param name="path">The page's path, where the links begin.</param>
    public static IEnumerable<string> TargetsOf(string path, string text) => Link().Matches(text).Select(link => Resolve(path, link));

    private static string AsText(string text, Func<Match, bool> isDead) =>
        Link().Replace(text, link => isDead(link) ? link.Groups["text"].Value : link.Value);

    private static string Resolve(string page, Match link)
    {
        if (link.Groups["path"].Length == 0) return page;
        var names = new Stack<string>(page.Split('/')[..^1]);
        foreach (string name in link.Groups["path"].Value.Split('/').Where(name => name != "."))
        {
            if (name != ".." || !names.TryPop(out _)) names.Push(name);
        }

        return string.Join('/', names.Reverse());
    }

    [GeneratedRegex(LinkPattern, RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Link();

    [GeneratedRegex(EntryPattern + @"\s*·\s*", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Entry();

    [GeneratedRegex(@"\s*·\s*" + EntryPattern, RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex LastEntry();

    [GeneratedRegex("^" + EntryPattern, RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex FirstWords();
}
