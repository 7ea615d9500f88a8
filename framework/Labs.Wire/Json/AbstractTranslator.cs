using System.Text;
using Labs.Framework;
using MessagePack;

namespace Labs.Wire;

/// <summary>The translator of an abstract record. It only chooses the kind, which writes its own name.</summary>
internal sealed class AbstractTranslator(Type type) : Translator(type)
{
    // The name in MessagePack depends on this abstract record, and that in JSON on the topmost one.
    private readonly List<(byte[] PackedName, RecordTranslator Record)> _kinds = [];

    /// <summary>Adds a kind. The constructor can't do this, because a kind may contain the abstract record.</summary>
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
        int index = 0;
        while (!name.SequenceEqual(_kinds[index].PackedName))
            index++;
        _kinds[index].Record.ToJson(ref pack, json);
    }

    protected override void Read(ref JsonSource json, ref PackTarget pack)
    {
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
        throw json.Found(RecordTranslator.DescribeKind(name), Type, advice);
    }
}
