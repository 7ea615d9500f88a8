using System.Text;
using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Prevents a hidden scenario's name from being handed out, for example in a hint or a comment.</summary>
internal static class HiddenLeak
{
    /// <summary>Refuses files that name a hidden scenario, as text or in compiled code.</summary>
    /// <param name="files">The files.</param>
    /// <param name="hidden">The scenarios.</param>
    /// <exception cref="InputException">A file has such a name.</exception>
    public static void Refuse(IEnumerable<SourceFile> files, IReadOnlyList<Scenario> hidden)
    {
        // A plan may be named by a word such as 'crash', which any text can have.
        string[] names = [.. hidden.SelectMany(one => one.Names.Where(name => one.Plan is null || !name.All(char.IsLetter)))];
        if (names.Length == 0) return;
        var pattern = new Regex(
            $@"(?<![\w-])(?:{string.Join('|', names.Select(Regex.Escape))})(?![\w-])", RegexOptions.None, TimeSpan.FromMinutes(1));
        foreach (var file in files)
        {
            string text = file.Text();
            if (pattern.Match(text) is { Success: true } match)
                throw Leak(text.Contains('\0') ? file.Path : $"{file.Path}, line {text.AsSpan(0, match.Index).Count('\n') + 1}", match);
            // Compiled code has its strings in UTF-16, at any offset.
            var others = Enumerable.Range(0, Math.Min(2, file.Content.Length))
                .Select(skip => Encoding.Unicode.GetString(file.Content[skip..]));
            if (others.Append(file.Path).Select(other => pattern.Match(other)).FirstOrDefault(found => found.Success) is { } elsewhere)
                throw Leak(file.Path, elsewhere);
        }
    }

    private static InputException Leak(string place, Match name) =>
        new($"{place}: students would see '{name.Value}', the name of a hidden scenario; remove the name there, or rename the scenario");
}
