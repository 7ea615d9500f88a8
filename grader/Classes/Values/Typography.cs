using System.Globalization;

namespace Labs.Grader.Classes;

/// <summary>Undoes what keyboards, word processors and web pages do to a text, so that a parser needs to know only one spelling.</summary>
internal static class Typography
{
    /// <summary>Replaces full-width characters, typographic dashes and special spaces with their ASCII forms, removes invisible formatting
    /// characters, and trims the text. Line feeds within the text are kept.</summary>
    public static string Normalize(string text) => string.Concat(NameText.ToHalfWidth(text)
        .Where(letter => char.GetUnicodeCategory(letter) != UnicodeCategory.Format)
        .Select(letter => letter switch
        {
            '−' or '–' or '‑' => '-',
            not '\n' when char.IsWhiteSpace(letter) => ' ',
            _ => letter,
        })).Trim();
}
