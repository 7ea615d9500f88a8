using System.Globalization;
using System.Text;

namespace Labs.Reporting;

/// <summary>Makes a student's text safe to print: control characters are escaped, and the length is limited.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PlainText
{
    /// <summary>Returns the text as one line. The middle of a long text is left out, because its end often says what to do.</summary>
    /// <param name="text">Any text.</param>
    /// <param name="most">The maximum number of characters.</param>
    public static string Line(string text, int most = 500) => text.Length <= most
        ? Clean(text, most, keepLines: false)
        : $"{Clean(text[..(most - (most / 3))], most, keepLines: false)} ... {Clean(text[^(most / 3)..], most, keepLines: false)}";

    /// <summary>Returns the text with its lines, separated by line feeds.</summary>
    /// <param name="text">Any text.</param>
    /// <param name="most">The maximum number of characters.</param>
    public static string Lines(string text, int most = 8000) => Clean(text, most, keepLines: true);

    private static string Clean(string text, int most, bool keepLines)
    {
        var clean = new StringBuilder(Math.Min(text.Length, most) + 16);
        foreach (var rune in text.EnumerateRunes())
        {
            if (clean.Length >= most)
            {
                clean.Append(" ...");
                break;
            }

            if (keepLines && rune.Value == '\n') clean.Append('\n');
            else if (keepLines && rune.Value == '\r') continue;
            else if (rune.Value == '\t') clean.Append(' ');
            else if (IsPlain(rune)) clean.Append(rune);
            else clean.Append($"\\u{{{rune.Value:x}}}");
        }

        // For GitHub's runner, this begins a command, even in the middle of a line.
        return clean.Replace("##[", "# #[").ToString();
    }

    private static bool IsPlain(Rune rune) => Rune.GetUnicodeCategory(rune) switch
    {
        // Format characters can reverse text, or hide it.
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.Surrogate or UnicodeCategory.PrivateUse => false,
        UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator or UnicodeCategory.OtherNotAssigned => false,
        _ => rune.Value != 0xFFFD,
    };
}
