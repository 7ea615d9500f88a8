using System.Globalization;
using System.Text;

namespace Labs.Simulation;

/// <summary>The one rule that makes a student's text safe for terminals and for the logs of workflows.</summary>
/// <remarks><c>Labs.Reporting</c> references no project, so it compiles this file, too.</remarks>
internal static class SafeText
{
    /// <summary>Returns a text as one line, in which each invisible character is written as its number.</summary>
    public static string Of(string text)
    {
        var safe = new StringBuilder(text.Length);
        foreach (var rune in text.EnumerateRunes())
        {
            if (IsPlain(rune))
                safe.Append(rune);
            else
                safe.Append(CultureInfo.InvariantCulture, $"\\u{{{rune.Value:x}}}");
        }

        // For GitHub's runner, this begins a command, even in the middle of a line.
        return safe.Replace("##[", "# #[").ToString();
    }

    /// <summary>Returns the same, but writes line ends and tabs as C# does.</summary>
    public static string OfValue(string text) =>
        Of(new StringBuilder(text).Replace("\n", "\\n").Replace("\r", "\\r").Replace("\t", "\\t").ToString());

    private static bool IsPlain(Rune rune) => Rune.GetUnicodeCategory(rune) switch
    {
        // Format characters can reverse text, or hide it.
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.Surrogate or UnicodeCategory.PrivateUse => false,
        UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator or UnicodeCategory.OtherNotAssigned => false,
        _ => rune.Value != 0xFFFD,
    };
}
