using Microsoft.CodeAnalysis.Text;

namespace Labs.Grader.Submissions;

/// <summary>The C# files of a submission that are not Unicode.</summary>
internal sealed class SourceEncoding(IEnumerable<SourceFile> files)
{
    private readonly Dictionary<SourceFile, SourceText> _texts = files.Distinct().ToDictionary(file => file, SourceDecoder.TextOf);

    /// <summary>The advice for these files; null if there are none.</summary>
    public string? Explanation => IsGuess ? "Some files are not valid UTF-8. Save them as UTF-8." : null;

    public bool IsGuess => _texts.Values.Any(text => text.ToString().Contains(Files.Encodings.Invalid));

    public SourceText TextOf(SourceFile file) => _texts[file];
}
