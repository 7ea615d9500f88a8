using System.Text.RegularExpressions;

namespace Labs.Testing;

/// <summary>Extracts the section of a lab's handout (its Markdown pages for students) that a failure links to, so that the HTML page of the
/// failed run can show the section's hints in place.</summary>
/// <remarks>This is not a Markdown parser. Any line that begins with <c>#</c> counts as a heading, and ends the section.</remarks>
internal static partial class HandoutSection
{
    /// <summary>Returns the section's heading, followed by each paragraph, list item and table row as a single line of Markdown.</summary>
    /// <remarks>The tags of collapsible blocks are removed, and links are reduced to their text. The result is empty if there is no such
    /// section, or if the file can't be read.</remarks>
    /// <param name="section">A link of the form <c>PATH#ANCHOR</c>, whose path is relative to the repository's root.</param>
    /// <param name="folder">The repository's root, or any folder below it.</param>
    public static IEnumerable<string> ReadParagraphs(string? section, string folder)
    {
        if (section?.Split('#') is not [var path, var anchor])
            return [];
        // AnchorOf gives GitHub's anchor for a heading, such as "part-a-elections" for "## Part A: Elections", and null for other lines.
        string[] lines = [.. Read(path, folder).SkipWhile(line => HandoutLinks.AnchorOf(line) != anchor)];
        if (lines is not [var heading, .. var rest])
            return [];
        var body = rest.TakeWhile(line => HandoutLinks.AnchorOf(line) is null).Where(line => !DetailsTag().IsMatch(line));
        var blocks = BlockSeparator().Split(string.Join('\n', body)).Select(block => Spaces().Replace(block, " ").Trim());
        var withoutLinks = blocks.Where(block => block.Length > 0).Select(block => Link().Replace(block, "${words}"));
        return [heading.TrimStart('#', ' '), .. withoutLinks];
    }

    // The repository's root is unknown, so try the path in the folder and then in each of its ancestors.
    private static string[] Read(string path, string folder)
    {
        try
        {
            for (var root = new DirectoryInfo(folder); root is not null; root = root.Parent)
            {
                if (File.Exists(Path.Combine(root.FullName, path)))
                    return File.ReadAllLines(Path.Combine(root.FullName, path));
            }

            return [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    // Matches a line that begins with a <details> or <summary> tag, opening or closing. The whole line is dropped.
    [GeneratedRegex("^</?(?:details|summary)>", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex DetailsTag();

    // Matches a blank line, or the line break before a list item ("- " or "1. ") or a table row ("| ").
    [GeneratedRegex(@"\n\n|\n(?=- |\d+\. |\| )", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex BlockSeparator();

    [GeneratedRegex(@"\s+", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Spaces();

    [GeneratedRegex(@"\[(?<words>[^\]]+)\]\([^)\s]+\)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Link();
}
