using System.Text.RegularExpressions;

namespace Labs.Testing;

/// <summary>The links to sections of a course's pages, in the form that a terminal can open.</summary>
/// <remarks>The form is <c>FAILURES.md:12 #votes</c>. Without the line, Visual Studio Code takes the heading for a part of the file's
/// name. Without the blank, Rider makes no link.</remarks>
internal static partial class SectionLinks
{
    /// <summary>Adds the line of its heading to each link in a text. A link to a page that can't be read stays as it is.</summary>
    /// <param name="text">The text. Its paths begin at the course's folder.</param>
    /// <param name="course">The course's folder; null if it is unknown.</param>
    public static string WithLines(string text, string? course) =>
        course is null ? text : Link().Replace(text, link => WithLine(link, course));

    private static string WithLine(Match link, string course)
    {
        string page = link.Groups["page"].Value;
        string anchor = link.Groups["anchor"].Value;
        try
        {
            int index = Array.FindIndex(File.ReadAllLines(Path.Combine(course, page)), line => Handout.AnchorOf(line) == anchor);
            // If a course has removed the section, the page opens at its top.
            return $"{page}:{Math.Max(index, 0) + 1} #{anchor}";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return link.Value;
        }
    }

    [GeneratedRegex(
        @"(?<![\w./\\-])(?<page>(?:[\w-]+/)+[\w-]+\.md)#(?<anchor>[\w-]+)",
        RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Link();
}
