using System.Text;

namespace Labs.Grader.Authoring;

/// <summary>A file of a handout or a package.</summary>
/// <param name="Path">The path relative to the root, with slashes.</param>
/// <param name="Content">The file's bytes.</param>
internal sealed record HandoutFile(string Path, byte[] Content)
{
    /// <summary>Whether the file is an executable script.</summary>
    public bool IsProgram => Content.AsSpan().StartsWith("#!"u8);

    /// <summary>The content of a text file.</summary>
    public string Text => Encoding.UTF8.GetString(Content);

    /// <summary>Creates a text file that ends with a line break, with the same bytes on all systems.</summary>
    public static HandoutFile OfText(string path, string text) =>
        new(path, Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\n").TrimEnd('\n') + "\n"));

    /// <summary>Returns the same file in a folder.</summary>
    public HandoutFile In(string folder) => this with { Path = $"{folder}/{Path}" };
}
