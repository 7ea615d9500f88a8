using System.Text.RegularExpressions;

namespace Labs.Testing;

/// <summary>Rewrites links to sections of the course's Markdown pages, so that a click in an editor's terminal opens the right
/// line.</summary>
/// <remarks>For example, <c>labs/raft/FAILURES.md#votes</c> becomes <c>labs/raft/FAILURES.md:12 #votes</c>. Without the line number, Visual
/// Studio Code takes the anchor for a part of the file's name. Without the space, Rider doesn't recognize the link.</remarks>
internal static partial class SectionLinks
{
    /// <summary>Adds the line number of the linked heading to each link in a text. A link to an unreadable page stays as it is.</summary>
    /// <param name="text">The text, whose paths are relative to the course's folder.</param>
    /// <param name="course">The course's folder; null if it is unknown, which leaves the text unchanged.</param>
    public static string AddLineNumbers(string text, string? course) =>
        course is null ? text : Link().Replace(text, link => WithLine(link, course));

    private static string WithLine(Match link, string course)
    {
        string page = link.Groups["page"].Value;
        string anchor = link.Groups["anchor"].Value;
        try
        {
            // AnchorOf gives a heading the same anchor as GitHub does, and returns null for any other line.
            int index = Array.FindIndex(File.ReadAllLines(Path.Combine(course, page)), line => HandoutLinks.AnchorOf(line) == anchor);
            // The index is -1 if a course has removed the section. The page then opens at its top.
            return $"{page}:{Math.Max(index, 0) + 1} #{anchor}";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return link.Value;
        }
    }

    // Matches "folder/page.md#anchor", with at least one folder. The lookbehind rejects absolute paths, "../" paths and URLs.
    [GeneratedRegex(
        @"(?<![\w./\\-])(?<page>(?:[\w-]+/)+[\w-]+\.md)#(?<anchor>[\w-]+)",
        RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Link();
}
