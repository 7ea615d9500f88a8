using System.Runtime.CompilerServices;

[assembly: InternalsVisibleTo("Labs.Wire")]

namespace Labs.Framework;

/// <summary>Methods that turn commands, answers and snapshots into bytes or strings, and back.</summary>
/// <remarks>
/// <para>
/// For example: <c>byte[] bytes = LabCodec.Encode(new Put("a", "1"));</c>, and then <c>LabCodec.Decode&lt;Command&gt;(bytes)</c>.
/// </para>
/// <para>
/// A value can be anything that a message can contain (see <see cref="IRequest{TReply}"/>), such as a record, a tuple, a dictionary or a
/// string. It needs no attributes. For any other type, the compiler warns (LABS007). A record that derives from an abstract record can be
/// decoded as itself, or as that abstract record.
/// </para>
/// <para>
/// The result is JSON, so you can read it in a report. Bytes inside a value become base64, which you can't read. So nest a record itself,
/// not its bytes.
/// </para>
/// </remarks>
public static class LabCodec
{
    // Labs.Wire references this assembly, so it can only be found by name. This way, no host has to register it.
    private static readonly Type? CodecType = Type.GetType("Labs.Wire.JsonCodec, Labs.Wire");
    private static readonly IValueCodec? Found = CodecType is null ? null : (IValueCodec?)Activator.CreateInstance(CodecType);

    private static IValueCodec Codec => Found ?? throw new InvalidOperationException(
        "LabCodec needs the library Labs.Wire, which this program lacks; put your test into my-tests, or reference Labs.Wire.");

    /// <summary>Turns a value into bytes. The same value gives the same bytes on every server.</summary>
    /// <exception cref="MessageException">A message couldn't contain the value. The text names the member and the fix.</exception>
    public static byte[] Encode<T>(T value) => Codec.Encode(value);

    /// <summary>Turns a value into a string. The same value gives the same string on every server.</summary>
    /// <exception cref="MessageException">A message couldn't contain the value. The text names the member and the fix.</exception>
    public static string EncodeToString<T>(T value) => Codec.EncodeToString(value);

    /// <summary>Makes a copy of a value from the bytes that <see cref="Encode"/> has returned.</summary>
    /// <typeparam name="T">The value's type, or an abstract record that it derives from.</typeparam>
    /// <exception cref="MessageException">The bytes are empty, damaged, or of another type.</exception>
    public static T Decode<T>(ReadOnlyMemory<byte> bytes) => Codec.Decode<T>(bytes);

    /// <summary>Makes a copy of a value from the string that <see cref="EncodeToString"/> has returned.</summary>
    /// <typeparam name="T">The value's type, or an abstract record that it derives from.</typeparam>
    /// <exception cref="MessageException">The string is null, empty, damaged, or of another type.</exception>
    public static T Decode<T>(string text) => Codec.Decode<T>(text);
}

/// <summary>The work of <see cref="LabCodec"/>, which Labs.Wire does.</summary>
internal interface IValueCodec
{
    byte[] Encode<T>(T value);

    string EncodeToString<T>(T value);

    T Decode<T>(ReadOnlyMemory<byte> bytes);

    T Decode<T>(string? text);
}
