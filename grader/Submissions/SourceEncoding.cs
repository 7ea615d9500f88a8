using System.Text;
using Labs.Grader.Files;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Submissions;

/// <summary>The encoding of those C# files of a submission that are not Unicode.</summary>
/// <remarks>They share one code page, so that a name is the same in all: the most likely one in which they are valid C#.</remarks>
internal sealed class SourceEncoding
{
    private readonly List<string> _paths = [];
    private readonly DecodedText? _reading;

    public SourceEncoding(IEnumerable<SourceFile> files)
    {
        var all = new MemoryStream();
        foreach (var file in files.Where(file => TextDecoder.AsUnicode(file.Content) is null))
        {
            _paths.Add(file.Path);
            all.Write(file.Content);
            all.WriteByte((byte)'\n');
        }

        if (_paths.Count == 0) return;
        var readings = TextDecoder.Readings(all.ToArray());
        _reading = readings.FirstOrDefault(reading => !SyntaxFactory.ParseTokens(reading.Text).Any(token => token.ContainsDiagnostics))
            ?? readings[0];
    }

    /// <summary>A sentence that names the files and their encoding; null if all files are Unicode.</summary>
    public string? Explanation => _reading is null ? null
        : $"{string.Join(", ", _paths)} {(_paths.Count == 1 ? "is not valid UTF-8, and was" : "are not valid UTF-8, and were")} "
            + $"read as {_reading.Description}. If that is wrong, save {(_paths.Count == 1 ? "the file" : "the files")} as UTF-8.";

    public bool IsGuess => _reading is { IsCertain: false };

    /// <summary>Decodes one of the files.</summary>
    /// <remarks>Its lines end with LF, because a string literal of several lines would otherwise differ between files with the same
    /// hash.</remarks>
    public SourceText TextOf(SourceFile file)
    {
        var encoding = (TextDecoder.AsUnicode(file.Content) ?? _reading)?.Encoding ?? Encoding.UTF8;
        var text = SourceText.From(file.Content, file.Content.Length, encoding);
        string all = text.ToString();
        return all.Contains('\r')
            ? SourceText.From(all.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n'), text.Encoding)
            : text;
    }
}
