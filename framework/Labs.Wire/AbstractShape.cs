using System.Text;
using Labs.Framework;
using MessagePack;

namespace Labs.Wire;

/// <summary>The shape of an abstract record: the name of a kind, and then a record of that kind.</summary>
internal sealed class AbstractShape<T> : Shape<T>
{
    private readonly Dictionary<Type, Shape<T>> _byType = [];
    private readonly Dictionary<string, Shape<T>> _byName = new(StringComparer.Ordinal);

    public IEnumerable<Type> Kinds => _byType.Keys;

    /// <summary>Adds a kind. The constructor can't do this, because a kind may contain the abstract record.</summary>
    /// <param name="shape">Its <see cref="RecordShape{T}"/>.</param>
    public void Add(RecordKind kind, object shape)
    {
        var type = (Type)kind.Type.Source;
        var made = (Shape<T>)Activator.CreateInstance(typeof(Kind<>).MakeGenericType(typeof(T), type), kind, shape)!;
        _byType.Add(type, made);
        _byName.Add(kind.Name, made);
    }

    internal override void Write(ref ContentWriter writer, T value)
    {
        if (value is null)
        {
            writer.Add(1).WriteNil();
            return;
        }

        if (!_byType.TryGetValue(value.GetType(), out var kind))
            throw new MessageException(
                $"{TypeName.Of(value.GetType())} is not one of the kinds of {TypeName.Of(typeof(T))} that the receiver knows; declare both in one project.");
        long sizeBefore = writer.Size;
        kind.Write(ref writer, value);
        // Otherwise a list of kinds without members could carry any amount of data past the limits.
        if (writer.Size == sizeBefore)
            writer.Add(1);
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

    internal override void Describe(T value, Description text)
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
        new Description(text).AppendText(name);
        return text.ToString();
    }

    private sealed class Kind<TKind>(RecordKind kind, RecordShape<TKind> shape) : Shape<T>
        where TKind : T
    {
        private readonly byte[] _name = Encoding.UTF8.GetBytes(kind.Name);

        internal override void Write(ref ContentWriter writer, T value)
        {
            ref var target = ref writer.Add(0);
            target.WriteArrayHeader(2);
            target.WriteString(_name);
            shape.Write(ref writer, (TKind)value!);
        }

        internal override T Read(ref MessagePackReader reader) => shape.Read(ref reader);

        internal override void Describe(T value, Description text) => shape.DescribeAs(kind.ShownName, (TKind)value!, text);
    }
}
