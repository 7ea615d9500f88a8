using Labs.Framework;
using MessagePack;

namespace Labs.Wire;

/// <summary>Serializes and describes a concrete record class or record struct.</summary>
/// <remarks>A record is written as a MessagePack array of its members, without their names, so reading relies on their order. Only records
/// can be recursive, so this class also limits the nesting depth. That keeps a cyclic value or damaged bytes from overflowing the
/// stack.</remarks>
internal sealed class RecordShape<T> : Shape<T>
{
    private readonly bool _isSealed = typeof(T).IsSealed;
    private readonly string _name = TypeName.Of(typeof(T));
    private RecordMember<T>[] _members = [];
    private Func<RecordReader<T>> _makeReader = null!;
    private RecordReader<T>? _read;

    /// <summary>Completes this serializer, and must be called before it is used.</summary>
    /// <remarks>The constructor can't do this, because a record may contain its own type, and then a member refers back to this
    /// serializer.</remarks>
    /// <param name="members">The properties that are sent, in their order in the bytes.</param>
    /// <param name="makeReader">Compiles the code that reads the members and creates the record. It is called on the first read.</param>
    public void SetMembers(RecordMember<T>[] members, Func<RecordReader<T>> makeReader) =>
        (_members, _makeReader) = (members, makeReader);

    internal override void Write(ref ContentWriter writer, T value)
    {
        if (value is null)
        {
            // AddSize counts a nominal size toward the labs' limits, whatever the bytes written, and returns the MessagePack writer.
            writer.AddSize(1).WriteNil();
            return;
        }

        RejectDerivedType(value);
        if (writer.Depth++ == ContentWriter.DepthMax)
            throw new ContentException(
                $"nests more than {ContentWriter.DepthMax} records inside each other, so it can't be serialized; check whether it contains itself.");
        var members = _members;
        // Only the members count toward the size that the labs limit, not the record itself.
        writer.AddSize(0).WriteArrayHeader(members.Length);
        int i = 0;
        try
        {
            for (; i < members.Length; i++)
                members[i].Write(ref writer, ref value);
        }
        catch (ContentException problem)
        {
            // A ContentException holds only the end of a sentence, such as "has an entry without a key". Complete the sentence, and throw
            // it as another type that outer records don't catch, so that the error names the innermost member.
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
        // The decoder puts a phrase such as "These 9 bytes are not a Put:" before the error, so "they" are the bytes.
        if (reader.Depth++ == ContentWriter.DepthMax)
            throw new ContentException($"they nest more than {ContentWriter.DepthMax} records inside each other");
        var record = (_read ??= _makeReader())(ref reader);
        reader.Depth--;
        return record;
    }

    // If the type arguments include a tuple, as in Reply<(int, int)>, they are left out, because the tuple would look like the record's
    // members.
    internal override void Describe(T value, DescriptionBuilder text) =>
        DescribeAs(_name.Contains('(', StringComparison.Ordinal) ? _name.Split('<')[0] : _name, value, text);

    /// <summary>Describes the record under the given name, as in <c>Command.Put { Key = "x" }</c>.</summary>
    internal void DescribeAs(string name, T value, DescriptionBuilder text)
    {
        if (value is null)
        {
            text.Append("null");
            return;
        }

        text.Append(name);
        text.Append(" {");
        // IsFull means that the description has exceeded its length limit, so further members would be cut off anyway.
        for (int i = 0; i < _members.Length && !text.IsFull; i++)
        {
            text.Append(i == 0 ? " " : ", ");
            text.Append(_members[i].Name);
            text.Append(" = ");
            _members[i].Describe(ref value, text);
        }

        text.Append(" }");
    }

    private void RejectDerivedType(T value)
    {
        if (!_isSealed && value!.GetType() != typeof(T))
            throw new MessageException(
                $"A {TypeName.Of(value.GetType())} was sent where a {_name} is declared, so its extra members would be lost; seal {_name}.");
    }
}
