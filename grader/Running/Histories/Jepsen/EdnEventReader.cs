using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;

namespace Labs.Grader.Running;

/// <summary>Reads the events of a Jepsen history in EDN, the notation of Clojure, and translates them to JSON.</summary>
/// <remarks>Tags are dropped, all collections inside an event become lists, and keywords and symbols become strings.</remarks>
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
            while (!Closes('}'))
            {
                json.WritePropertyName(Rest[0] == '"' ? ReadString() : ReadToken().TrimStart(':'));
                WriteValue(json, depth: 1);
            }

            json.WriteEndObject();
        }

        return JsonElement.Parse(_buffer.WrittenSpan, new JsonDocumentOptions { MaxDepth = DepthMax });
    }

    protected override void SkipSpace()
    {
        base.SkipSpace();
        // '#_' comments out the next value. Several in a row comment out as many.
        for (int discards = 0; discards > 0 || Rest.StartsWith("#_"u8); base.SkipSpace())
        {
            if (Rest.StartsWith("#_"u8))
            {
                Position += 2;
                discards++;
                continue;
            }

            SkipValue();
            discards--;
        }
    }

    private static FormatException CutOff() => new("the file ends inside this operation; a bracket or a quotation mark is missing");

    private static string Decode(ReadOnlySpan<byte> bytes) =>
        Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : throw new FormatException("this operation is not valid UTF-8; save the file as UTF-8");

    private void SkipValue()
    {
        for (int depth = 0; ; base.SkipSpace())
        {
            if (Rest.IsEmpty) throw CutOff();
            bool isTag = Rest[0] == '#' && !Rest.StartsWith("##"u8);
            if (Rest[0] == '"') ReadString();
            else if ("([{"u8.Contains(Rest[0])) (depth, Position) = (depth + 1, Position + 1);
            else if (depth > 0 && ")]}"u8.Contains(Rest[0])) (depth, Position) = (depth - 1, Position + 1);
            else ReadToken();
            if (depth == 0 && !isTag) return;
        }
    }

    // A tag is a word after '#'. In '#{' it is empty; '##Inf' and "#'name" are values.
    private void SkipTags()
    {
        for (SkipSpace(); Rest is [(byte)'#', not ((byte)'#' or (byte)'\''), ..]; SkipSpace()) ReadToken();
        if (Rest.IsEmpty) throw CutOff();
    }

    private bool Closes(char bracket)
    {
        SkipSpace();
        if (Rest.IsEmpty) throw CutOff();
        if (Rest[0] != bracket) return false;
        Position++;
        return true;
    }

    private void WriteValue(Utf8JsonWriter json, int depth)
    {
        SkipTags();
        if ("([{"u8.IndexOf(Rest[0]) is >= 0 and var kind)
        {
            if (depth == DepthMax) throw new FormatException($"this operation has more than {DepthMax} levels of lists inside each other");
            Position++;
            json.WriteStartArray();
            while (!Closes(")]}"[kind])) WriteValue(json, depth + 1);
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
        bool isWhole = long.TryParse(token.TrimEnd('N'), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number);
        if (token == "nil") json.WriteNullValue();
        else if (isWhole) json.WriteNumberValue(number);
        else json.WriteStringValue(token.TrimStart(':'));
    }

    private string ReadToken()
    {
        // After a backslash, even a bracket is a character.
        int first = Rest is [(byte)'\\', _, ..] ? 2 : 0;
        int length = Rest[first..].IndexOfAny(TokenEnds) is >= 0 and var end ? first + end : Rest.Length;
        if (length == 0) throw new FormatException($"unexpected '{(char)Rest[0]}'; check that the brackets match, and that each key has a value");
        string token = Decode(Rest[..length]);
        Position += length;
        return token;
    }

    // The escapes of EDN are those of JSON, but a string may contain line ends, and a regular expression has other escapes.
    private string ReadString()
    {
        var result = new StringBuilder();
        for (Position++; ;)
        {
            int end = Rest.IndexOfAny((byte)'"', (byte)'\\');
            if (end < 0 || (Rest[end] == '\\' && end + 1 == Rest.Length)) throw CutOff();
            result.Append(Decode(Rest[..end]));
            bool isEnd = Rest[end] == '"';
            Position += end + 1;
            if (isEnd) return result.ToString();
            result.Append(ReadEscape());
        }
    }

    private char ReadEscape()
    {
        if (Rest is [(byte)'u', _, _, _, _, ..]
            && ushort.TryParse(Rest[1..5], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ushort code))
        {
            Position += 5;
            return (char)code;
        }

        int known = "\"\\ntrbf"u8.IndexOf(Rest[0]);
        if (known < 0) return '\\';
        Position++;
        return "\"\\\n\t\r\b\f"[known];
    }
}
