using System.Linq.Expressions;
using MessagePack;

namespace Labs.Wire;

/// <summary>Serializes a tuple or a <c>KeyValuePair</c> in a message as a MessagePack array of its items, and describes it for
/// reports.</summary>
/// <remarks>
/// <para>The bytes, and the size that counts toward a lab's limits, are the same as for a record with the same members. That size is the
/// sum of what is passed to <see cref="ContentWriter.AddSize"/>: the array's header is free, and null costs one byte.</para>
/// <para>.NET keeps only seven items directly in a tuple, and nests the others in an eighth member, <c>Rest</c>. This class flattens the
/// nesting, so a tuple of nine items is one array of nine.</para>
/// </remarks>
internal sealed class TupleShape<T> : Shape<T>
{
    private readonly RecordMember<T>[] _items;
    private readonly RecordReader<T> _read;

    /// <summary>Compiles the code that gets a tuple's items, and the code that reads the items and constructs a tuple.</summary>
    /// <param name="names">The name of each item, used only in descriptions; empty for an item without a name.</param>
    /// <param name="shapes">The <see cref="Shape{T}"/> (the serializer) of each item.</param>
    public TupleShape(string[] names, object[] shapes)
    {
        var tuple = Expression.Parameter(typeof(T), "tuple");
        var items = ItemsOf(tuple);
        // A RecordMember gets one item from a tuple, and passes it to that item's serializer to be written or described.
        _items = [.. items.Select((item, i) => RecordMember<T>.Make(names[i], Expression.Lambda(item, tuple), shapes[i]))];

        // Compiles "new T(shapes[0].Read(ref reader), shapes[1].Read(ref reader), ...)".
        var reader = Expression.Parameter(typeof(MessagePackReader).MakeByRefType(), "reader");
        Expression[] values = [.. items.Select((item, i) => RecordReader.Read(shapes[i], item.Type, reader))];
        _read = Expression.Lambda<RecordReader<T>>(Construct(typeof(T), values), reader).Compile();
    }

    internal override void Write(ref ContentWriter writer, T value)
    {
        if (value is null)
        {
            writer.AddSize(1).WriteNil();
            return;
        }

        writer.AddSize(0).WriteArrayHeader(_items.Length);
        foreach (var item in _items)
            item.Write(ref writer, ref value);
    }

    internal override T Read(ref MessagePackReader reader)
    {
        if (!typeof(T).IsValueType && reader.TryReadNil())
            return default!;
        int count = reader.ReadArrayHeader();
        if (count != _items.Length)
            throw new ContentException($"{TypeName.WithArticle(typeof(T))} has {_items.Length} items, but there are {count}");
        return _read(ref reader);
    }

    internal override void Describe(T value, DescriptionBuilder text)
    {
        if (value is null)
        {
            text.Append("null");
            return;
        }

        // IsFull means that the description has exceeded its length limit, so further items would be cut off anyway.
        for (int i = 0; i < _items.Length && !text.IsFull; i++)
        {
            text.Append(i == 0 ? "(" : ", ");
            if (_items[i].Name.Length > 0)
                text.Append($"{_items[i].Name} = ");
            _items[i].Describe(ref value, text);
        }

        text.Append(")");
    }

    // Returns an expression for each item, with Rest flattened. Every supported type names its constructor's parameters after its members,
    // apart from case (item1 and Item1, key and Key), so the parameters give the members in order.
    private static Expression[] ItemsOf(Expression tuple)
    {
        var parameters = tuple.Type.GetConstructors()[0].GetParameters();
        Expression[] members = [.. parameters.Select(parameter => Expression.PropertyOrField(tuple, parameter.Name!))];
        return members.Length > WireForms.TupleRest ? [.. members[..^1], .. ItemsOf(members[^1])] : members;
    }

    // The inverse of ItemsOf: the values after the seventh go into a nested tuple, whose type is the last type argument.
    private static NewExpression Construct(Type tuple, Expression[] values)
    {
        if (values.Length > WireForms.TupleRest)
            values = [.. values[..WireForms.TupleRest], Construct(tuple.GenericTypeArguments[^1], values[WireForms.TupleRest..])];
        return Expression.New(tuple.GetConstructors()[0], values);
    }
}
