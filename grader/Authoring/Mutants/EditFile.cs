using System.Text;
using System.Text.RegularExpressions;
using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>A text file with edits of a solution, below a header of lines <c>key: value</c>.</summary>
/// <remarks>
/// <para>LAB-REFERENCE.md describes the format.</para>
/// <para>A mutant is stored as edits, and not as a copy, so that it can't fall behind the reference solution unnoticed.</para>
/// </remarks>
internal sealed class EditFile
{
    private const int BytesMax = 1024 * 1024;
    private const string Begin = "<<<<<<<";
    private const string Middle = "=======";
    private const string End = ">>>>>>>";

    private readonly string[] _lines;
    private readonly Dictionary<string, string> _header = [];
    private readonly List<(string Key, int Line)> _keys = [];
    private readonly List<SourceEdit> _edits = [];
    private string? _file;
    private bool _isNew;
    private int _at;

    private EditFile(string path, string text) => (Path, _lines) = (path, text.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n'));

    public string Path { get; }

    /// <summary>The values above the first edit, by key.</summary>
    public IReadOnlyDictionary<string, string> Header => _header;

    public IReadOnlyList<SourceEdit> Edits => _edits;

    /// <summary>Reads a file.</summary>
    /// <param name="required">The required keys of the header.</param>
    /// <exception cref="InputException">The file can't be read, or is malformed; the message names the line.</exception>
    public static EditFile Read(UserPath path, params IEnumerable<string> required) =>
        Parse(path.Shown, InputFile.ReadText(path, BytesMax), required);

    /// <summary>Reads the text of a file.</summary>
    /// <exception cref="InputException">The text is malformed; the message names the line.</exception>
    public static EditFile Parse(string path, string text, params IEnumerable<string> required)
    {
        var file = new EditFile(path, text);
        file.ReadLines();
        file.Check(required);
        return file;
    }

    /// <summary>Returns the items of a header line that commas separate; none if the line is missing.</summary>
    public string[] ListOf(string key) =>
        _header.GetValueOrDefault(key, "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Returns a warning for each key of the header that is not among the known ones.</summary>
    public string[] UnknownKeys(IReadOnlyList<string> known) =>
    [
        .. _keys.Where(one => !known.Contains(one.Key))
            .Select(one => $"{Path}:{one.Line}: the unknown key '{one.Key}' is ignored; {Nearest.Hint(one.Key, known)}"),
    ];

    /// <summary>Applies the edits to a solution.</summary>
    /// <param name="lab">The lab's name, which is the top folder of all paths.</param>
    /// <exception cref="InputException">An edit does not match the solution.</exception>
    public IReadOnlyList<SourceFile> Change(IReadOnlyList<SourceFile> solution, string lab)
    {
        var texts = solution.ToDictionary(
            source => source.Path, source => SourceDecoder.TextOf(source).ToString().ReplaceLineEndings("\n"));
        foreach (var edit in _edits)
        {
            if (edit.Search is not null)
            {
                string place = Resolve(edit, solution, lab);
                texts[place] = Apply(edit, edit.Search, texts[place]);
            }
            else if (!texts.TryAdd($"{lab}/{edit.File}", edit.Replacement))
            {
                throw new InputException($"{Path}:{edit.Line}: the solution already has a file '{edit.File}'; to change it, write 'file:' instead of 'new:'");
            }
        }

        return
        [
            .. texts.OrderBy(text => text.Key, StringComparer.Ordinal)
                .Select(text => new SourceFile(text.Key, Encoding.UTF8.GetBytes(text.Value))),
        ];
    }

    private void ReadLines()
    {
        while (_at < _lines.Length)
        {
            string line = _lines[_at].TrimEnd();
            if (line == Begin) ReadEdit();
            else if (line.Length > 0) ReadHeader(line);
            _at++;
        }
    }

    private void ReadHeader(string line)
    {
        int colon = line.IndexOf(':', StringComparison.Ordinal);
        if (colon <= 0 || line[..colon].Any(letter => !char.IsAsciiLetterLower(letter)))
            throw Wrong(_at, $"'{line}' is neither 'key: value' nor the line {Begin} that begins an edit");
        var (key, value) = (line[..colon], line[(colon + 1)..].Trim());
        if (value.Length == 0) throw Wrong(_at, $"{key} is empty");
        if (key is "file" or "new") (_file, _isNew) = (value, key == "new");
        else if (_edits.Count > 0 || _file is not null) throw Wrong(_at, $"{key} belongs above the first file");
        else AddToHeader(key, value);
    }

    private void AddToHeader(string key, string value)
    {
        if (_header.ContainsKey(key)) throw Wrong(_at, $"{key} occurs twice");
        _header.Add(key, value);
        _keys.Add((key, _at + 1));
    }

    private void ReadEdit()
    {
        int begin = _at;
        string file = _file ?? throw Wrong(begin, "an edit needs a line 'file: PATH' above it");
        string? search = _isNew ? null : ReadUntil(Middle, begin);
        string replacement = ReadUntil(End, begin);
        if (search?.Trim().Length == 0) throw Wrong(begin, $"there is nothing to search for between {Begin} and {Middle}");
        _edits.Add(new SourceEdit(file, search, replacement, begin + 1));
    }

    private string ReadUntil(string mark, int begin)
    {
        var block = new List<string>();
        for (_at++; _at < _lines.Length; _at++)
        {
            string line = _lines[_at];
            if (line.TrimEnd() == mark) return string.Join('\n', block);
            if (line.TrimEnd() is Begin or Middle or End) break;
            block.Add(line);
        }

        throw Wrong(begin, $"the edit that begins here has no line {mark}");
    }

    private void Check(IEnumerable<string> required)
    {
        if (required.FirstOrDefault(key => !_header.ContainsKey(key)) is { } missing)
            throw new InputException($"{Path}: the header lacks '{missing}:'");
        if (_edits.Count == 0) throw new InputException($"{Path} has no edit; write one between {Begin}, {Middle} and {End}");
    }

    // Finds a file by its path in the lab's folder, or by any unique end of that path.
    private string Resolve(SourceEdit edit, IReadOnlyList<SourceFile> solution, string lab)
    {
        string wanted = edit.File.Replace('\\', '/');
        string[] found =
        [
            .. solution.Select(source => source.Path)
                .Where(known => known == wanted || known.EndsWith("/" + wanted, StringComparison.Ordinal)),
        ];
        string full = $"{lab}/{wanted}";
        if (found.Contains(full)) return full;
        if (found.Length == 1) return found[0];
        var names = solution.Select(source => source.Path[(lab.Length + 1)..]);
        throw new InputException(found.Length == 0
            ? $"{Path}:{edit.Line}: the reference has no file '{edit.File}'; {Nearest.Hint(edit.File, names, "its folder shows them all")}"
            : $"{Path}:{edit.Line}: '{edit.File}' may be {string.Join(" or ", found)}; write more of the path");
    }

    private string Apply(SourceEdit edit, string search, string text)
    {
        var places = Regex.Matches(text, Regex.Escape(search));
        if (places.Count == 0 && WithAnyComments(search) is { } pattern) places = Regex.Matches(text, pattern, RegexOptions.Multiline);
        return places switch
        {
            [var place] => text[..place.Index] + edit.Replacement + text[(place.Index + place.Length)..],
            [] => throw new InputException(
                $"{Path}:{edit.Line}: {edit.File} does not contain the text to replace; compare them, including white space"),
            _ => throw new InputException(
                $"{Path}:{edit.Line}: {edit.File} contains the text to replace more than once; add more lines to it"),
        };
    }

    // The reference's comments can change without breaking an edit that contains code.
    private static string? WithAnyComments(string search)
    {
        const string comments = @"(?:^[ \t]*//.*\n)*";
        string[] lines = search.Split('\n');
        string[] code = [.. lines.Where(line => !IsComment(line))];
        return code.All(string.IsNullOrWhiteSpace)
            ? null
            : (IsComment(lines[0]) ? comments : "") + string.Join('\n' + comments, code.Select(Regex.Escape));

        static bool IsComment(string line) => line.TrimStart().StartsWith("//", StringComparison.Ordinal);
    }

    private InputException Wrong(int line, string what) => new($"{Path}:{line + 1}: {what}");
}

/// <summary>A change of one file.</summary>
/// <param name="File">The file's path, as the edit names it.</param>
/// <param name="Search">The text to replace, which must occur exactly once; null for a new file.</param>
/// <param name="Line">The line number of the edit in its own file, for error messages.</param>
internal sealed record SourceEdit(string File, string? Search, string Replacement, int Line);
