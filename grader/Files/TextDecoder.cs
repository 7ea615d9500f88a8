using System.Text;
using System.Text.Unicode;

namespace Labs.Grader.Files;

/// <summary>Decodes a user's text file without ever guessing its encoding.</summary>
/// <remarks>
/// <para>A file in a legacy code page, such as Windows-1252, doesn't say which code page it uses, and a wrong guess would silently garble
/// the text. So a byte order mark decides first. A file without a mark is read as UTF-8 if it is valid UTF-8, and otherwise in the encoding
/// that the user has named. If the user has named none, UTF-8 is used anyway.</para>
/// <para>Decoding never throws. Invalid bytes become <see cref="Encodings.ReplacementChar"/>, which is good enough to search or display the
/// text. Code that takes values from the text, or writes it back, must call <see cref="DecodedText.RequireIntact"/>.</para>
/// </remarks>
internal static class TextDecoder
{
    /// <summary>Decodes a file, and notes the first line with invalid bytes, if any.</summary>
    /// <param name="named">The value of <c>--encoding</c>, or null. The option covers all files of a command, which may differ in encoding,
    /// so it is ignored for a file that has a byte order mark or is UTF-8.</param>
    public static DecodedText Decode(byte[] content, Encoding? named = null)
    {
        // StreamReader switches to another encoding by itself if it finds a byte order mark.
        using var reader = new StreamReader(new MemoryStream(content), named is null || IsUtf8(content) ? Encoding.UTF8 : named);
        string text = reader.ReadToEnd();
        var encoding = reader.CurrentEncoding;
        bool hasMark = !encoding.Preamble.IsEmpty && content.AsSpan().StartsWith(encoding.Preamble);
        var decoded = new DecodedText(text, encoding, hasMark);

        // A valid file may contain the replacement character itself. In that case, encoding the text again gives the original bytes.
        int firstInvalid = text.IndexOf(Encodings.ReplacementChar);
        bool isIntact = firstInvalid < 0 || decoded.BytesOf(text).AsSpan().SequenceEqual(content);
        return isIntact ? decoded : decoded with { InvalidLine = decoded.LineAt(firstInvalid) };
    }

    /// <summary>Whether the bytes are UTF-8 text. Zero bytes are legal in UTF-8, but are rejected as a sign of UTF-16 or binary
    /// data.</summary>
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

    /// <summary>Returns the text, or throws if decoding had to replace invalid bytes.</summary>
    /// <param name="name">The file's name, for the message.</param>
    /// <param name="fix">The advice in the error message on how to save the file instead.</param>
    /// <param name="hasOption">Whether the command offers <c>--encoding</c>, so that the message may suggest it.</param>
    /// <exception cref="InputException">Some bytes are invalid.</exception>
    public string RequireIntact(string name, string fix = "save the file as UTF-8", bool hasOption = false)
    {
        if (InvalidLine is not { } line) return Text;
        // A byte order mark overrides --encoding, so don't suggest the option for a file that has a mark.
        string advice = HasMark ? $"correct the line, and {fix}" : hasOption ? $"{fix}, or {OptionFix}" : fix;
        throw new InputException($"{name}, line {line}: the text is not valid {Encodings.NameOf(Encoding)}; {advice}")
        {
            IsAboutEncoding = true,
        };
    }

    /// <summary>Returns the 1-based number of the line that contains the character at an index. Lines may end with LF, CRLF or
    /// CR.</summary>
    public int LineAt(int index) => 1 + Math.Max(Text.AsSpan(0, index).Count('\n'), Text.AsSpan(0, index).Count('\r'));

    /// <summary>Encodes another text in the same way, with the same byte order mark.</summary>
    public byte[] BytesOf(string text) => [.. HasMark ? Encoding.Preamble : [], .. Encoding.GetBytes(text)];
}
