using System.Text;
using System.Text.RegularExpressions;
using Labs.Grader.Submissions;

namespace Labs.Grader.Authoring;

/// <summary>Parses and applies a file that describes a changed solution as search-and-replace edits, such as a <c>*.mutant</c>
/// file.</summary>
/// <remarks>
/// <para>A mutant is the reference solution with a deliberate bug, which the lab's tests must catch. A full copy could fall behind the
/// reference unnoticed. Edits follow the reference, and fail with an error when they no longer match.</para>
/// <para>The file has a header of <c>key: value</c> lines, followed by the edits. framework/LAB-REFERENCE.md describes the format.</para>
/// <code>
/// title: A server votes twice
/// file: src/Raft.cs
/// &lt;&lt;&lt;&lt;&lt;&lt;&lt;
/// the text to find, which must occur exactly once
/// =======
/// its replacement
/// &gt;&gt;&gt;&gt;&gt;&gt;&gt;
/// </code>
/// <para>A <c>file:</c> line applies to all edits up to the next such line. With <c>new:</c> instead, the block has no <c>=======</c> line,
/// and holds the whole text of a new file. The caller decides which keys the header needs, and what they mean.</para>
/// </remarks>
internal sealed class EditFile
{
    private const int BytesMax = 1024 * 1024;
    private const string Begin = "<<<<<<<";
    private const string Middle = "=======";
    private const string End = ">>>>>>>";

    private readonly string[] _lines;
    private readonly Dictionary<string, string> _header = [];
    private readonly List<(string Key, int Line)> _keyLines = [];
    private readonly List<SourceEdit> _edits = [];

    // The parser's state: the path in the latest 'file:' or 'new:' line, which of the two it was, and the current index into _lines.
    private string? _targetFile;
    private bool _isNewFile;
    private int _lineIndex;

    private EditFile(string path, string text) => (Path, _lines) = (path, text.ReplaceLineEndings("\n").TrimEnd('\n').Split('\n'));

    /// <summary>The edit file's own path, as error messages show it.</summary>
    public string Path { get; }

    /// <summary>The header's values by key. The <c>file:</c> and <c>new:</c> lines are not part of the header.</summary>
    public IReadOnlyDictionary<string, string> Header => _header;

    public IReadOnlyList<SourceEdit> Edits => _edits;

    /// <summary>Reads and parses a file.</summary>
    /// <param name="required">The keys that the header must contain.</param>
    /// <exception cref="InputException">The file can't be read, or is malformed; the message names the line.</exception>
    public static EditFile Read(UserPath path, params IEnumerable<string> required) =>
        Parse(path.Shown, InputFile.ReadText(path, BytesMax), required);

    /// <summary>Parses the text of a file. The path is used only in messages.</summary>
    /// <exception cref="InputException">The text is malformed; the message names the line.</exception>
    public static EditFile Parse(string path, string text, params IEnumerable<string> required)
    {
        var file = new EditFile(path, text);
        file.ReadLines();
        file.Check(required);
        return file;
    }

    /// <summary>Splits a header value at its commas; empty if the header lacks the key.</summary>
    public string[] ListOf(string key) =>
        _header.GetValueOrDefault(key, "").Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Returns a warning for each key of the header that is not among the known ones.</summary>
    public string[] UnknownKeys(IReadOnlyList<string> known) =>
    [
        .. _keyLines.Where(entry => !known.Contains(entry.Key))
            .Select(entry => $"{Path}:{entry.Line}: the unknown key '{entry.Key}' is ignored; {DidYouMean.Hint(entry.Key, known)}"),
    ];

