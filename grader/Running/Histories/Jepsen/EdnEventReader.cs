using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace Labs.Grader.Running;

/// <summary>Reads the events of a Jepsen history in EDN, Clojure's data notation, and translates them to JSON, so that later stages need to
/// know only one notation.</summary>
/// <remarks>
/// <para>For example, <c>{:f :cas, :value [1 nil]}</c> becomes <c>{"f":"cas","value":[1,null]}</c>. This is a recursive descent parser
/// whose translation is lossy. Tags such as <c>#inst</c> are dropped. Every collection inside an event, even a map, becomes an array. Every
/// token other than <c>nil</c> or a 64-bit integer becomes a string.</para>
/// <para>The base class handles the list around the events, and calls <see cref="ReadEvent"/> for each event. It also holds the cursor:
/// <c>Rest</c> is the unread input, and increasing <c>Position</c> consumes bytes. Invalid input must cause a
/// <see cref="FormatException"/>, so make sure that <c>Rest</c> is not empty before reading <c>Rest[0]</c>.</para>
/// </remarks>
/// <param name="text">The history in UTF-8.</param>
internal sealed class EdnEventReader(ReadOnlyMemory<byte> text) : EventReader(text)
{
    private static readonly SearchValues<byte> TokenEnds = SearchValues.Create(" \t\r\n,;\"()[]{}"u8);

    private readonly ArrayBufferWriter<byte> _buffer = new();

    protected override JsonElement ReadEvent()
    {
        SkipTags();
        if (Rest[0] != '{') throw new FormatException("expected an operation, such as {:type :invoke, :process 0, :f :read}");
        Position++;
        _buffer.ResetWrittenCount();
        using (var json = new Utf8JsonWriter(_buffer))
        {
            json.WriteStartObject();
            while (!TryReadClosing('}'))
            {
                json.WritePropertyName(Rest[0] == '"' ? ReadString() : ReadToken().TrimStart(':'));
                WriteValue(json, depth: 1);
            }

            json.WriteEndObject();
        }

        return JsonElement.Parse(_buffer.WrittenSpan, new JsonDocumentOptions { MaxDepth = DepthMax });
    }

    // The base method skips whitespace, commas and ';' comments. This override also skips the values that '#_' comments out.
    protected override void SkipSpace()
    {
        base.SkipSpace();
        // Each '#_' discards one more value, so '#_ #_ a b' discards both a and b.
        for (int valuesToDiscard = 0; valuesToDiscard > 0 || Rest.StartsWith("#_"u8); base.SkipSpace())
        {
            if (Rest.StartsWith("#_"u8))
            {
                Position += 2;
                valuesToDiscard++;
                continue;
            }

            SkipValue();
            valuesToDiscard--;
        }
    }

    // Whether the next token only marks the value that follows it. A '#' can begin:
    // - a tag, such as #inst;
    // - a set or a regular expression, #{...} or #"...", whose '#' is treated as a tag;
    // - a whole value, such as ##Inf or #'name, which is no tag.
    private bool IsAtTag => Rest is [(byte)'#', not ((byte)'#' or (byte)'\''), ..];

    private static FormatException TruncatedFileError() =>
        new("the file ends inside this operation; a bracket or a quotation mark is missing");

    private static string Decode(ReadOnlySpan<byte> bytes) =>
        Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : throw new FormatException("this operation is not valid UTF-8; save the file as UTF-8");

    // Skips one value with its tags, by counting brackets. A tag doesn't end the value, because the tagged value is still to come.
    private void SkipValue()
    {
        for (int depth = 0; ; base.SkipSpace())
        {
            if (Rest.IsEmpty) throw TruncatedFileError();
            bool isTag = IsAtTag;
            if (Rest[0] == '"') ReadString();
            else if ("([{"u8.Contains(Rest[0])) (depth, Position) = (depth + 1, Position + 1);
            else if (depth > 0 && ")]}"u8.Contains(Rest[0])) (depth, Position) = (depth - 1, Position + 1);
            else ReadToken();
            if (depth == 0 && !isTag) return;
        }
    }

    // Skips space and tags, and throws if no input is left.
    private void SkipTags()
    {
        for (SkipSpace(); IsAtTag; SkipSpace()) ReadToken();
        if (Rest.IsEmpty) throw TruncatedFileError();
    }

    // Skips space, and consumes the bracket if it is next. If this returns false, Rest is not empty.
    private bool TryReadClosing(char bracket)
    {
        SkipSpace();
        if (Rest.IsEmpty) throw TruncatedFileError();
        if (Rest[0] != bracket) return false;
        Position++;
        return true;
    }

    private void WriteValue(Utf8JsonWriter json, int depth)
    {
        SkipTags();
        if ("([{"u8.IndexOf(Rest[0]) is >= 0 and var bracketIndex)
        {
            if (depth == DepthMax) throw new FormatException($"this operation has more than {DepthMax} levels of lists inside each other");
            Position++;
            json.WriteStartArray();
            while (!TryReadClosing(")]}"[bracketIndex])) WriteValue(json, depth + 1);
            json.WriteEndArray();
        }
        else if (Rest[0] == '"')
        {
            json.WriteStringValue(ReadString());
        }
        else
        {
            WriteToken(json, ReadToken());
        }
    }

    private static void WriteToken(Utf8JsonWriter json, string token)
    {
        // The suffix N marks a big integer, as in 42N.
        bool isInteger = long.TryParse(token.TrimEnd('N'), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number);
        if (token == "nil") json.WriteNullValue();
        else if (isInteger) json.WriteNumberValue(number);
        else json.WriteStringValue(token.TrimStart(':'));
    }

    // Reads a keyword, symbol, number, character or tag, up to the next delimiter.
    private string ReadToken()
    {
        // In a character literal such as \[, the byte after the backslash belongs to the token even if it is a delimiter.
        int escapedLength = Rest is [(byte)'\\', _, ..] ? 2 : 0;
        int length = Rest[escapedLength..].IndexOfAny(TokenEnds) is >= 0 and var end ? escapedLength + end : Rest.Length;
        if (length == 0) throw new FormatException($"unexpected '{(char)Rest[0]}'; check that the brackets match, and that each key has a value");
        string token = Decode(Rest[..length]);
        Position += length;
        return token;
    }

    // Reads a string, starting at its opening quote. A JSON parser won't do here: EDN's strings may contain line breaks, and its regular
    // expressions have escapes that JSON lacks.
    private string ReadString()
    {
        var result = new StringBuilder();
        for (Position++; ;)
        {
            int end = Rest.IndexOfAny((byte)'"', (byte)'\\');
            if (end < 0 || (Rest[end] == '\\' && end + 1 == Rest.Length)) throw TruncatedFileError();
            result.Append(Decode(Rest[..end]));
            bool isEnd = Rest[end] == '"';
            Position += end + 1;
            if (isEnd) return result.ToString();
            result.Append(ReadEscape());
        }
    }

    // Reads an escape sequence, starting just after its backslash. An unknown escape, such as \d in a regular expression, is kept as it is
    // written: this method then returns the backslash and consumes nothing.
    private char ReadEscape()
    {
        if (Rest is [(byte)'u', _, _, _, _, ..]
            && ushort.TryParse(Rest[1..5], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ushort code))
        {
            Position += 5;
            return (char)code;
        }

        // The two strings correspond by position: this one lists the escape letters, and the one below their characters.
        int escapeIndex = "\"\\ntrbf"u8.IndexOf(Rest[0]);
        if (escapeIndex < 0) return '\\';
        Position++;
        return "\"\\\n\t\r\b\f"[escapeIndex];
    }
}
