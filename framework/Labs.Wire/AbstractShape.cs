using System.Text;
using Labs.Framework;
using MessagePack;

namespace Labs.Wire;

/// <summary>Serializes and describes values that are declared as an abstract record, such as a <c>Command</c> that may be a <c>Put</c> or a
/// <c>Get</c>.</summary>
/// <remarks>The concrete records that derive from <typeparamref name="T"/> are called its <i>kinds</i>. The receiver must know which kind
/// to create, so a value is written as a tagged union: an array of the kind's name and the record itself. Reading accepts only the names
/// that were passed to <see cref="Add"/>, so the bytes can't ask for an arbitrary type.</remarks>
internal sealed class AbstractShape<T> : Shape<T>
{
    private readonly Dictionary<Type, Shape<T>> _byType = [];
    private readonly Dictionary<string, Shape<T>> _byName = new(StringComparer.Ordinal);

    public IEnumerable<Type> Kinds => _byType.Keys;

    /// <summary>Registers a derived record. The constructor can't do this, because the derived record may contain a
    /// <typeparamref name="T"/>, and then this shape must exist first.</summary>
    /// <param name="shape">The derived record's <see cref="RecordShape{T}"/>.</param>
    public void Add(RecordKind kind, object shape)
    {
        var type = (Type)kind.Type.Source;
        var kindShape = (Shape<T>)Activator.CreateInstance(typeof(Kind<>).MakeGenericType(typeof(T), type), kind, shape)!;
        _byType.Add(type, kindShape);
        _byName.Add(kind.Name, kindShape);
    }

    internal override void Write(ref ContentWriter writer, T value)
    {
        if (value is null)
        {
            writer.AddSize(1).WriteNil();
            return;
        }

        if (!_byType.TryGetValue(value.GetType(), out var kind))
            throw new MessageException(
                $"{TypeName.Of(value.GetType())} is not one of the kinds of {TypeName.Of(typeof(T))} that the receiver knows; declare both in one project.");
        long sizeBefore = writer.Size;
        kind.Write(ref writer, value);
        // The kind's name doesn't count toward the size that the labs limit. Count a record without content as one byte, or else a list of
        // such records could carry any amount of data for free, in its choice of kinds.
        if (writer.Size == sizeBefore)
            writer.AddSize(1);
    }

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

    private static string Quote(string name)
    {
        var text = new StringBuilder();
        new DescriptionBuilder(text).AppendText(name);
        return text.ToString();
    }

    // Handles one derived record. Write puts the name before the record, but Read expects that the outer class has consumed the name.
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
