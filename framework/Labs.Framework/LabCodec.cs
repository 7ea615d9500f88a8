using System.Runtime.CompilerServices;

[assembly: InternalsVisibleTo("Labs.Wire")]

namespace Labs.Framework;

/// <summary>Serializes values, such as commands, their results and snapshots, to bytes or strings, and deserializes them again.</summary>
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
/// The result is JSON, so you can read it in a report. Bytes inside a value become base64, which you can't read. So to put one record
/// inside another, nest the record itself, not its encoded bytes.
/// </para>
/// </remarks>
public static class LabCodec
{
    // The implementation is in Labs.Wire. That library references this assembly, so a reference to it would be circular. Loading the class
    // by name avoids the cycle, and no program has to register a codec at startup. Both fields are null if the program lacks Labs.Wire.
    private static readonly Type? CodecType = Type.GetType("Labs.Wire.JsonCodec, Labs.Wire");
    private static readonly IValueCodec? LoadedCodec = CodecType is null ? null : (IValueCodec?)Activator.CreateInstance(CodecType);

    private static IValueCodec Codec => LoadedCodec ?? throw new InvalidOperationException(
        "LabCodec needs the library Labs.Wire, which this program lacks; put your test into my-tests, or reference Labs.Wire.");

    /// <summary>Turns a value into bytes. The same value gives the same bytes on every server.</summary>
    /// <exception cref="MessageException">The value is not allowed in a message. The exception names the member and the fix.</exception>
    public static byte[] Encode<T>(T value) => Codec.Encode(value);

    /// <summary>Turns a value into a string. The same value gives the same string on every server.</summary>
    /// <exception cref="MessageException">The value is not allowed in a message. The exception names the member and the fix.</exception>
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

/// <summary>The serializer behind <see cref="LabCodec"/>. The library Labs.Wire implements it.</summary>
internal interface IValueCodec
{
    byte[] Encode<T>(T value);

    string EncodeToString<T>(T value);

    T Decode<T>(ReadOnlyMemory<byte> bytes);

    T Decode<T>(string? text);
}
