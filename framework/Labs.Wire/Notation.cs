using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace Labs.Wire;

/// <summary>Formats strings, bytes and times for traces and reports, so that a value looks the same whether it appears in a message, in a
/// call or in a node's field.</summary>
/// <remarks>
/// <para>Strings are quoted and escaped, unless they look like JSON. Bytes are shown as a string if they are readable UTF-8, and otherwise
/// in hexadecimal. The static methods show a whole value. The <c>Abbreviate</c> methods apply an instance's limits, and give results such
/// as <c>"abc"... 300 characters</c>, <c>0x0A1B... 300 bytes</c> or <c>{"Key":1,...} of 300 bytes</c>.</para>
/// <para><c>ShortText</c> in <c>Labs.Testing</c> parses these suffixes, so change them only together with that class.</para>
/// </remarks>
/// <param name="TextMax">How many characters of a long string to show.</param>
/// <param name="BytesMax">How many characters to show of long bytes that are readable text.</param>
/// <param name="StructureMax">How many characters of long JSON to show, whether it is a string or bytes.</param>
internal sealed record Notation(int TextMax, int BytesMax, int StructureMax)
{
    // A value is abbreviated only if it exceeds its limit by more than this, because the suffix with its full length takes room, too.
    private const int SavingMin = 20;

    // How many bytes to show of a long value that is not readable text.
    private const int BinaryMax = 32;

    // The ASCII control characters except for line breaks and tabs. Bytes that contain any of them are treated as binary.
    private static readonly SearchValues<byte> Controls =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Select(code => (byte)code).Except("\n\r\t"u8.ToArray()), 0x7F]);

    /// <summary>Formats a whole string in quotes. JSON is left as it is, because escaping would make it hard to search for.</summary>
    public static string Of(string text) => LooksLikeJson(text) ? text : Quote(text);

    public static string Of(char letter) => $"'{Escape(letter.ToString())}'";

    /// <summary>Formats a duration without losing precision, such as <c>5 s</c>, <c>1.5 s</c> or <c>150 ms</c>.</summary>
    public static string Of(TimeSpan time)
    {
        decimal milliseconds = time.Ticks / (decimal)TimeSpan.TicksPerMillisecond;
        return Math.Abs(milliseconds) is > 0 and < 1000
            ? string.Create(CultureInfo.InvariantCulture, $"{milliseconds:0.####} ms")
            : string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1000:0.#######} s");
    }

    /// <summary>Formats a simple value of a base library type, such as a number, a string or a date.</summary>
    public static string OfScalar(object value) => value switch
    {
        string text => Of(text),
        char letter => Of(letter),
        true => "true",
        false => "false",
        TimeSpan time => Of(time),
        DateTime or DateTimeOffset => ((IFormattable)value).ToString("yyyy-MM-dd HH:mm:ss.FFFFFFF", CultureInfo.InvariantCulture),
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };

    /// <summary>Whether bytes should be shown as the UTF-8 string that they encode, rather than by <see cref="FormatHex"/>.</summary>
    public static bool IsText(ReadOnlySpan<byte> bytes) => !bytes.IsEmpty && !bytes.ContainsAny(Controls) && Utf8.IsValid(bytes);

    /// <summary>Formats bytes in hexadecimal, without abbreviating them.</summary>
    public static string FormatHex(ReadOnlySpan<byte> bytes) => bytes.IsEmpty ? "0 bytes" : $"0x{HexDigits(bytes)}";

    public static string HexDigits(ReadOnlySpan<byte> bytes) => Convert.ToHexString(bytes);

    /// <summary>Formats a string, or only its beginning and its length if it is long.</summary>
    public string Abbreviate(string text) => Abbreviate(text, TextMax, $"{text.Length} characters");

    /// <summary>Formats bytes, or only their beginning and their count if there are many.</summary>
    public string Abbreviate(ReadOnlySpan<byte> bytes)
    {
        string sizeSuffix = $"{bytes.Length} bytes";
        if (IsText(bytes))
            return Abbreviate(Encoding.UTF8.GetString(bytes), BytesMax, sizeSuffix);
        return bytes.Length <= BinaryMax + SavingMin ? FormatHex(bytes) : $"{FormatHex(bytes[..BinaryMax])}... {sizeSuffix}";
    }

    // A heuristic that doesn't parse: the text must begin and end like a JSON object or array. JSON is shown without escapes, so it must
    // not contain characters such as line breaks.
    private static bool LooksLikeJson(string text) =>
        (text is ['{', '"', .., '}'] or "{}" or ['[', '{' or '[' or '"', .., ']'] || IsArrayStartingWithScalar(text))
        && !text.AsSpan().ContainsAnyInRange('\0', '\x1F');

    // Recognizes a JSON array that starts with a number, a boolean or null, such as the tuple [7,"put"]. Test clients store plain strings
    // that look similar, but must keep their quotes. Two rules exclude those:
    // - The array needs a comma, which excludes [1].
    // - "][" excludes concatenations such as [2,3][4,5], unless the text has a quote, because "][" could then be inside a JSON string.
    private static bool IsArrayStartingWithScalar(string text)
    {
        if (text is not ['[', .., ']'] || text.IndexOf(',') is not (> 1 and int comma))
            return false;
        var first = text.AsSpan(1..comma);
        bool isScalar = first is "true" or "false" or "null" || double.TryParse(first, CultureInfo.InvariantCulture, out _);
        return isScalar && (text.Contains('"') || !text.Contains("][", StringComparison.Ordinal));
    }

    private static string Quote(string text) => $"\"{Escape(text)}\"";

    private static string Escape(string text)
    {
        var escaped = new StringBuilder(text.Length);
        for (int i = 0; i < text.Length; i++)
        {
            if (EscapeAt(text, i) is { } sequence)
                escaped.Append(sequence);
            else
                escaped.Append(text[i]);
        }

        return escaped.ToString();
    }

    // Returns null if the character needs no escape.
    private static string? EscapeAt(string text, int at) => text[at] switch
    {
        '"' => "\\\"",
        '\\' => @"\\",
        '\n' => @"\n",
        '\r' => @"\r",
        '\t' => @"\t",
        var other when char.IsControl(other) || IsLoneSurrogate(text, at) => $@"\u{{{(int)other:x}}}",
        _ => null,
    };

    private static bool IsLoneSurrogate(string text, int at) =>
        char.IsSurrogate(text[at]) && !char.IsSurrogatePair(text, at) && (at == 0 || !char.IsSurrogatePair(text, at - 1));

    // "lengthMax" applies only to text that isn't JSON. "sizeSuffix" gives the size of the whole value, as in "300 bytes".
    private string Abbreviate(string text, int lengthMax, string sizeSuffix)
    {
        // Ellipsis.AtEnd cuts at a safe place, and closes the open brackets. It needs only a prefix that exceeds the limit.
        if (LooksLikeJson(text))
            return text.Length <= StructureMax + SavingMin ? text : $"{Ellipsis.AtEnd(text[..(StructureMax + SavingMin)], StructureMax)} of {sizeSuffix}";
        if (text.Length <= lengthMax + SavingMin)
            return Quote(text);
        int end = char.IsSurrogatePair(text, lengthMax - 1) ? lengthMax - 1 : lengthMax;
        return $"{Quote(text[..end])}... {sizeSuffix}";
    }
}
