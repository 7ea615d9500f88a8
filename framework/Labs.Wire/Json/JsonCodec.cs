using System.Buffers;
using System.Text;
using System.Text.Unicode;
using Labs.Framework;
using MessagePack;

namespace Labs.Wire;

/// <summary>Implements <see cref="LabCodec"/>, with which students turn their commands and snapshots into JSON and back.</summary>
/// <remarks>
/// <para>Labs provides this because serialization is not what the labs teach. The format is JSON so that reports can show a value without
/// knowing its type, and so that a value fits where a lab needs a string. FORMAT.md specifies it.</para>
/// <para>Both directions go through MessagePack, the format of messages. To encode, the type's <see cref="Shape{T}"/> (its message
/// serializer) writes MessagePack, and a <see cref="Translator"/> rewrites those bytes as JSON. Decoding runs the same two steps
/// backwards.</para>
/// <para>System.Text.Json is used only for reading. Its serializer would need converters for tuples, keys, derived records, sets and
/// strings. Its writer either escapes all non-ASCII characters, or chooses its escapes by the version of the runtime.</para>
/// <para>A value must be refused or copied exactly as a member of a message would be. Don't rename this class: <see cref="LabCodec"/> looks
/// it up by reflection.</para>
/// </remarks>
internal sealed class JsonCodec : IValueCodec
{
    private const string GeneralAdvice = "pass exactly what was encoded from this type";

    public byte[] Encode<T>(T value)
    {
        var buffer = ToJson(value);
        byte[] bytes = buffer.WrittenSpan.ToArray();
        SpareBuffer.Keep(buffer);
        return bytes;
    }

    public string EncodeToString<T>(T value)
    {
        var buffer = ToJson(value);
        string text = Encoding.UTF8.GetString(buffer.WrittenSpan);
        SpareBuffer.Keep(buffer);
        return text;
    }

    public T Decode<T>(ReadOnlyMemory<byte> bytes)
    {
        var translator = TranslatorOf<T>();
        if (bytes.IsEmpty)
            throw Refusal<T>("this", "the input is empty", "check for that before you decode, because a snapshot is empty at the first start, and so is the value of a missing key (NoKey)");
        var buffer = SpareBuffer.Take();
        try
        {
            // Translate the JSON into MessagePack in the buffer. Next moves to the first token, and End refuses any text after the value.
            var json = new JsonSource(bytes.Span);
            var target = new PackTarget(buffer);
            json.Next();
            translator.FromJson(ref json, ref target);
            json.End();
            target.Content.Flush();
            // Deserialize the MessagePack. A "part" is any type that a message can contain, whereas a whole message must be a record.
            var pack = new MessagePackReader(buffer.WrittenMemory);
            return Shape.OfPart<T>().Read(ref pack);
        }
        // Both steps report bad input this way. The exception gives only the reason, so add the input and the type for the student.
        catch (ContentException problem)
        {
            throw Refusal<T>(Describe(bytes), problem.Message, problem.Advice);
        }
        finally
        {
            SpareBuffer.Keep(buffer);
        }
    }

    public T Decode<T>(string? text)
    {
        if (text is null)
            throw Refusal<T>("this", "the input is null", "check for null before you decode");
        byte[] bytes = new byte[Encoding.UTF8.GetByteCount(text)];
        var status = Utf8.FromUtf16(text, bytes, out _, out _, replaceInvalidSequences: false);
        return status == OperationStatus.Done ? Decode<T>(bytes) : throw Refusal<T>(Describe(text), "the input is not valid Unicode");
    }

    /// <summary>Describes a value as reports do, shortened if it is long, so that an error message can quote it.</summary>
    public static string Describe<T>(T value)
    {
        var text = new StringBuilder();
        Shape.OfPart<T>().Describe(value, text);
        return text.ToString();
    }

    // Returns the JSON in a buffer borrowed from SpareBuffer, a per-thread pool. The caller copies the JSON out, and then returns the
    // buffer to the pool with SpareBuffer.Keep.
    private static ArrayBufferWriter<byte> ToJson<T>(T value)
    {
        var translator = TranslatorOf<T>();
        var pack = new MessagePackReader(MessageCodec.EncodePart(value));
        var buffer = SpareBuffer.Take();
        translator.ToJson(ref pack, new JsonTarget(buffer));
        return buffer;
    }

    private static MessageException Refusal<T>(string input, string reason, string? advice = null) =>
        new($"LabCodec can't decode {input} as {TypeName.WithArticle(typeof(T))}: {reason}; {advice ?? GeneralAdvice}.");

    // Throws a MessageException if the type is not allowed in a message.
    private static Translator TranslatorOf<T>() => Cache<T>.Translator ??= TranslatorBuilder.Build(typeof(T));

    // A static member of a generic class exists once for each T, so this caches translators without a dictionary.
    private static class Cache<T>
    {
        internal static Translator? Translator { get; set; }
    }
}
