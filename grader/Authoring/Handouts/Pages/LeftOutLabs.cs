using System.Text.RegularExpressions;

namespace Labs.Grader.Authoring;

/// <summary>Removes the labs that students don't get from the course's overview pages.</summary>
/// <remarks>
/// <para>Even a lab's name or title can be a secret, for example that of an exam. The overview pages are the Markdown files directly in
/// <c>labs/</c>: the README lists all labs of the course, and an instructor may have written further lists. The pages inside a lab's folder
/// are not changed, because a list there may state a requirement.</para>
/// <para>An <i>entry</i> is a list item or a table row. It is removed if it links to a left-out lab, and to no lab that students get. The
/// same test on a heading removes the whole section.</para>
/// </remarks>
/// <param name="leftOut">The names of the labs that students don't get.</param>
/// <param name="given">The names of the labs that students get.</param>
internal sealed partial class LeftOutLabs(IReadOnlyList<string> leftOut, IReadOnlyList<string> given)
{
    /// <summary>Returns a file without its entries for the labs that are left out. A file that has none keeps its bytes.</summary>
    public SourceFile RemoveFrom(SourceFile file)
    {
        if (file.Path.Split('/') is not ["labs", var name] || Path.GetExtension(name) != ".md") return file;
        var page = new MarkdownText(file.Text());
        string before = page.ToString();

        page.RemoveSections(LinksOnlyToLeftOut);
        page.RemoveEntries(LinksOnlyToLeftOut);
        // The README also loses the entries that start with a left-out lab's name in backticks, and the sentences that link only to
        // left-out labs. Both would be unsafe on other pages. There, the word in backticks may be a command with the same name as a lab,
        // and the sentence may explain something that all labs need.
        if (name == "README.md")
        {
            page.RemoveEntries(entry => leftOut.Contains(FirstWordInBackticks().Match(entry).Groups["word"].Value));
            page.RemoveSentences(LinksOnlyToLeftOut);
        }

        return page.ToString() == before ? file : file.WithText(page.ToString());

        bool LinksOnlyToLeftOut(string text)
        {
            // TargetsOf resolves each link to a path from the repository's root, such as "labs/raft/README.md".
            string[] folders = [.. PageLinks.TargetsOf(file.Path, text).Select(FolderInLabs)];
            return folders.Intersect(leftOut).Any() && !folders.Intersect(given).Any();
        }
    }

    private static string FolderInLabs(string path) => path.Split('/') is ["labs", var folder, ..] ? folder : "";

    // Matches the name at the start of an entry such as "1. **`raft`**: ..." or "| `raft` | ...". Only list markers, table bars and
    // emphasis may precede it.
    [GeneratedRegex(@"^[\s0-9.|*+-]*`(?<word>[^`]+)`", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex FirstWordInBackticks();
}
