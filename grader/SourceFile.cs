using System.Text;
using Labs.Grader.Files;

namespace Labs.Grader;

/// <summary>A file of a submission, a handout or a package.</summary>
/// <param name="Path">The path relative to their root, with slashes.</param>
/// <param name="Content">The file's bytes.</param>
internal sealed record SourceFile(string Path, byte[] Content)
{
    /// <summary>Creates a text file that ends with a line break, with the same bytes on all systems.</summary>
    public static SourceFile OfText(string path, string text) =>
        new(path, Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\n").TrimEnd('\n') + "\n"));

    /// <summary>Whether the file is an executable script.</summary>
    public bool IsProgram() => Content.AsSpan().StartsWith("#!"u8);

    /// <summary>Returns the content as a text, in which the bytes that are not valid Unicode are replaced.</summary>
    public string Text() => TextDecoder.Decode(Content).Text;

    /// <summary>Returns the file with a changed version of its <see cref="Text"/>, in the form of <see cref="OfText"/>.</summary>
    /// <exception cref="InputException">The file is not valid Unicode, so the text has lost some of its characters.</exception>
    public SourceFile WithText(string text)
    {
        _ = TextDecoder.Decode(Content).RequireIntact(Path);
        return OfText(Path, text);
    }

    /// <summary>Returns the same file in a folder.</summary>
    public SourceFile In(string folder) => this with { Path = $"{folder}/{Path}" };
}
