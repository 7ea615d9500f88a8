using System.Text.Json;
using MessagePack;

namespace Labs.Wire;

/// <summary>Translates the values of one type from MessagePack, the format of messages, to the JSON of <c>LabCodec</c> and back.</summary>
/// <remarks>
/// <para>MessagePack carries no names of members, so a translator supplies them from the type. Translators are nested like their types:
/// that of a <c>List&lt;Put&gt;</c> calls that of <c>Put</c> for each item. They work on bytes and never create a student's objects, so
/// they run none of a student's code.</para>
/// <para>The MessagePack to be translated comes straight from the type's serializer, <see cref="Shape{T}"/>, and is not validated. The JSON
/// comes from a student, and can be anything.</para>
/// </remarks>
internal abstract class Translator(Type type)
{
    // Null is accepted for classes, for Nullable<T>, and for ImmutableArray<T>, whose default value has no array and is encoded as null.
    private readonly bool _canBeNull = !type.IsValueType
        || WireForms.Of(ReflectedType.Of(type)) is WireForm.Nullable or WireForm.ImmutableArray;

    protected Type Type => type;

    /// <summary>Reads the next MessagePack value, and writes it as JSON.</summary>
    public void ToJson(ref MessagePackReader pack, JsonTarget json)
    {
        if (pack.TryReadNil())
            json.Append("null"u8);
        else
            Write(ref pack, json);
    }

    /// <summary>Reads a dictionary's key from MessagePack, and writes it as a JSON property name.</summary>
    /// <remarks>A property name must be a string. Override this for a key type whose usual JSON may be something else, such as a
    /// number.</remarks>
    public virtual void ToName(ref MessagePackReader pack, JsonTarget json) => Write(ref pack, json);

    /// <summary>Writes the JSON value that begins at the current token as MessagePack. Afterwards, the value's last token is
    /// current.</summary>
    /// <exception cref="ContentException">The JSON is damaged, or is not a value of this type.</exception>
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
