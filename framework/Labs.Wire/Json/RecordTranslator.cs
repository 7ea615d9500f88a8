using System.Text;
using System.Text.Json;
using MessagePack;

namespace Labs.Wire;

/// <summary>The translator of a record that isn't abstract. It adds the names that MessagePack leaves out.</summary>
/// <param name="kind">The name of its kind; empty if it derives from no abstract record.</param>
internal sealed class RecordTranslator(Type type, string kind) : Translator(type)
{
    private readonly byte[] _kind = Encoding.UTF8.GetBytes(kind);
    private readonly List<Member> _members = [];

    /// <summary>The name of its kind in UTF-8.</summary>
    public ReadOnlySpan<byte> Kind => _kind;

    private static ReadOnlySpan<byte> KindMember => "$type"u8;

    /// <summary>Reads the beginning of a record, up to its first member, and returns its kind; empty if it has none.</summary>
    public static ReadOnlySpan<byte> ReadKind(scoped ref JsonSource json, Type expected)
    {
        json.Expect(JsonTokenType.StartObject, expected);
        json.Next();
        if (json.Token != JsonTokenType.PropertyName || !json.Text().SequenceEqual(KindMember))
            return [];
        json.Next();
        if (json.Token != JsonTokenType.String || json.Text().IsEmpty)
            throw json.Found("a kind without a name", expected);
        var name = json.Text();
        json.Next();
        return name;
    }

    public static string DescribeKind(ReadOnlySpan<byte> name) =>
        name.IsEmpty ? "a record without a kind" : $"the kind {JsonSource.Quote(name)}";

    /// <summary>Adds the next member. The constructor can't do this, because a record may contain itself.</summary>
    public void Add(string name, Translator value) => _members.Add(new(Encoding.UTF8.GetBytes(name), $"{TypeName.Of(Type)}.{name}", value));

    /// <summary>Translates the rest of the record, after <see cref="ReadKind"/>.</summary>
    public void ReadMembers(ref JsonSource json, ref PackTarget pack)
    {
        if (pack.Content.Depth == ContentWriter.DepthMax)
            throw new ContentException($"more than {ContentWriter.DepthMax} records are nested inside each other");
        pack.Content.Depth++;
        pack.Writer.WriteArrayHeader(_members.Count);
        string? outer = json.Member;
        foreach (var member in _members)
        {
            if (json.Token == JsonTokenType.EndObject)
                throw OtherMembers($"{member.FullName} is missing");
            if (!json.Text().SequenceEqual(member.Name))
                throw OtherMembers($"it found the member {json.Describe()} in place of {member.FullName}");
            json.Member = member.FullName;
            json.Next();
            member.Value.FromJson(ref json, ref pack);
            json.Next();
        }

        if (json.Token != JsonTokenType.EndObject)
            throw OtherMembers($"it found the extra member {json.Describe()} in {TypeName.WithArticle(Type)}");
        json.Member = outer;
        pack.Content.Depth--;
    }

    protected override void Write(ref MessagePackReader pack, JsonTarget json)
    {
        pack.ReadArrayHeader();
        json.Append('{');
        int written = 0;
        if (_kind.Length > 0)
        {
            json.AppendString(KindMember);
            json.Append(':');
            json.AppendString(_kind);
            written++;
        }

        foreach (var member in _members)
        {
            json.BeginItem(written);
            json.AppendString(member.Name);
            json.Append(':');
            member.Value.ToJson(ref pack, json);
            written++;
        }

        json.Append('}');
    }

    protected override void Read(ref JsonSource json, ref PackTarget pack)
    {
        var found = ReadKind(ref json, Type);
        if (!found.SequenceEqual(_kind))
            throw json.Found(DescribeKind(found), Type);
        ReadMembers(ref json, ref pack);
    }

    private ContentException OtherMembers(string problem) => new(problem)
    {
        Advice = $"decode the type that was encoded, or give 'run --data' a new folder if you have changed {TypeName.Of(Type)} since it was saved",
    };

    private sealed record Member(byte[] Name, string FullName, Translator Value);
}
