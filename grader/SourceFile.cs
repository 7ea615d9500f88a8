using System.Text;
using Labs.Grader.Files;

namespace Labs.Grader;

/// <summary>A file of a submission, a handout or a package, held in memory.</summary>
/// <param name="Path">The path relative to the root of that set of files, with forward slashes on all systems.</param>
internal sealed record SourceFile(string Path, byte[] Content)
{
    /// <summary>Creates a text file with the same bytes on all systems: UTF-8, Unix line endings, and exactly one final line
    /// break.</summary>
    public static SourceFile OfText(string path, string text) =>
        new(path, Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\n").TrimEnd('\n') + "\n"));

    /// <summary>Creates a file with the bytes that a function writes to a stream.</summary>
    public static SourceFile WrittenBy(string path, Action<Stream> write)
    {
        using var content = new MemoryStream();
        write(content);
        return new(path, content.ToArray());
    }

    /// <summary>Whether the file is an executable script.</summary>
    public bool IsProgram() => Content.AsSpan().StartsWith("#!"u8);

    /// <summary>Decodes the content as UTF-8, unless a byte order mark names another encoding.</summary>
    /// <remarks>Invalid bytes become the replacement character U+FFFD, and cause no error.</remarks>
    public string Text() => TextDecoder.Decode(Content).Text;

    /// <summary>Returns a copy whose content is an edited version of <see cref="Text"/>, normalized as by <see cref="OfText"/>.</summary>
    /// <exception cref="InputException">The original is not valid Unicode, so the edited text would have lost characters.</exception>
    public SourceFile WithText(string text)
    {
        _ = TextDecoder.Decode(Content).RequireIntact(Path);
        return OfText(Path, text);
    }

    /// <summary>Returns a copy whose path has a folder prepended.</summary>
    public SourceFile UnderFolder(string folder) => this with { Path = $"{folder}/{Path}" };
}
