using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Collects excerpts of source code for the HTML page of a run, so that the page can show the line behind an event and link to
/// it.</summary>
/// <remarks>
/// <para>Many events come from the same line, so the page stores each excerpt once. For example, if the first event to be encoded comes
/// from line 20 of <c>Server.cs</c>, <see cref="NumberOf"/> returns 1 for that event and for all others from that line. At the end,
/// <see cref="All"/> reads the files and returns a table whose first entry quotes lines 16 to 23.</para>
/// <para>Paths arrive as the compiler was given them. <see cref="RunPage.PathFor"/> converts them for the reader's machine, and
/// <see cref="Locate"/> resolves them against <see cref="RunPage.SourceFolder"/>. A page that goes to another machine has no such folder,
/// and so gets neither code nor links.</para>
/// <para>Reference solutions must stay secret. So never put a file's text into the page without asking <see cref="RunPage.MayQuote"/>. If
/// it refuses, the table's entry has only the file's name and the line number.</para>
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

    /// <summary>Returns a link to a line of the lab's tests, without an excerpt, because the comments there would give away
    /// hints.</summary>
    /// <remarks>Nothing is quoted, so <see cref="RunPage.MayQuote"/> doesn't apply. The caller passes a name that is fit for display, such
    /// as <c>labs/LAB/tests/FILE.cs</c>, so only the link's target is converted.</remarks>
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
        // A file that is too short to contain the line, for example after an edit since the build, gets Take(0) and so no excerpt.
        var excerptLines = text.Take(line.Line <= text.Length ? line.Line + After : 0).Skip(first - 1);
        return new JsonObject
        {
            ["file"] = shown.Replace('\\', '/'),
            ["line"] = line.Line,
            ["path"] = text.Length == 0 ? "" : path!.Replace('\\', '/'),
            ["first"] = first,
            ["text"] = new JsonArray([.. excerptLines.Select(code => code.Length <= WidthMax ? code : code[..WidthMax])]),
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
