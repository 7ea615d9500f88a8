using System.Text;
using Labs.Framework;
using MessagePack;

namespace Labs.Wire;

/// <summary>Translates a value whose declared type is an abstract record between MessagePack and JSON, by finding its <i>kind</i> (the
/// concrete derived record) and delegating to the translator of that kind.</summary>
/// <remarks>
/// <para><c>Write</c> turns MessagePack into JSON, and <c>Read</c> turns JSON into MessagePack. The base class has already handled
/// null.</para>
/// <para>The two formats tag the kind differently. MessagePack wraps the record in a pair, <c>["Get", ["x"]]</c>, which this class reads
/// and writes. JSON has the tag inside the object, <c>{"$type":"Get","Key":"x"}</c>, where <see cref="RecordTranslator"/> writes it.</para>
/// </remarks>
internal sealed class AbstractTranslator(Type type) : Translator(type)
{
    // PackedName is the kind's name in MessagePack, and Record.Kind is its name in JSON, both in UTF-8. They can differ:
    // - MessagePack includes the kind's namespace if it isn't the namespace of this abstract record.
    // - JSON includes the kind's namespace if it isn't the namespace of the topmost abstract base record.
    private readonly List<(byte[] PackedName, RecordTranslator Record)> _kinds = [];

    /// <summary>Adds a kind after construction, because a kind's members may need this translator.</summary>
    /// <exception cref="MessageException">Another kind has the same name in JSON.</exception>
    public void Add(RecordKind kind, RecordTranslator record)
    {
        if (_kinds.Exists(other => other.Record.Kind.SequenceEqual(record.Kind)))
            throw new MessageException($"{TypeName.Of(Type)} has two derived records named {Encoding.UTF8.GetString(record.Kind)}; rename one.");
        _kinds.Add((Encoding.UTF8.GetBytes(kind.Name), record));
    }

    protected override void Write(ref MessagePackReader pack, JsonTarget json)
    {
        pack.ReadArrayHeader();
        var name = pack.ReadStringSequence().GetValueOrDefault().FirstSpan;
        // Our own serializer has just written this MessagePack into one array, so the name is in one span, and is always in the list.
        int index = 0;
        while (!name.SequenceEqual(_kinds[index].PackedName))
            index++;
        _kinds[index].Record.ToJson(ref pack, json);
    }

    protected override void Read(ref JsonSource json, ref PackTarget pack)
    {
        // ReadKind consumes the opening brace and the tag, and returns an empty name if there is no tag. ReadMembers translates the rest.
        var name = RecordTranslator.ReadKind(ref json, Type);
        foreach (var (packedName, record) in _kinds)
        {
            if (!name.SequenceEqual(record.Kind))
                continue;
            pack.Writer.WriteArrayHeader(2);
            pack.Writer.WriteString(packedName);
            record.ReadMembers(ref json, ref pack);
            return;
        }

        string advice = $"derive the encoded record from {TypeName.Of(Type)}, or decode it as its own type";
        throw json.MismatchError(RecordTranslator.DescribeKind(name), Type, advice);
    }
}
