using System.Text.Json;
using MessagePack;

namespace Labs.Wire;

/// <summary>Translates the values of one type from MessagePack to JSON and back. It runs none of a student's code.</summary>
internal abstract class Translator(Type type)
{
    // ImmutableArray is the only struct among the sequences, and its default counts as null.
    private readonly bool _canBeNull = !type.IsValueType
        || WireForms.Of(ReflectedType.Of(type)) is WireForm.Nullable or WireForm.ImmutableArray;

    protected Type Type => type;

    /// <summary>Translates the next value, which the type's shape has written.</summary>
    public void ToJson(ref MessagePackReader pack, JsonTarget json)
    {
        if (pack.TryReadNil())
            json.Append("null"u8);
        else
            Write(ref pack, json);
    }

    /// <summary>Translates the next value as the name of an object's member.</summary>
    public virtual void ToName(ref MessagePackReader pack, JsonTarget json) => Write(ref pack, json);

    /// <summary>Translates the value that begins at the current token, and stops at its last token.</summary>
    /// <exception cref="ContentException">The JSON is damaged, or is not such a value.</exception>
    public void FromJson(ref JsonSource json, ref PackTarget pack)
    {
        if (json.Token == JsonTokenType.Null && _canBeNull)
            pack.Writer.WriteNil();
        else
            Read(ref json, ref pack);
    }

    /// <summary>Does the work of <see cref="ToJson"/> for a value that isn't null.</summary>
    protected abstract void Write(ref MessagePackReader pack, JsonTarget json);

    /// <summary>Does the work of <see cref="FromJson"/> for a value that isn't null.</summary>
    protected abstract void Read(ref JsonSource json, ref PackTarget pack);
}
