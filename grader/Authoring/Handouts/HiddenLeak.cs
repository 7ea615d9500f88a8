using System.Text;
using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Prevents a hidden scenario's name from being handed out, for example in a hint or a comment.</summary>
internal static class HiddenLeak
{
    // Any text may contain a shorter title by chance.
    private const int TitleWordsMin = 3;

    /// <summary>Refuses files that name a hidden scenario as Labs spells it: with underscores, or with spaces as in a report.</summary>
    /// <param name="hidden">The scenarios that students don't get.</param>
    /// <param name="labsShowing">Lists the labs that have a visible scenario with some name. Their files may contain that name.</param>
    /// <returns>A warning for each name that appears in another spelling, which may be a coincidence.</returns>
    /// <exception cref="InputException">A file has such a name in its path, its text or its compiled code.</exception>
    public static IReadOnlyList<string> Refuse(
        IReadOnlyList<SourceFile> files, IReadOnlyList<Scenario> hidden, Func<string, IEnumerable<string>> labsShowing)
    {
        List<string> warnings = [];
        foreach (var scenario in hidden)
        {
            string[] others = [.. labsShowing(scenario.Name)];
            warnings.AddRange(Refuse([.. files.Where(file => !file.Path.Split('/').Intersect(others).Any())], scenario));
        }

        return warnings;
    }

    private static List<string> Refuse(IReadOnlyList<SourceFile> files, Scenario hidden)
    {
        // A plan may be named by a word such as 'crash', which any text can have.
        var names = hidden.Names.Where(name => hidden.Plan is null || !name.All(char.IsLetter));
        List<string> warnings = [];
        foreach (string name in names)
        {
            string[] words = [.. name.Split('_').Select(Regex.Escape)];
            string separator = words.Length >= TitleWordsMin ? @"(?:\\?_|\s+)" : @"\\?_";
            if (Find(files, $@"(?<![\w-]){string.Join(separator, words)}(?![\w-])") is { } place)
                throw new InputException($"{place}: students would see '{name}', the name of a hidden scenario; remove the name there, or rename the scenario");
            if (Find(files, $@"(?i)(?<![a-z0-9]){string.Join(@"[\W_]{1,20}", words)}(?![a-z0-9])") is { } similar)
                warnings.Add($"{similar} resembles the name of the hidden scenario '{name}'.");
        }

        return warnings;
    }

    private static string? Find(IEnumerable<SourceFile> files, string spelling)
    {
        var pattern = new Regex(spelling, RegexOptions.CultureInvariant, TimeSpan.FromMinutes(1));
        foreach (var file in files)
        {
            string text = file.Text();
            if (pattern.Match(text) is { Success: true } match)
                return text.Contains('\0') ? file.Path : $"{file.Path}, line {text.AsSpan(0, match.Index).Count('\n') + 1}";
            // Compiled code has its strings in UTF-16, at any offset.
            var others = Enumerable.Range(0, text.Contains('\0') ? 2 : 0).Select(skip => Encoding.Unicode.GetString(file.Content[skip..]));
            if (others.Append(file.Path).Any(pattern.IsMatch)) return file.Path;
        }

        return null;
    }
}
