using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace Labs.Wire;

/// <summary>Writes JSON as UTF-8 for <c>LabCodec</c>. The caller is responsible for the structure, such as matching brackets.</summary>
/// <remarks>The output must be readable in reports, and its bytes are part of a trial, so they must be the same on every machine.
/// <c>Utf8JsonWriter</c> can't do both: it either escapes all non-ASCII characters, or chooses by the runtime's version of Unicode. So this
/// type escapes a fixed set of characters, which FORMAT.md lists.</remarks>
internal readonly struct JsonTarget(ArrayBufferWriter<byte> buffer)
{
    // Enough bytes for any formatted number, TimeSpan or Guid.
    private const int FormattedMax = 64;

    // The first UTF-8 byte of every character that AppendCharacter escapes. 0xC2 begins the control characters U+0080 to U+009F, and 0xE2
    // begins the line and paragraph separators U+2028 and U+2029. Both also begin ordinary characters, which are written unchanged.
    private static readonly SearchValues<byte> EscapeLeadBytes =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Select(code => (byte)code), (byte)'"', (byte)'\\', 0x7F, 0xC2, 0xE2]);

    public void Append(char punctuation)
    {
        buffer.GetSpan(1)[0] = (byte)punctuation;
        buffer.Advance(1);
    }

    /// <summary>Writes text that is already JSON, without escaping it.</summary>
    public void Append(ReadOnlySpan<byte> json)
    {
        json.CopyTo(buffer.GetSpan(json.Length));
        buffer.Advance(json.Length);
    }

    /// <summary>Writes the comma that comes before each item except the first.</summary>
    public void BeginItem(int index)
    {
        if (index > 0)
            Append(',');
    }

    /// <summary>Writes a short value, such as a number, in the invariant culture and without quotes or escapes.</summary>
    public void AppendPlain<T>(T value, string? format = null)
        where T : IUtf8SpanFormattable
    {
        value.TryFormat(buffer.GetSpan(FormattedMax), out int length, format, CultureInfo.InvariantCulture);
        buffer.Advance(length);
    }

    public void AppendQuoted<T>(T value, string? format = null)
        where T : IUtf8SpanFormattable
    {
        Append('"');
        AppendPlain(value, format);
        Append('"');
    }

    public void AppendBase64(ReadOnlySpan<byte> bytes)
    {
        Append('"');
        Base64.EncodeToUtf8(bytes, buffer.GetSpan(Base64.GetMaxEncodedToUtf8Length(bytes.Length)), out _, out int length);
        buffer.Advance(length);
        Append('"');
    }

    /// <summary>Writes valid UTF-8 text as a JSON string, with quotes and escapes.</summary>
    public void AppendString(ReadOnlySpan<byte> text)
    {
        Append('"');
        for (int at = text.IndexOfAny(EscapeLeadBytes); at >= 0; at = text.IndexOfAny(EscapeLeadBytes))
        {
            Append(text[..at]);
            Rune.DecodeFromUtf8(text[at..], out var character, out int length);
            AppendCharacter(character);
            text = text[(at + length)..];
        }

        Append(text);
        Append('"');
    }

    private void AppendCharacter(Rune character)
    {
        var escape = character.Value switch
        {
            '"' => "\\\""u8,
            '\\' => "\\\\"u8,
            '\n' => "\\n"u8,
            '\r' => "\\r"u8,
            '\t' => "\\t"u8,
            _ => [],
        };
        if (!escape.IsEmpty)
        {
            Append(escape);
        }
        else if (character.Value is < 0x20 or (>= 0x7F and <= 0x9F) or 0x2028 or 0x2029)
        {
            Append("\\u"u8);
            AppendPlain(character.Value, "X4");
        }
        else
        {
            AppendPlain(character);
        }
    }
}
