using Labs.Framework;
using MessagePack;

namespace Labs.Wire;

/// <summary>The shape of a record: its members, one after the other.</summary>
internal sealed class RecordShape<T> : Shape<T>
{
    private readonly bool _isSealed = typeof(T).IsSealed;
    private readonly string _name = TypeName.Of(typeof(T));
    private RecordMember<T>[] _members = [];
    private Func<RecordReader<T>> _makeReader = null!;
    private RecordReader<T>? _read;

    /// <summary>Completes the shape. The constructor can't do this, because a record may contain itself.</summary>
    /// <param name="makeReader">Compiles the code that reads such a record; called when the first one arrives.</param>
    public void SetMembers(RecordMember<T>[] members, Func<RecordReader<T>> makeReader) =>
        (_members, _makeReader) = (members, makeReader);

    internal override void Write(ref ContentWriter writer, T value)
    {
        if (value is null)
        {
            writer.Add(1).WriteNil();
            return;
        }

        CheckType(value);
        if (writer.Depth++ == ContentWriter.DepthMax)
            throw new ContentException(
                $"nests more than {ContentWriter.DepthMax} records inside each other, so it can't be serialized; check whether it contains itself.");
        var members = _members;
        writer.Add(0).WriteArrayHeader(members.Length);
        int i = 0;
        try
        {
            for (; i < members.Length; i++)
                members[i].Write(ref writer, ref value);
        }
        catch (ContentException problem)
        {
            throw new MessageException($"{_name}.{members[i].Name} {problem.Message}");
        }

        writer.Depth--;
    }

    internal override T Read(ref MessagePackReader reader)
    {
        if (!typeof(T).IsValueType && reader.TryReadNil())
            return default!;
        int count = reader.ReadArrayHeader();
        if (count != _members.Length)
            throw new ContentException($"{TypeName.WithArticle(typeof(T))} has {_members.Length} members, but there are {count}");
        if (reader.Depth++ == ContentWriter.DepthMax)
            throw new ContentException($"they nest more than {ContentWriter.DepthMax} records inside each other");
        var record = (_read ??= _makeReader())(ref reader);
        reader.Depth--;
        return record;
    }

    // A tuple among the type arguments would look like the record's members.
    internal override void Describe(T value, Description text) =>
        DescribeAs(_name.Contains('(', StringComparison.Ordinal) ? _name.Split('<')[0] : _name, value, text);

    internal void DescribeAs(string name, T value, Description text)
    {
        if (value is null)
        {
            text.Append("null");
            return;
        }

        text.Append(name);
        text.Append(" {");
        for (int i = 0; i < _members.Length && !text.IsFull; i++)
        {
            text.Append(i == 0 ? " " : ", ");
            text.Append(_members[i].Name);
            text.Append(" = ");
            _members[i].Describe(ref value, text);
        }

        text.Append(" }");
    }

    private void CheckType(T value)
    {
        if (!_isSealed && value!.GetType() != typeof(T))
            throw new MessageException(
                $"A {TypeName.Of(value.GetType())} was sent where a {_name} is declared, so its extra members would be lost; seal {_name}.");
    }
}
