using System.Text.RegularExpressions;

namespace Labs.Grader.Authoring;

/// <summary>Removes the links to files that students don't get, such as the instructors' pages and labs that come later.</summary>
internal static partial class PageLinks
{
    /// <summary>Returns a file in which each such link is plain text.</summary>
    /// <param name="file">The file, which is changed only if it is Markdown.</param>
    /// <param name="isLeftOut">Whether students don't get the file with a path from the repository's root.</param>
    public static SourceFile Without(SourceFile file, Func<string, bool> isLeftOut)
    {
        if (!file.Path.EndsWith(".md", StringComparison.Ordinal)) return file;
        string text = Link().Replace(
            file.Text(), link => isLeftOut(Resolve(file.Path, link.Groups["path"].Value)) ? link.Groups["text"].Value : link.Value);
        return text == file.Text() ? file : SourceFile.OfText(file.Path, text);
    }

    private static string Resolve(string page, string link)
    {
        var names = new Stack<string>(page.Split('/')[..^1]);
        foreach (string name in link.Split('/').Where(name => name != "."))
        {
            if (name != ".." || !names.TryPop(out _)) names.Push(name);
        }

        return string.Join('/', names.Reverse());
    }

    [GeneratedRegex(
        @"\[(?<text>[^\[\]]*)\]\((?<path>[^()#:]+)(#[^()]*)?\)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Link();
}
