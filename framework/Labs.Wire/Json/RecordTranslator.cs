using System.Text;
using System.Text.Json;
using MessagePack;

namespace Labs.Wire;

/// <summary>Translates a concrete record between a MessagePack array of its values and a JSON object, which also names the
/// members.</summary>
/// <remarks>
/// <para>For example, <c>["x", 3]</c> becomes <c>{"Key":"x","Version":3}</c>. A record that derives from an abstract record is called a
/// <i>kind</i>. Its JSON begins with a type tag, as in <c>{"$type":"Get","Key":"x"}</c>, so that it can also be decoded as the abstract
/// record.</para>
/// <para>Reading is a single pass that writes each value as it comes. So the JSON must have exactly the record's members, in their
/// order.</para>
/// </remarks>
/// <param name="kind">The type tag; empty if the record derives from no abstract record.</param>
internal sealed class RecordTranslator(Type type, string kind) : Translator(type)
{
    private readonly byte[] _kind = Encoding.UTF8.GetBytes(kind);
    private readonly List<Member> _members = [];

    /// <summary>The type tag in UTF-8; empty if the record has none.</summary>
    public ReadOnlySpan<byte> Kind => _kind;

    private static ReadOnlySpan<byte> KindProperty => "$type"u8;

    /// <summary>Reads a record's opening brace and its type tag, and returns the tag; empty if there is none.</summary>
    /// <remarks>Afterwards, the current token is the first member's name, or the closing brace.</remarks>
    public static ReadOnlySpan<byte> ReadKind(scoped ref JsonSource json, Type expected)
    {
        json.Expect(JsonTokenType.StartObject, expected);
        json.Next();
        if (json.Token != JsonTokenType.PropertyName || !json.Text().SequenceEqual(KindProperty))
            return [];
        json.Next();
        if (json.Token != JsonTokenType.String || json.Text().IsEmpty)
            throw json.MismatchError("a kind without a name", expected);
        var name = json.Text();
        json.Next();
        return name;
    }

    public static string DescribeKind(ReadOnlySpan<byte> name) =>
        name.IsEmpty ? "a record without a kind" : $"the kind {JsonSource.Quote(name)}";

    /// <summary>Adds the next member, in the order of the MessagePack array.</summary>
    /// <remarks>Members are added after construction, because a record that contains itself needs this translator for a member.</remarks>
    public void Add(string name, Translator value) => _members.Add(new(Encoding.UTF8.GetBytes(name), $"{TypeName.Of(Type)}.{name}", value));

    /// <summary>Translates the rest of the record to MessagePack, after <see cref="ReadKind"/>, and stops at the closing brace.</summary>
    /// <remarks>It is a separate step so that <see cref="AbstractTranslator"/> can read the tag first, and choose the translator by
    /// it.</remarks>
    public void ReadMembers(ref JsonSource json, ref PackTarget pack)
    {
        // The JSON reader has no depth limit, so this check keeps deeply nested input from overflowing the stack.
        if (pack.Content.Depth == ContentWriter.DepthMax)
            throw new ContentException($"more than {ContentWriter.DepthMax} records are nested inside each other");
        pack.Content.Depth++;
        pack.Writer.WriteArrayHeader(_members.Count);
        // json.Member only tells error messages which member is being read.
        string? enclosingMember = json.Member;
        foreach (var member in _members)
        {
            if (json.Token == JsonTokenType.EndObject)
                throw MemberMismatch($"{member.FullName} is missing");
            if (!json.Text().SequenceEqual(member.Name))
                throw MemberMismatch($"it found the member {json.Describe()} in place of {member.FullName}");
            json.Member = member.FullName;
            json.Next();
            // FromJson starts at the value's first token, and stops at its last.
            member.Value.FromJson(ref json, ref pack);
            json.Next();
        }

        if (json.Token != JsonTokenType.EndObject)
            throw MemberMismatch($"it found the extra member {json.Describe()} in {TypeName.WithArticle(Type)}");
        json.Member = enclosingMember;
        pack.Content.Depth--;
    }

    // MessagePack to JSON. The base class has dealt with null, and the MessagePack is trusted, because the codec has just written it.
    protected override void Write(ref MessagePackReader pack, JsonTarget json)
    {
        pack.ReadArrayHeader();
        json.Append('{');
        int written = 0;
        if (_kind.Length > 0)
        {
            json.AppendString(KindProperty);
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

    // JSON to MessagePack, for a value that is declared as this very record.
    protected override void Read(ref JsonSource json, ref PackTarget pack)
    {
        var found = ReadKind(ref json, Type);
        if (!found.SequenceEqual(_kind))
            throw json.MismatchError(DescribeKind(found), Type);
        ReadMembers(ref json, ref pack);
    }

    // A likely cause is that the student changed the record after an earlier 'run --data' had saved it to disk.
    private ContentException MemberMismatch(string problem) => new(problem)
    {
        Advice = $"decode the type that was encoded, or give 'run --data' a new folder if you have changed {TypeName.Of(Type)} since it was saved",
    };

    // Name is the JSON property name in UTF-8. FullName, such as Put.Key, is for error messages.
    private sealed record Member(byte[] Name, string FullName, Translator Value);
}
