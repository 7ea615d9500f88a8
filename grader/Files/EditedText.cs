namespace Labs.Grader.Files;

/// <summary>A user's text file of which Labs changes a part. The file keeps its encoding and its byte order mark.</summary>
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

    /// <summary>Returns the line break that lines need if they are added to a text.</summary>
    public static string LineBreakOf(string text) => text.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";

    /// <summary>Returns the bytes of a new text for this file.</summary>
    /// <exception cref="InputException">The file is not valid Unicode, so some of its characters would be lost.</exception>
    public byte[] Encode(string text)
    {
        _ = _decoded.RequireIntact(_path.Shown);
        return _decoded.BytesOf(text);
    }

    /// <summary>Replaces the file's text. If the text is the same, the file is not touched.</summary>
    /// <exception cref="InputException">The file can't be written, or a character would be damaged.</exception>
    public void Write(string text)
    {
        if (text != Text) OutputFile.Write(_path, Encode(text));
    }
}
