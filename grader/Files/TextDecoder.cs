using System.Text;
using System.Text.Unicode;

namespace Labs.Grader.Files;

/// <summary>Turns a file's bytes into text: by its byte order mark, as UTF-8, or in the encoding that the user has named.</summary>
/// <remarks>A file in a code page, such as Windows-1252, doesn't say which one it has, and a wrong guess would garble it unnoticed. So
/// nothing is guessed. Invalid bytes become <see cref="Encodings.Invalid"/>, which is good enough to search a text or to show it. Code that
/// takes values from a text, or writes it back, calls <see cref="DecodedText.RequireIntact"/>.</remarks>
internal static class TextDecoder
{
    /// <summary>Decodes a text.</summary>
    /// <param name="named">The value of <c>--encoding</c>. One value serves all files of a command, so it applies only to a file that has
    /// no byte order mark, and is not UTF-8.</param>
    public static DecodedText Decode(byte[] content, Encoding? named = null)
    {
        using var reader = new StreamReader(new MemoryStream(content), named is null || IsUtf8(content) ? Encoding.UTF8 : named);
        string text = reader.ReadToEnd();
        var encoding = reader.CurrentEncoding;
        bool hasMark = !encoding.Preamble.IsEmpty && content.AsSpan().StartsWith(encoding.Preamble);
        var decoded = new DecodedText(text, encoding, hasMark);

        // A valid text may contain the replacement character itself. Then it converts back to the same bytes.
        int invalid = text.IndexOf(Encodings.Invalid);
        bool isIntact = invalid < 0 || decoded.BytesOf(text).AsSpan().SequenceEqual(content);
        return isIntact ? decoded : decoded with { InvalidLine = decoded.LineAt(invalid) };
    }

    /// <summary>Whether some bytes are a text in UTF-8. Zero bytes would be valid, but only UTF-16 and binary files contain them.</summary>
    public static bool IsUtf8(ReadOnlySpan<byte> content) => Utf8.IsValid(content) && !content.Contains((byte)0);
}

/// <summary>A text, and the encoding that it was read with.</summary>
/// <param name="Text">The text, without a byte order mark.</param>
/// <param name="HasMark">Whether the bytes began with a byte order mark.</param>
internal sealed record DecodedText(string Text, Encoding Encoding, bool HasMark)
{
    private const string OptionFix = "pass --encoding with the file's encoding, such as windows-1252 or gbk";

    /// <summary>The number of the first line with bytes that are invalid in the encoding; null if there are none.</summary>
    public int? InvalidLine { get; init; }

    /// <summary>Returns the text, unless decoding has lost some of its characters.</summary>
    /// <param name="name">The file's name, for the message.</param>
    /// <param name="fix">How to save the file instead.</param>
    /// <param name="hasOption">Whether the command has the option <c>--encoding</c>.</param>
    /// <exception cref="InputException">Some bytes are invalid.</exception>
    public string RequireIntact(string name, string fix = "save the file as UTF-8", bool hasOption = false)
    {
        if (InvalidLine is not { } line) return Text;
        // The byte order mark wins over the option, so the option can't help such a file.
        string cures = HasMark ? $"correct the line, and {fix}" : hasOption ? $"{fix}, or {OptionFix}" : fix;
        throw new InputException($"{name}, line {line}: the text is not valid {Encodings.NameOf(Encoding)}; {cures}")
        {
            IsAboutEncoding = true,
        };
    }

    /// <summary>Returns the number of the line that contains a character of the text. Old Macs end a line with only CR.</summary>
    public int LineAt(int index) => 1 + Math.Max(Text.AsSpan(0, index).Count('\n'), Text.AsSpan(0, index).Count('\r'));

    /// <summary>Encodes another text in the same way, with the same byte order mark.</summary>
    public byte[] BytesOf(string text) => [.. HasMark ? Encoding.Preamble : [], .. Encoding.GetBytes(text)];
}
