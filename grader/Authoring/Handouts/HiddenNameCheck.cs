using System.Text;
using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Stops the name of a hidden scenario from reaching students, for example in a hint, a comment or a compiled assembly.</summary>
/// <remarks>A name such as <c>Thirteen_is_doubled_too</c> gives away what the scenario tests. It is an error if a file contains that name,
/// or the title "Thirteen is doubled too" that reports show for it. Other spellings, such as <c>thirteen-is-doubled-too</c>, may be a
/// coincidence, and only cause a warning.</remarks>
internal static class HiddenNameCheck
{
    // A title with fewer words could occur in ordinary prose by chance, so such a name is an error only if written with underscores.
    private const int TitleWordsMin = 3;

    /// <summary>Throws if one of the students' files contains a current or former name of a hidden scenario.</summary>
    /// <param name="hidden">The scenarios that students don't get.</param>
    /// <param name="labsShowing">Given a name, lists the labs that have a visible scenario of that name. Their files are not searched for
    /// it.</param>
    /// <returns>A warning for each name that appears only in a similar spelling.</returns>
    /// <exception cref="InputException">A file has such a name in its path, its text or its compiled code.</exception>
    public static IReadOnlyList<string> Check(
        IReadOnlyList<SourceFile> files, IReadOnlyList<Scenario> hidden, Func<string, IEnumerable<string>> labsShowing)
    {
        List<string> warnings = [];
        foreach (var scenario in hidden)
        {
            string[] exemptLabs = [.. labsShowing(scenario.Name)];
            warnings.AddRange(Check([.. files.Where(file => !file.Path.Split('/').Intersect(exemptLabs).Any())], scenario));
        }

        return warnings;
    }

    private static List<string> Check(IReadOnlyList<SourceFile> files, Scenario hidden)
    {
        // Names has the current and the former names. A scenario that replays a saved list of steps (a plan) is named after its file, which
        // may be a single word such as "crash". Skip such a name, because any text could contain that word.
        var names = hidden.Names.Where(name => hidden.Plan is null || !name.All(char.IsLetter));
        List<string> warnings = [];
        foreach (string name in names)
        {
            string[] words = [.. name.Split('_').Select(Regex.Escape)];
            // The exact name: its words joined by "_", which Markdown may escape as "\_", or by white space if it is long enough for a
            // title. The lookarounds reject a match that is only part of a longer name.
            string separator = words.Length >= TitleWordsMin ? @"(?:\\?_|\s+)" : @"\\?_";
            if (Find(files, $@"(?<![\w-]){string.Join(separator, words)}(?![\w-])") is { } place)
                throw new InputException($"{place}: students would see '{name}', the name of a hidden scenario; remove the name there, or rename the scenario");
            // A similar spelling: the same words in any case, with a short run of punctuation or white space between them.
            if (Find(files, $@"(?i)(?<![a-z0-9]){string.Join(@"[\W_]{1,20}", words)}(?![a-z0-9])") is { } similar)
                warnings.Add($"{similar} resembles the name of the hidden scenario '{name}'.");
        }

        return warnings;
    }

    // Returns where the regex first matches: "PATH, line N" in a text file, or just "PATH" in a binary file or a path. Returns null if it
    // matches nowhere. A file counts as binary if it contains a NUL character.
    private static string? Find(IEnumerable<SourceFile> files, string regex)
    {
        var pattern = new Regex(regex, RegexOptions.CultureInvariant, TimeSpan.FromMinutes(1));
        foreach (var file in files)
        {
            string text = file.Text();
            if (pattern.Match(text) is { Success: true } match)
                return text.Contains('\0') ? file.Path : $"{file.Path}, line {text.AsSpan(0, match.Index).Count('\n') + 1}";
            // An assembly stores string literals in UTF-16, at even or odd offsets, so decode a binary file with both alignments.
            var utf16Texts =
                Enumerable.Range(0, text.Contains('\0') ? 2 : 0).Select(skip => Encoding.Unicode.GetString(file.Content[skip..]));
            if (utf16Texts.Append(file.Path).Any(pattern.IsMatch)) return file.Path;
        }

        return null;
    }
}
