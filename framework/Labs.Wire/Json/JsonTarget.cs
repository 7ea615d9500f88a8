using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace Labs.Wire;

/// <summary>Writes the pieces of JSON as UTF-8.</summary>
/// <remarks>Utf8JsonWriter either escapes all letters outside ASCII, or its choice depends on the runtime's version of Unicode.</remarks>
internal readonly struct JsonTarget(ArrayBufferWriter<byte> buffer)
{
    // This is enough for any number, time or Guid.
    private const int FormattedMax = 64;

    // A character that needs an escape begins with one of these bytes.
    private static readonly SearchValues<byte> Suspects =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Select(code => (byte)code), (byte)'"', (byte)'\\', 0x7F, 0xC2, 0xE2]);

    public void Append(char mark)
    {
        buffer.GetSpan(1)[0] = (byte)mark;
        buffer.Advance(1);
    }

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

    public void AppendString(ReadOnlySpan<byte> text)
    {
        Append('"');
        for (int at = text.IndexOfAny(Suspects); at >= 0; at = text.IndexOfAny(Suspects))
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
