using System.Linq.Expressions;
using MessagePack;

namespace Labs.Wire;

/// <summary>The shape of a tuple or a <c>KeyValuePair</c>. It has the bytes and the size of a record with the same members.</summary>
internal sealed class TupleShape<T> : Shape<T>
{
    private readonly RecordMember<T>[] _items;
    private readonly RecordReader<T> _read;

    /// <summary>Compiles the code that takes such a tuple apart and puts it together.</summary>
    /// <param name="names">The name of each item; empty if it has none.</param>
    /// <param name="shapes">The <see cref="Shape{T}"/> of each item.</param>
    public TupleShape(string[] names, object[] shapes)
    {
        var tuple = Expression.Parameter(typeof(T), "tuple");
        var items = ItemsOf(tuple);
        _items = [.. items.Select((item, i) => RecordMember<T>.Make(names[i], Expression.Lambda(item, tuple), shapes[i]))];

        var reader = Expression.Parameter(typeof(MessagePackReader).MakeByRefType(), "reader");
        Expression[] values = [.. items.Select((item, i) => RecordReader.Read(shapes[i], item.Type, reader))];
        _read = Expression.Lambda<RecordReader<T>>(New(typeof(T), values), reader).Compile();
    }

    internal override void Write(ref ContentWriter writer, T value)
    {
        if (value is null)
        {
            writer.Add(1).WriteNil();
            return;
        }

        writer.Add(0).WriteArrayHeader(_items.Length);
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

    internal override void Describe(T value, Description text)
    {
        if (value is null)
        {
            text.Append("null");
            return;
        }

        for (int i = 0; i < _items.Length && !text.IsFull; i++)
        {
            text.Append(i == 0 ? "(" : ", ");
            if (_items[i].Name.Length > 0)
                text.Append($"{_items[i].Name} = ");
            _items[i].Describe(ref value, text);
        }

        text.Append(")");
    }

    // The constructor's parameters are named after the members, apart from case.
    private static Expression[] ItemsOf(Expression tuple)
    {
        var parameters = tuple.Type.GetConstructors()[0].GetParameters();
        Expression[] members = [.. parameters.Select(parameter => Expression.PropertyOrField(tuple, parameter.Name!))];
        return members.Length > WireForms.TupleRest ? [.. members[..^1], .. ItemsOf(members[^1])] : members;
    }

    private static NewExpression New(Type tuple, Expression[] values)
    {
        if (values.Length > WireForms.TupleRest)
            values = [.. values[..WireForms.TupleRest], New(tuple.GenericTypeArguments[^1], values[WireForms.TupleRest..])];
        return Expression.New(tuple.GetConstructors()[0], values);
    }
}
