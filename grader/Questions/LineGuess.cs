using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Questions;

/// <summary>A student's guess at the changed line in a <see cref="Hunt"/>, parsed leniently from what was typed.</summary>
/// <param name="Path">The guessed file's path, as the submission lists it; null if there is an <paramref name="ErrorMessage"/>.</param>
/// <param name="ErrorMessage">Null for a valid guess. Otherwise a message that tells the student why the text was not understood.</param>
internal sealed partial record LineGuess(string? Path, int Line, string? ErrorMessage)
{
    /// <summary>Parses an answer such as <c>Server.cs:12</c>, <c>server line 12</c>, <c>src/Server.cs(12,5)</c> or <c>12</c>.</summary>
    /// <param name="files">The paths of the files that may be meant.</param>
    /// <param name="knownFile">The file that a hint has revealed, or null. A bare number refers to this file, or else to the only
    /// file.</param>
    public static LineGuess Read(string answer, IReadOnlyList<string> files, string? knownFile)
    {
        if (Place().Match(answer) is not { Success: true, Groups: var parts })
            return Unclear("Write a file and a line, as in File.cs:12, or 'hint', or 'give up'.");
        string name = parts["file"].Value.Replace('\\', '/').TrimStart('.', '/');
        int line = int.Parse(parts["line"].Value, CultureInfo.InvariantCulture);
        if (name.Length == 0)
        {
            string? implied = knownFile ?? (files is [var only] ? only : null);
            return implied is null ? Unclear("Write the file, too, as in File.cs:12.") : new LineGuess(implied, line, ErrorMessage: null);
        }

        string[] paths = [.. files.Where(path => IsSameFile(path, name) || IsSameFile(path, $"{name}.cs"))];
        return paths switch
        {
            [var path] => new LineGuess(path, line, ErrorMessage: null),
            [] => Unclear(PlainText.Line($"This lab has no file '{name}'; {DidYouMean.Hint(name, files.Select(NameOf))}")),
            _ => Unclear($"Several files have this name; write one of {PlainText.Line(string.Join(", ", paths))}."),
        };
    }

    private static LineGuess Unclear(string problem) => new(Path: null, Line: 0, problem);

    private static string NameOf(string path) => System.IO.Path.GetFileName(path);

    // The student may write fewer leading folders than the path has, or more. The added slashes make only whole path segments match.
    private static bool IsSameFile(string path, string name) => $"/{path}".EndsWith($"/{name}", StringComparison.OrdinalIgnoreCase)
        || $"/{name}".EndsWith($"/{path}", StringComparison.OrdinalIgnoreCase);

    // An optional file name, separators, an optional word "line", the line number, and an optional column, which is ignored. The lookbehind
    // keeps the digits at the end of a name such as "Server2" from being taken for the line number.
    [GeneratedRegex(
        @"\A(?<file>.*?)[\s:,(]*(?:\bline\s*)?(?<![\w.])(?<line>[0-9]{1,7})(?:[:,][0-9]+)?\)?\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Place();
}
