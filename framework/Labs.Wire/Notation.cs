using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Unicode;

namespace Labs.Wire;

/// <summary>Writes strings, bytes and times for a reader. So a value looks the same in a message, in a call and in a field.</summary>
/// <remarks>These places differ only in how much they show of a long value.</remarks>
/// <param name="TextMax">The characters to show of a long string.</param>
/// <param name="BytesMax">The bytes to show of a long text in bytes.</param>
/// <param name="StructureMax">The characters to show of long JSON.</param>
internal sealed record Notation(int TextMax, int BytesMax, int StructureMax)
{
    // A cut must save more than the words that give the whole length.
    private const int SavingMin = 20;
    private const int BinaryMax = 32;

    private static readonly SearchValues<byte> Controls =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Select(code => (byte)code).Except("\n\r\t"u8.ToArray()), 0x7F]);

    /// <summary>Writes a whole string in quotes. JSON needs none, and can be searched if nothing is escaped.</summary>
    public static string Of(string text) => IsJson(text) ? text : Quote(text);

    public static string Of(char letter) => $"'{Escape(letter.ToString())}'";

    /// <summary>Writes a duration without losing precision, such as <c>5 s</c>, <c>1.5 s</c> or <c>150 ms</c>.</summary>
    public static string Of(TimeSpan time)
    {
        decimal milliseconds = time.Ticks / (decimal)TimeSpan.TicksPerMillisecond;
        return Math.Abs(milliseconds) is > 0 and < 1000
            ? string.Create(CultureInfo.InvariantCulture, $"{milliseconds:0.####} ms")
            : string.Create(CultureInfo.InvariantCulture, $"{milliseconds / 1000:0.#######} s");
    }

    /// <summary>Writes a value of the base library that has no parts.</summary>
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

    /// <summary>Whether bytes are shown as the string that they encode. Others are <see cref="Binary"/>.</summary>
    public static bool IsText(ReadOnlySpan<byte> bytes) => !bytes.IsEmpty && !bytes.ContainsAny(Controls) && Utf8.IsValid(bytes);

    /// <summary>Writes all of some bytes that are not a text.</summary>
    public static string Binary(ReadOnlySpan<byte> bytes) => bytes.IsEmpty ? "0 bytes" : $"0x{Digits(bytes)}";

    public static string Digits(ReadOnlySpan<byte> bytes) => Convert.ToHexString(bytes);

    /// <summary>Writes a string, or its beginning and its length.</summary>
    public string Short(string text) => Short(text, TextMax, $"{text.Length} characters");

    /// <summary>Writes bytes, or their beginning and their number.</summary>
    public string Short(ReadOnlySpan<byte> bytes)
    {
        string size = $"{bytes.Length} bytes";
        if (IsText(bytes))
            return Short(Encoding.UTF8.GetString(bytes), BytesMax, size);
        return bytes.Length <= BinaryMax + SavingMin ? Binary(bytes) : $"{Binary(bytes[..BinaryMax])}... {size}";
    }

    private static bool IsJson(string text) =>
        (text is ['{', '"', .., '}'] or "{}" or ['[', '{' or '[' or '"', .., ']'] || IsArrayFromScalar(text))
        && !text.AsSpan().ContainsAnyInRange('\0', '\x1F');

    // Clients append texts such as "[1]" and "[2,3][4,5]", which keep their quotes.
    private static bool IsArrayFromScalar(string text)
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

    private string Short(string text, int length, string size)
    {
        if (IsJson(text))
            return text.Length <= StructureMax + SavingMin ? text : $"{Ellipsis.AtEnd(text[..(StructureMax + SavingMin)], StructureMax)} of {size}";
        if (text.Length <= length + SavingMin)
            return Quote(text);
        int end = char.IsSurrogatePair(text, length - 1) ? length - 1 : length;
        return $"{Quote(text[..end])}... {size}";
    }
}
