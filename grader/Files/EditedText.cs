namespace Labs.Grader.Files;

/// <summary>Lets Labs edit part of a user's text file, such as a README, while preserving the file's encoding and byte order
/// mark.</summary>
/// <remarks>A file without a byte order mark is read as UTF-8. Invalid bytes become placeholders in <see cref="Text"/>, so such a file can
/// be read but not written back. Line endings are not converted, so added lines should use <see cref="LineBreakOf"/>.</remarks>
internal sealed class EditedText
{
    private readonly UserPath _path;
    private readonly DecodedText _decoded;

    private EditedText(UserPath path, byte[] content) => (_path, _decoded) = (path, TextDecoder.Decode(content));

    /// <summary>The text as it was read.</summary>
    public string Text => _decoded.Text;

    /// <summary>Reads a file. A file that doesn't exist yet has an empty text.</summary>
    /// <exception cref="InputException">The file can't be read.</exception>
    public static EditedText Read(UserPath path) => new(path, File.Exists(path) ? InputFile.Read(path) : []);

    /// <summary>Returns the line ending to use for lines that are added to a text: CRLF if the text contains any, and otherwise
    /// LF.</summary>
    public static string LineBreakOf(string text) => text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";

    /// <summary>Encodes a new text in this file's encoding, without writing it.</summary>
    /// <exception cref="InputException">The file is not valid Unicode, so some of its characters would be lost.</exception>
    public byte[] Encode(string text)
    {
        _ = _decoded.RequireIntact(_path.Shown);
        return _decoded.BytesOf(text);
    }

    /// <summary>Replaces the file's text. If the text is the same, the file is not touched.</summary>
    /// <exception cref="InputException">The file can't be written, or was not valid Unicode when it was read.</exception>
    public void Write(string text)
    {
        if (text != Text) OutputFile.Write(_path, Encode(text));
    }
}
