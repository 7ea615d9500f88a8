using System.Text.RegularExpressions;

namespace Labs.Testing;

/// <summary>Reads the section of a handout that a failure links to, so that its picture can open the hints.</summary>
internal static partial class HandoutSection
{
    /// <summary>Returns the heading, and then each paragraph and each item of a list as one line of Markdown, without folds and links.
    /// Returns nothing if the handout lacks the section.</summary>
    /// <param name="section">The handout's path and the anchor, with <c>#</c> between them.</param>
    /// <param name="folder">The repository's root, or a folder in it.</param>
    public static IEnumerable<string> For(string? section, string folder)
    {
        if (section?.Split('#') is not [var path, var anchor])
            return [];
        string[] lines = [.. Read(path, folder).SkipWhile(line => Handout.AnchorOf(line) != anchor)];
        if (lines is not [var heading, .. var rest])
            return [];
        var body = rest.TakeWhile(line => Handout.AnchorOf(line) is null).Where(line => !Fold().IsMatch(line));
        var blocks = BlockEnd().Split(string.Join('\n', body)).Select(block => Spaces().Replace(block, " ").Trim());
        var plain = blocks.Where(block => block.Length > 0).Select(block => Link().Replace(block, "${words}"));
        return [heading.TrimStart('#', ' '), .. plain];
    }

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

    [GeneratedRegex("^</?(?:details|summary)>", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Fold();

    [GeneratedRegex(@"\n\n|\n(?=- |\d+\. |\| )", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex BlockEnd();

    [GeneratedRegex(@"\s+", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Spaces();

    [GeneratedRegex(@"\[(?<words>[^\]]+)\]\([^)\s]+\)", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Link();
}
