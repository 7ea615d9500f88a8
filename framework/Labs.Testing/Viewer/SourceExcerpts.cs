using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Collects the lines of code that a picture refers to, each with the text around it.</summary>
internal sealed partial class SourceExcerpts(RunPage page)
{
    private const int Before = 4;
    private const int After = 3;
    private const int WidthMax = 200;

    private readonly OrderedDictionary<SourceLine, int> _numbers = [];
    private readonly Dictionary<string, string[]> _files = new(StringComparer.Ordinal);

    /// <summary>Returns the number of a line in the picture's list, from 1; 0 for none.</summary>
    public int NumberOf(SourceLine? line)
    {
        if (line is null)
            return 0;
        _numbers.TryAdd(line, _numbers.Count + 1);
        return _numbers[line];
    }

    /// <summary>Rewrites the paths of source files in a text, such as a stack trace, so that the reader can open them.</summary>
    public string WithPaths(string text) => text.Contains(".cs", StringComparison.Ordinal)
        ? SourceFile().Replace(text, file => Locate(page.PathFor(file.Value)).Shown.Replace('\\', '/'))
        : text;

    /// <summary>Returns all lines that have got a number.</summary>
    public JsonArray All() => new([.. _numbers.Keys.Select(Excerpt)]);

    /// <summary>Returns a line of the suite without its text, because the comments there are hints.</summary>
    public JsonObject LinkTo(SourceLine line)
    {
        string? path = Locate(page.PathFor(line.File)).Path;
        return new JsonObject
        {
            ["file"] = line.File,
            ["line"] = Math.Max(1, line.Line),
            ["path"] = File.Exists(path) ? path.Replace('\\', '/') : "",
        };
    }

    private JsonObject Excerpt(SourceLine line)
    {
        var (shown, path) = Locate(page.PathFor(line.File));
        string[] text = path is null || !page.MayQuote(line) ? [] : Read(path);
        int first = Math.Max(1, line.Line - Before);
        var around = text.Take(line.Line <= text.Length ? line.Line + After : 0).Skip(first - 1);
        return new JsonObject
        {
            ["file"] = shown.Replace('\\', '/'),
            ["line"] = line.Line,
            ["path"] = text.Length == 0 ? "" : path!.Replace('\\', '/'),
            ["first"] = first,
            ["text"] = new JsonArray([.. around.Select(one => one.Length <= WidthMax ? one : one[..WidthMax])]),
        };
    }

    private (string Shown, string? Path) Locate(string file)
    {
        if (page.SourceFolder is not { } folder)
            return (file, null);
        string path = Path.GetFullPath(file, Path.GetFullPath(folder));
        string relative = Path.GetRelativePath(folder, path);
        return (relative.StartsWith("..", StringComparison.Ordinal) ? path : relative, path);
    }

    private string[] Read(string path)
    {
        if (_files.TryGetValue(path, out string[]? known))
            return known;
        return _files[path] = LinesOf(path);
    }

    /// <summary>Reads a source file; returns no lines if it can't be read.</summary>
    public static string[] LinesOf(string path)
    {
        try
        {
            return path.EndsWith(".cs", StringComparison.OrdinalIgnoreCase) ? File.ReadAllLines(path, Encoding.UTF8) : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    [GeneratedRegex(
        @"(?<![\w./\\-])[\w-]+/(?:src|my-tests)/[^:,;\n\0]{1,200}?\.cs\b", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SourceFile();
}
