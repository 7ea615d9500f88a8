using System.Text;
using Labs.Framework;
using MessagePack;

namespace Labs.Wire;

/// <summary>Serializes and describes values that are declared as an abstract record, such as a <c>Command</c> that may be a <c>Put</c> or a
/// <c>Get</c>.</summary>
/// <remarks>
/// <para>A <i>shape</i> is the serializer for one type. It writes and reads MessagePack, and describes values as text for traces.</para>
/// <para>The concrete records that derive from <typeparamref name="T"/> are called its <i>kinds</i>. The receiver must know which kind to
/// create, so a value is written as a tagged union: <c>["Put", [members]]</c>. Reading accepts only the names that were passed to
/// <see cref="Add"/>, so the bytes can't ask for an arbitrary type.</para>
/// <para>Saved states use this format too, and later releases must still read them. <c>FORMAT.md</c> specifies it.</para>
/// </remarks>
internal sealed class AbstractShape<T> : Shape<T>
{
    private readonly Dictionary<Type, Shape<T>> _byType = [];
    private readonly Dictionary<string, Shape<T>> _byName = new(StringComparer.Ordinal);

    public IEnumerable<Type> Kinds => _byType.Keys;

    /// <summary>Registers a kind.</summary>
    /// <remarks>The constructor can't do this, because a kind may contain a <typeparamref name="T"/>. This shape must then exist before the
    /// kind's shape can be built.</remarks>
    /// <param name="shape">The kind's <see cref="RecordShape{T}"/>.</param>
    public void Add(RecordKind kind, object shape)
    {
        var type = (Type)kind.Type.Source;
        // Kind<> is nested in a generic class, so reflection needs T as well as the kind's type.
        var kindShape = (Shape<T>)Activator.CreateInstance(typeof(Kind<>).MakeGenericType(typeof(T), type), kind, shape)!;
        _byType.Add(type, kindShape);
        _byName.Add(kind.Name, kindShape);
    }

    internal override void Write(ref ContentWriter writer, T value)
    {
        if (value is null)
        {
            // AddSize counts nominal bytes toward the size that the labs limit, regardless of the encoding. It returns the MessagePack
            // writer.
            writer.AddSize(1).WriteNil();
            return;
        }

        if (!_byType.TryGetValue(value.GetType(), out var kind))
            throw new MessageException(
                $"{TypeName.Of(value.GetType())} is not one of the kinds of {TypeName.Of(typeof(T))} that the receiver knows; declare both in one project.");
        long sizeBefore = writer.Size;
        kind.Write(ref writer, value);
        // The kind's name doesn't count toward the size. So count a record without content as one byte. Otherwise a list of such records
        // could carry any amount of data for free, in its choice of kinds.
        if (writer.Size == sizeBefore)
            writer.AddSize(1);
    }

    // A ContentException's text is a fragment, which a caller completes into a sentence about the bytes that can't be read.
    internal override T Read(ref MessagePackReader reader)
    {
        if (reader.TryReadNil())
            return default!;
        int count = reader.ReadArrayHeader();
        if (count != 2 || reader.NextMessagePackType != MessagePackType.String)
            throw new ContentException($"{TypeName.WithArticle(typeof(T))} must consist of the name of a kind and its record");
        string name = reader.ReadString()!;
        if (!_byName.TryGetValue(name, out var kind))
            throw new ContentException($"{TypeName.Of(typeof(T))} has no kind named {Quote(name)}");
        return kind.Read(ref reader) ?? throw new ContentException($"the kind {name} has no record");
    }

    internal override void Describe(T value, DescriptionBuilder text)
    {
        if (value is null)
            text.Append("null");
        else if (_byType.TryGetValue(value.GetType(), out var kind))
            kind.Describe(value, text);
        else
            text.Append(TypeName.Of(value.GetType()));
    }

    // Escapes and shortens a name that came from the bytes, and so may be arbitrary text.
    private static string Quote(string name)
    {
        var text = new StringBuilder();
        new DescriptionBuilder(text).AppendText(name);
        return text.ToString();
    }

    // Handles one kind. Write emits the array's header and the name before the record, but Read expects that AbstractShape has consumed
    // both. kind.Name is the name in the bytes. kind.ShownName is only for descriptions, as in Command.Put { Key = "x" }.
    private sealed class Kind<TKind>(RecordKind kind, RecordShape<TKind> shape) : Shape<T>
        where TKind : T
    {
        private readonly byte[] _name = Encoding.UTF8.GetBytes(kind.Name);

        internal override void Write(ref ContentWriter writer, T value)
        {
            ref var target = ref writer.AddSize(0);
            target.WriteArrayHeader(2);
            target.WriteString(_name);
            shape.Write(ref writer, (TKind)value!);
        }

        internal override T Read(ref MessagePackReader reader) => shape.Read(ref reader);

        internal override void Describe(T value, DescriptionBuilder text) => shape.DescribeAs(kind.ShownName, (TKind)value!, text);
    }
}
