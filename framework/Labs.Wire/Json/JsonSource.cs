using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace Labs.Wire;

/// <summary>Reads JSON token by token for the translators of <c>LabCodec</c>, and words the errors that a student sees if the input is not
/// what was expected.</summary>
/// <remarks>A student can pass any bytes to <c>LabCodec.Decode</c>, so nothing about the input is assumed. Every problem must surface as a
/// <see cref="ContentException"/>, whose message <see cref="JsonCodec"/> appends to "LabCodec can't decode ... as a Put: ".</remarks>
internal ref struct JsonSource(ReadOnlySpan<byte> bytes)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    // The reader needs no depth limit of its own. Only a record type can contain itself, and RecordTranslator limits the nesting of
    // records.
    private Utf8JsonReader _reader = new(bytes, new JsonReaderOptions { MaxDepth = int.MaxValue });

    /// <summary>The record member that is being read, such as <c>Put.Key</c>, for error messages; null outside all records.</summary>
    public string? Member { get; set; }

    public readonly JsonTokenType Token => _reader.TokenType;

    /// <summary>Whether the token is a string. A property name counts too, because it may be a dictionary's key.</summary>
    public readonly bool IsString => Token is JsonTokenType.String or JsonTokenType.PropertyName;

    /// <summary>Whether the token may be a number. A property name counts too, because a numeric key is quoted, as in
    /// <c>{"7":true}</c>.</summary>
    public readonly bool MayBeNumber => Token is JsonTokenType.Number or JsonTokenType.PropertyName;

    /// <summary>Advances to the next token. A new source has no current token until the first call.</summary>
    public void Next()
    {
        long consumed = _reader.BytesConsumed;
        try
        {
            _reader.Read();
        }
        catch (JsonException)
        {
            throw new ContentException(consumed == 0 ? "this is not JSON" : $"the JSON is damaged or cut off after {consumed} bytes");
        }
    }

    /// <summary>Checks that only white space follows the value.</summary>
    public readonly void End()
    {
        if (_bytes[(int)_reader.BytesConsumed..].ContainsAnyExcept(" \t\r\n"u8))
            throw new ContentException($"only the first {_reader.BytesConsumed} bytes belong to it");
    }

    /// <summary>Returns the current token's text as valid UTF-8: a number's digits, or a string's content with its escapes
    /// resolved.</summary>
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

    /// <summary>Throws unless the current token is <paramref name="token"/>, with which a value of <paramref name="type"/> must
    /// begin.</summary>
    public readonly void Expect(JsonTokenType token, Type type)
    {
        if (Token != token)
            throw WrongTokenError(type);
    }

    /// <summary>Creates the exception for a current token that can't begin a value of <paramref name="type"/>.</summary>
    public readonly ContentException WrongTokenError(Type type) => MismatchError(Describe(), type);

    /// <summary>Creates an exception such as "it found a list in place of a string in Put.Key", where <paramref name="what"/> is "a
    /// list".</summary>
    public readonly ContentException MismatchError(string what, Type type, string? advice = null) =>
        new($"it found {what} in place of {TypeName.WithArticle(type)}{(Member is null ? "" : $" in {Member}")}") { Advice = advice };

    /// <summary>Describes the current token for an error message, in the terms of C# rather than JSON.</summary>
    public readonly string Describe() => Token switch
    {
        JsonTokenType.StartObject => "a record or a dictionary",
        JsonTokenType.StartArray => "a list",
        // Quote shortens a very long number. Its quotation marks are not wanted here.
        JsonTokenType.Number => $"the number {Quote(Text()).Replace("\"", "", StringComparison.Ordinal)}",
        _ when IsString => Quote(Text()),
        _ => Encoding.UTF8.GetString(_reader.ValueSpan),
    };

    /// <summary>Puts UTF-8 text in quotation marks for an error message, and shortens it if it is long.</summary>
    public static string Quote(ReadOnlySpan<byte> text) => JsonCodec.Describe(Encoding.UTF8.GetString(text));
}