    /// <summary>Applies the edits in order, and returns all files of the changed solution, sorted by path.</summary>
    /// <remarks>Each edit sees the result of the earlier edits, but a file that <c>new:</c> has added can't be edited. All files come back
    /// in UTF-8 with LF line endings.</remarks>
    /// <param name="lab">The lab's name, with which all paths of the solution begin, as in <c>raft/src/Raft.cs</c>.</param>
    /// <exception cref="InputException">An edit does not match the solution.</exception>
    public IReadOnlyList<SourceFile> ApplyTo(IReadOnlyList<SourceFile> solution, string lab)
    {
        var texts = solution.ToDictionary(
            source => source.Path, source => SourceDecoder.TextOf(source).ToString().ReplaceLineEndings("\n"));
        foreach (var edit in _edits)
        {
            if (edit.Search is not null)
            {
                string target = FindTarget(edit, solution, lab);
                texts[target] = Apply(edit, edit.Search, texts[target]);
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
        while (_lineIndex < _lines.Length)
        {
            string line = _lines[_lineIndex].TrimEnd();
            if (line == Begin) ReadEdit();
            else if (line.Length > 0) ReadKeyLine(line);
            _lineIndex++;
        }
    }

    private void ReadKeyLine(string line)
    {
        int colon = line.IndexOf(':', StringComparison.Ordinal);
        if (colon <= 0 || line[..colon].Any(letter => !char.IsAsciiLetterLower(letter)))
            throw Wrong(_lineIndex, $"'{line}' is neither 'key: value' nor the line {Begin} that begins an edit");
        var (key, value) = (line[..colon], line[(colon + 1)..].Trim());
        if (value.Length == 0) throw Wrong(_lineIndex, $"{key} is empty");
        if (key is "file" or "new") (_targetFile, _isNewFile) = (value, key == "new");
        else if (_edits.Count > 0 || _targetFile is not null) throw Wrong(_lineIndex, $"{key} belongs above the first file");
        else AddToHeader(key, value);
    }

    private void AddToHeader(string key, string value)
    {
        if (_header.ContainsKey(key)) throw Wrong(_lineIndex, $"{key} occurs twice");
        _header.Add(key, value);
        _keyLines.Add((key, _lineIndex + 1));
    }

    private void ReadEdit()
    {
        int begin = _lineIndex;
        string file = _targetFile ?? throw Wrong(begin, "an edit needs a line 'file: PATH' above it");
        string? search = _isNewFile ? null : ReadUntil(Middle, begin);
        string replacement = ReadUntil(End, begin);
        if (search?.Trim().Length == 0) throw Wrong(begin, $"there is nothing to search for between {Begin} and {Middle}");
        _edits.Add(new SourceEdit(file, search, replacement, begin + 1));
    }

    // Returns the lines between the current line and the next marker, and leaves _lineIndex on that marker. Any marker other than "mark" is
    // an error. "begin" is the index of the edit's first line, for the error message.
    private string ReadUntil(string mark, int begin)
    {
        var block = new List<string>();
        for (_lineIndex++; _lineIndex < _lines.Length; _lineIndex++)
        {
            string line = _lines[_lineIndex];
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

    // Finds the file that an edit changes. The full path within the lab's folder takes precedence. Otherwise, leading folders may be left
    // out, as in "Raft.cs" for "src/Raft.cs", provided that only one file matches.
    private string FindTarget(SourceEdit edit, IReadOnlyList<SourceFile> solution, string lab)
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
            ? $"{Path}:{edit.Line}: the reference has no file '{edit.File}'; {DidYouMean.Hint(edit.File, names, "its folder shows them all")}"
            : $"{Path}:{edit.Line}: '{edit.File}' may be {string.Join(" or ", found)}; write more of the path");
    }

    private string Apply(SourceEdit edit, string search, string text)
    {
        var matches = Regex.Matches(text, Regex.Escape(search));
        if (matches.Count == 0 && PatternIgnoringComments(search) is { } pattern)
            matches = Regex.Matches(text, pattern, RegexOptions.Multiline);
        return matches switch
        {
            [var match] => text[..match.Index] + edit.Replacement + text[(match.Index + match.Length)..],
            [] => throw new InputException(
                $"{Path}:{edit.Line}: {edit.File} does not contain the text to replace; compare them, including white space"),
            _ => throw new InputException(
                $"{Path}:{edit.Line}: {edit.File} contains the text to replace more than once; add more lines to it"),
        };
    }

    // Builds the regex that is tried if the exact text isn't found, so that rewording a comment in the reference doesn't break an edit. The
    // regex matches the code lines of the search text, with any whole-line comments between them. If the search text starts with a comment,
    // the regex also matches the comments above the first code line. All matched comments are replaced along with the code. Returns null if
    // the search text contains no code.
    private static string? PatternIgnoringComments(string search)
    {
        const string comments = @"(?:^[ \t]*//.*\n)*";
        string[] lines = search.Split('\n');
        string[] code = [.. lines.Where(line => !IsComment(line))];
        return code.All(string.IsNullOrWhiteSpace)
            ? null
            : (IsComment(lines[0]) ? comments : "") + string.Join('\n' + comments, code.Select(Regex.Escape));

        static bool IsComment(string line) => line.TrimStart().StartsWith("//", StringComparison.Ordinal);
    }

    private InputException Wrong(int lineIndex, string problem) => new($"{Path}:{lineIndex + 1}: {problem}");
}

/// <summary>One replacement in a solution's file, or the addition of a new file.</summary>
/// <param name="File">The path as written after <c>file:</c> or <c>new:</c>.</param>
/// <param name="Search">The text to replace, which must occur exactly once; null for a new file.</param>
/// <param name="Line">The line of the edit file at which the edit begins, counted from 1, for error messages.</param>
internal sealed record SourceEdit(string File, string? Search, string Replacement, int Line);
