using System.Text.RegularExpressions;

namespace Labs.Grader.Authoring;

/// <summary>Removes the labs that a handout leaves out from the pages that list labs.</summary>
/// <remarks>Even a lab's name or title can be a secret, for example that of an exam. The page <c>labs/README.md</c> lists all labs of the
/// course, and an instructor may have written further lists on the pages beside it. The pages inside a lab's folder are not changed,
/// because a list there may state a requirement.</remarks>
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
        // On the other pages, a sentence with such a link may explain something that all labs need, and a word in backticks may be
        // a command that happens to have a lab's name.
        if (name == "README.md")
        {
            page.RemoveEntries(entry => leftOut.Contains(FirstWordInBackticks().Match(entry).Groups["word"].Value));
            page.RemoveSentences(LinksOnlyToLeftOut);
        }

        return page.ToString() == before ? file : file.WithText(page.ToString());

        bool LinksOnlyToLeftOut(string text)
        {
            string[] folders = [.. PageLinks.TargetsOf(file.Path, text).Select(FolderInLabs)];
            return folders.Intersect(leftOut).Any() && !folders.Intersect(given).Any();
        }
    }

    private static string FolderInLabs(string path) => path.Split('/') is ["labs", var folder, ..] ? folder : "";

    // Only the mark of an item or a row, and marks of emphasis, may stand before the word.
    [GeneratedRegex(@"^[\s0-9.|*+-]*`(?<word>[^`]+)`", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex FirstWordInBackticks();
}
