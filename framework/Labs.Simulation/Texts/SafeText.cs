using System.Globalization;
using System.Text;

namespace Labs.Simulation;

/// <summary>Escapes text that comes from a student's code, so that it can't control a terminal, hide other output, or issue commands in the
/// log of a GitHub workflow.</summary>
/// <remarks><c>Labs.Reporting</c> references no other project, and compiles this same file instead. So the file may depend only on
/// .NET.</remarks>
internal static class SafeText
{
    /// <summary>Returns a text as a single line, with each line break or invisible character escaped as its code point, such as
    /// <c>\u{202e}</c>.</summary>
    public static string Escape(string text)
    {
        // GitHub's runner treats "##[" as the start of a command, even in the middle of a line.
        text = text.Replace("##[", "# #[", StringComparison.Ordinal);
        // Most texts are plain ASCII, and a page may have millions of them.
        if (!text.AsSpan().ContainsAnyExceptInRange(' ', '~')) return text;

        var safe = new StringBuilder(text.Length);
        foreach (var rune in text.EnumerateRunes())
        {
            if (IsSafeToPrint(rune))
                safe.Append(rune);
            else
                safe.Append(CultureInfo.InvariantCulture, $"\\u{{{rune.Value:x}}}");
        }

        return safe.ToString();
    }

    /// <summary>Like <see cref="Escape"/>, but writes line breaks and tabs as <c>\n</c>, <c>\r</c> and <c>\t</c>.</summary>
    public static string EscapeValue(string text) =>
        Escape(new StringBuilder(text).Replace("\n", "\\n").Replace("\r", "\\r").Replace("\t", "\\t").ToString());

    private static bool IsSafeToPrint(Rune rune) => Rune.GetUnicodeCategory(rune) switch
    {
        // Format characters can reverse text, or hide it.
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.Surrogate or UnicodeCategory.PrivateUse => false,
        UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator or UnicodeCategory.OtherNotAssigned => false,
        // EnumerateRunes yields U+FFFD, the replacement character, for an unpaired surrogate.
        _ => rune.Value != 0xFFFD,
    };
}
