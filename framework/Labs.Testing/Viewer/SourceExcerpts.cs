using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Collects the source lines that the HTML page of a run refers to, so that the page can quote the code behind an event and link
/// to it.</summary>
/// <remarks>
/// <para>While the page's data is built, <see cref="NumberOf"/> gives each distinct line a number. At the end, <see cref="All"/> reads the
/// files and returns the table of excerpts.</para>
/// <para>A line names its file as the compiler was given it. <see cref="RunPage.PathFor"/> converts that name into a path on the reader's
/// machine, relative to <see cref="RunPage.SourceFolder"/>. A page that goes to another machine has no such folder.</para>
/// <para>Code may be quoted only if the page has that folder and <see cref="RunPage.MayQuote"/> allows it, which keeps reference solutions
/// secret. Otherwise, an entry has no text and no link.</para>
/// </remarks>
internal sealed partial class SourceExcerpts(RunPage page)
{
    // The lines of context that an excerpt has before and after its line, and the number of characters at which each line is cut off.
    private const int Before = 4;
    private const int After = 3;
    private const int WidthMax = 200;

    private readonly OrderedDictionary<SourceLine, int> _numbers = [];
    private readonly Dictionary<string, string[]> _linesByPath = new(StringComparer.Ordinal);

    /// <summary>Returns a line's position in the table of excerpts, counted from 1, and adds the line if it is new; 0 for null.</summary>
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

    /// <summary>Returns the excerpts of all lines that have been numbered so far, in the order of their numbers.</summary>
    public JsonArray All() => new([.. _numbers.Keys.Select(Excerpt)]);

    /// <summary>Returns a link to a line of the lab's tests. It has no excerpt, because the comments there would give away hints.</summary>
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

    // Scripts/code.js reads this object. "file" is the name to display, "path" is the link's target or empty, and "first" is the line
    // number at which "text" begins.
    private JsonObject Excerpt(SourceLine line)
    {
        var (shown, path) = Locate(page.PathFor(line.File));
        string[] text = path is null || !page.MayQuote(line) ? [] : Read(path);
        int first = Math.Max(1, line.Line - Before);
        // If the file is too short to contain the line, for example because it has been edited since the build, quote nothing.
        var around = text.Take(line.Line <= text.Length ? line.Line + After : 0).Skip(first - 1);
        return new JsonObject
        {
            ["file"] = shown.Replace('\\', '/'),
            ["line"] = line.Line,
            ["path"] = text.Length == 0 ? "" : path!.Replace('\\', '/'),
            ["first"] = first,
            ["text"] = new JsonArray([.. around.Select(code => code.Length <= WidthMax ? code : code[..WidthMax])]),
        };
    }

    // Returns the name to display, which is relative if the file is inside the source folder, and the absolute path. The path is null if
    // the page has no source folder.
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
        if (_linesByPath.TryGetValue(path, out string[]? known))
            return known;
        return _linesByPath[path] = LinesOf(path);
    }

    /// <summary>Reads a C# source file. Returns no lines for any other kind of file, or if the file can't be read.</summary>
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

    // Matches the path of a student's file in the form that the compiler was given, such as "raft/src/Server.cs" or
    // "raft/my-tests/Mine.cs". The lookbehind rejects a match that is only the tail of a longer path.
    [GeneratedRegex(
        @"(?<![\w./\\-])[\w-]+/(?:src|my-tests)/[^:,;\n\0]{1,200}?\.cs\b", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex SourceFile();
}
