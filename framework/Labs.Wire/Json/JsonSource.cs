using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace Labs.Wire;

/// <summary>Reads the tokens of JSON from an unknown source. Each problem is a <see cref="ContentException"/>.</summary>
internal ref struct JsonSource(ReadOnlySpan<byte> bytes)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    // The types limit the depth: only a record can contain itself, and records are counted.
    private Utf8JsonReader _reader = new(bytes, new JsonReaderOptions { MaxDepth = int.MaxValue });

    /// <summary>The member that is being read, such as <c>Put.Key</c>; null outside all records.</summary>
    public string? Member { get; set; }

    public readonly JsonTokenType Token => _reader.TokenType;

    /// <summary>Whether the token is a string. The name of an object's member is one, too.</summary>
    public readonly bool IsString => Token is JsonTokenType.String or JsonTokenType.PropertyName;

    /// <summary>Whether the token may be a number. The name of an object's member may be one, too.</summary>
    public readonly bool MayBeNumber => Token is JsonTokenType.Number or JsonTokenType.PropertyName;

    public void Next()
    {
        long before = _reader.BytesConsumed;
        try
        {
            _reader.Read();
        }
        catch (JsonException)
        {
            throw new ContentException(before == 0 ? "this is not JSON" : $"the JSON is damaged or cut off after {before} bytes");
        }
    }

    /// <summary>Checks that only white space follows the value.</summary>
    public readonly void End()
    {
        if (_bytes[(int)_reader.BytesConsumed..].ContainsAnyExcept(" \t\r\n"u8))
            throw new ContentException($"only the first {_reader.BytesConsumed} bytes belong to it");
    }

    /// <summary>Returns a number's digits, or a string's content without escapes, as valid UTF-8.</summary>
    public readonly ReadOnlySpan<byte> Text()
    {
        const string Invalid = "a string is not valid Unicode";
        if (!_reader.ValueIsEscaped)
            return Utf8.IsValid(_reader.ValueSpan) ? _reader.ValueSpan : throw new ContentException(Invalid);
        byte[] text = new byte[_reader.ValueSpan.Length];
        try
        {
            return text.AsSpan(0, _reader.CopyString(text));
        }
        catch (InvalidOperationException)
        {
            throw new ContentException(Invalid);
        }
    }

    /// <summary>Checks that a value of a type begins with the right token.</summary>
    public readonly void Expect(JsonTokenType token, Type type)
    {
        if (Token != token)
            throw NotA(type);
    }

    /// <summary>Returns the problem that the current token doesn't begin a value of a type.</summary>
    public readonly ContentException NotA(Type type) => Found(Describe(), type);

    /// <summary>Returns the problem that something else stands where a value of a type belongs.</summary>
    public readonly ContentException Found(string what, Type type, string? advice = null) =>
        new($"it found {what} in place of {TypeName.WithArticle(type)}{(Member is null ? "" : $" in {Member}")}") { Advice = advice };

    public readonly string Describe() => Token switch
    {
        JsonTokenType.StartObject => "a record or a dictionary",
        JsonTokenType.StartArray => "a list",
        JsonTokenType.Number => $"the number {Quote(Text()).Replace("\"", "", StringComparison.Ordinal)}",
        _ when IsString => Quote(Text()),
        _ => Encoding.UTF8.GetString(_reader.ValueSpan),
    };

    public static string Quote(ReadOnlySpan<byte> text) => JsonCodec.Shown(Encoding.UTF8.GetString(text));
}
