using System.Text;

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

    /// <summary>Returns the content of a file in UTF-8.</summary>
    public string Text() => Encoding.UTF8.GetString(Content);

    /// <summary>Returns the same file in a folder.</summary>
    public SourceFile In(string folder) => this with { Path = $"{folder}/{Path}" };
}
