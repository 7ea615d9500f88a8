using System.Globalization;
using System.Text.RegularExpressions;
using Labs.Reporting;

namespace Labs.Grader.Questions;

/// <summary>A student's answer in a <see cref="Hunt"/>: either a line of a file, or the problem with what was typed.</summary>
internal sealed partial record LineGuess(string? Path, int Line, string? Problem)
{
    /// <summary>Reads an answer such as <c>Server.cs:12</c>, <c>server line 12</c>, <c>src/Server.cs(12,5)</c> or <c>12</c>.</summary>
    /// <param name="files">The paths of the files that may be meant.</param>
    /// <param name="knownFile">The path that a hint has named; null if none has. A bare number is a line of this file.</param>
    public static LineGuess Read(string answer, IReadOnlyList<string> files, string? knownFile)
    {
        if (Place().Match(answer) is not { Success: true, Groups: var parts })
            return Unclear("Write a file and a line, as in File.cs:12, or 'hint', or 'give up'.");
        string name = parts["file"].Value.Replace('\\', '/').TrimStart('.', '/');
        int line = int.Parse(parts["line"].Value, CultureInfo.InvariantCulture);
        if (name.Length == 0)
        {
            string? implied = knownFile ?? (files is [var only] ? only : null);
            return implied is null ? Unclear("Write the file, too, as in File.cs:12.") : new LineGuess(implied, line, Problem: null);
        }

        string[] paths = [.. files.Where(path => EndAlike(path, name) || EndAlike(path, $"{name}.cs"))];
        return paths switch
        {
            [var path] => new LineGuess(path, line, Problem: null),
            [] => Unclear(PlainText.Line($"This lab has no file '{name}'; {Nearest.Hint(name, files.Select(NameOf))}")),
            _ => Unclear($"Several files have this name; write one of {PlainText.Line(string.Join(", ", paths))}."),
        };
    }

    private static LineGuess Unclear(string problem) => new(Path: null, Line: 0, problem);

    private static string NameOf(string path) => System.IO.Path.GetFileName(path);

    // The student may write fewer folders than the path has, or more.
    private static bool EndAlike(string path, string name) => $"/{path}".EndsWith($"/{name}", StringComparison.OrdinalIgnoreCase)
        || $"/{name}".EndsWith($"/{path}", StringComparison.OrdinalIgnoreCase);

    [GeneratedRegex(
        @"\A(?<file>.*?)[\s:,(]*(?:\bline\s*)?(?<![\w.])(?<line>[0-9]{1,7})(?:[:,][0-9]+)?\)?\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Place();
}
