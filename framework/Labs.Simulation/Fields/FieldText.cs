using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using Labs.Wire;

namespace Labs.Simulation;

/// <summary>Formats the simple values in a student's fields, such as numbers, strings and bytes, as short texts for a failure
/// report.</summary>
/// <remarks>
/// <para>Changes are detected by comparing these texts, so different values must look different even when shortened. Reports also find a
/// key or value in the recorded fields by formatting it here, and searching for the result.</para>
/// <para>Formatting must never call the submission's code, which could change the run.</para>
/// </remarks>
internal static partial class FieldText
{
    /// <summary>The value shown for each item of a set. A set is recorded like a dictionary, with its items as the keys.</summary>
    public const string SetItemValue = "present";

    /// <summary>The text of an object whose content is not read, such as a timer or a delegate.</summary>
    public const string OpaqueObject = "(an object)";

    // How many characters a shortened text keeps at its start and at its end. The remaining room is for the note that replaces the middle.
    private const int Head = FieldLimits.Characters / 2;
    private const int Tail = FieldLimits.Characters / 4;

    private static readonly HashSet<Type> Scalars =
    [
        typeof(string), typeof(decimal), typeof(Guid), typeof(TimeSpan), typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly),
        typeof(TimeOnly), typeof(Int128), typeof(UInt128), typeof(BigInteger), typeof(Half),
    ];

    /// <summary>Whether a type is immutable, and can be compared and formatted without any code of the submission.</summary>
    public static bool IsScalar(Type type) => type.IsPrimitive || type.IsEnum || Scalars.Contains(type);

    public static bool IsBuffer(Type type) =>
        type == typeof(byte[]) || type == typeof(ReadOnlyMemory<byte>) || type == typeof(Memory<byte>);

    public static string OfScalar(object value) => value is string text ? Quote(text) : SafeText.Escape(Shorten(Notation.OfScalar(value)));

    /// <summary>Names a collection's item by its key or index, as in <c>["a"]</c> or <c>[3]</c>. The key must be a scalar.</summary>
    public static string OfKey(object key) => $"[{OfScalar(key)}]";

    /// <summary>Formats bytes as the text that they encode, or else as hexadecimal digits.</summary>
    public static string OfBytes(ReadOnlySpan<byte> bytes)
    {
        if (Notation.IsText(bytes))
            return Quote(Encoding.UTF8.GetString(bytes));
        // The limits are in characters, and each byte takes two digits.
        if (2 * bytes.Length <= FieldLimits.Characters)
            return Notation.FormatHex(bytes);
        // FormatHex writes "0x" before the digits, and HexDigits doesn't.
        return $"{Notation.FormatHex(bytes[..(Head / 2)])}{GapNote(2L * bytes.Length, bytes)}{Notation.HexDigits(bytes[^(Tail / 2)..])}";
    }

    /// <summary>Formats bytes that are passed to a method, such as a command or a Raft snapshot.</summary>
    /// <remarks>Long words, such as encoded data, are cut so that the other values still fit. The result only labels the call, and isn't
    /// used to detect changes, so it needs no hash.</remarks>
    public static string OfCommand(ReadOnlySpan<byte> bytes)
    {
        if (!Notation.IsText(bytes))
            return OfBytes(bytes);
        string text = LongWord().Replace(Encoding.UTF8.GetString(bytes), word => $"{word.Value[..4]}...");
        return Quote(Ellipsis.AtEnd(text, FieldLimits.Characters));
    }

    /// <summary>Returns the content of a value whose type passes <see cref="IsBuffer"/>.</summary>
    public static ReadOnlySpan<byte> BytesOf(object buffer)
    {
        ReadOnlyMemory<byte> memory = buffer switch
        {
            byte[] array => array,
            Memory<byte> writable => writable,
            _ => (ReadOnlyMemory<byte>)buffer,
        };
        // Getting the span would call the memory's manager, which could be a class of the submission. Such memory is shown as empty.
        return MemoryMarshal.TryGetMemoryManager<byte, MemoryManager<byte>>(memory, out _) ? [] : memory.Span;
    }

    /// <summary>Returns an object's recorded type name if it has the form <c>Base.Subtype</c>, such as <c>Command.Put</c>; otherwise
    /// empty.</summary>
    /// <remarks>A plain type name can be omitted when the members are shown. But two subtypes may have the same members, and then only
    /// their names tell them apart.</remarks>
    public static string SubtypeNameIn(string summary) => summary.Contains('.', StringComparison.Ordinal) ? summary : "";

    /// <summary>Shortens a text, and formats it as a string literal, except that JSON gets no quotation marks.</summary>
    /// <remarks><see cref="Notation"/> makes a value look the same as in a traced message. <see cref="SafeText"/> then escapes any
    /// remaining invisible characters, so that a student's text can't control a terminal.</remarks>
    public static string Quote(string text) => SafeText.Escape(Notation.Of(Shorten(text)));

    /// <summary>Removes the quotation marks that <see cref="Quote"/> added, or returns empty if the value is not a text.</summary>
    /// <remarks>The result equals the original only if no character was escaped or cut.</remarks>
    public static string PlainContentOf(string recorded) => recorded switch
    {
        ['"', .. var content, '"'] => content,
        // JSON is recorded without quotation marks.
        ['{' or '[', ..] => recorded,
        _ => "",
    };

    public static string DescribeItemCount(int count) => count switch
    {
        0 => "empty",
        1 => "1 item",
        _ => string.Create(CultureInfo.InvariantCulture, $"{count:N0} items"),
    };

    /// <summary>Leaves out the middle of a long text. A hash takes its place, so that different texts still look different.</summary>
    public static string Shorten(string text)
    {
        if (text.Length <= FieldLimits.Characters)
            return text;
        return $"{text[..Head]}{GapNote(text.Length, MemoryMarshal.AsBytes(text.AsSpan()))}{text[^Tail..]}";
    }

    private static string GapNote(long length, ReadOnlySpan<byte> whole) =>
        $"...({length - Head - Tail} more, hash {(uint)MessageCodec.Hash(whole):x8})...";

    // Matches a long run of word characters, Base64 symbols and backslashes. The lookahead spares decimal numbers of up to 40 digits.
    [GeneratedRegex(@"(?![0-9]{1,40}\b)[\w+/=\\]{33,}", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex LongWord();
}
