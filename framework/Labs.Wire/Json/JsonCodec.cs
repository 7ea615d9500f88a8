using System.Buffers;
using System.Text;
using System.Text.Unicode;
using Labs.Framework;
using MessagePack;

namespace Labs.Wire;

/// <summary>Converts a student's commands and snapshots to JSON and back, for <see cref="LabCodec"/>. FORMAT.md describes the
/// JSON.</summary>
/// <remarks>
/// <para>Labs does this for students, because encoding is not what a lab teaches. The values are JSON so that reports can show them without
/// knowing their type, and so that they fit where a lab needs a string. A value is first encoded like a message, and only its MessagePack
/// is translated. System.Text.Json would need a converter for tuples, keys, derived records, sets and strings, and its escapes either hide
/// all letters outside ASCII, or depend on the runtime. So only its reader is used.</para>
/// <para>A change must keep two rules. A value is refused, and copied, exactly like a member of a message. And this class keeps its name,
/// by which <see cref="LabCodec"/> finds it at run time.</para>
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
            var json = new JsonSource(bytes.Span);
            var target = new PackTarget(buffer);
            json.Next();
            translator.FromJson(ref json, ref target);
            json.End();
            target.Content.Flush();
            var pack = new MessagePackReader(buffer.WrittenMemory);
            return Shape.OfPart<T>().Read(ref pack);
        }
        catch (ContentException problem)
        {
            throw Refusal<T>(Shown(bytes), problem.Message, problem.Advice);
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
        return status == OperationStatus.Done ? Decode<T>(bytes) : throw Refusal<T>(Shown(text), "the input is not valid Unicode");
    }

    /// <summary>Describes a value as reports do, cut to a short length.</summary>
    public static string Shown<T>(T value)
    {
        var text = new StringBuilder();
        Shape.OfPart<T>().Describe(value, text);
        return text.ToString();
    }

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

    private static Translator TranslatorOf<T>() => Found<T>.Translator ??= TranslatorBuilder.Build(typeof(T));

    private static class Found<T>
    {
        internal static Translator? Translator { get; set; }
    }
}
