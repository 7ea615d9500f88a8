using System.Globalization;
using System.Text;
using System.Text.Json;
using Labs.Reporting;

namespace Labs.Grader.Running;

/// <summary>The known fields of a line in a history file.</summary>
/// <remarks>Unknown fields are ignored.</remarks>
internal sealed class HistoryLine
{
    /// <summary>The number of characters of an invalid value that error messages show.</summary>
    public const int ShownMax = 60;

    private const string Hint = """write one operation on each line, such as {"client":0,"key":"x","op":"get","value":"a","call":1,"return":2}""";

    private static readonly JsonTokenType[] Texts =
        [JsonTokenType.String, JsonTokenType.Number, JsonTokenType.True, JsonTokenType.False, JsonTokenType.Null];

    private static readonly (string Name, JsonTokenType[] Types, string Kind)[] Known =
    [
        ("client", [JsonTokenType.Number], "a whole number"),
        ("key", [JsonTokenType.String, JsonTokenType.Null], "a string"),
        ("op", [JsonTokenType.String], "a string"),
        ("input", [JsonTokenType.String, JsonTokenType.Null], "a string"),
        ("value", Texts, "a string or null"),
        ("expected", Texts, "a string or null"),
        ("call", [JsonTokenType.Number], "a whole number"),
        ("return", [JsonTokenType.Number, JsonTokenType.Null], "a whole number or null"),
        ("ok", [JsonTokenType.True, JsonTokenType.False, JsonTokenType.Null], "true or false"),
        ("version", [JsonTokenType.Number, JsonTokenType.Null], "a whole number"),
        ("result", [JsonTokenType.String, JsonTokenType.Null], "a string"),
        ("model", [JsonTokenType.String, JsonTokenType.Null], "a string"),
        ("format", [JsonTokenType.String], "a string"),
        ("txn", [JsonTokenType.StartArray], "a list of steps"),
    ];

    private readonly bool[] _has = new bool[Known.Length];
    private readonly string?[] _text = new string?[Known.Length];

    /// <summary>Parses a line.</summary>
    /// <exception cref="FormatException">The line is not a JSON object, or a field has the wrong type.</exception>
    public static HistoryLine Parse(ReadOnlySpan<byte> line)
    {
        var fields = new HistoryLine();
        try
        {
            // Unknown fields may be nested deeply.
            var reader = new Utf8JsonReader(line, new JsonReaderOptions { MaxDepth = int.MaxValue });
            if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject) throw new FormatException($"this is not a JSON object; {Hint}");
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName) fields.Take(ref reader, line);
            // Reads to the end, to detect text after the object.
            reader.Read();
            return fields;
        }
        catch (JsonException error)
        {
            throw new FormatException($"this is not a JSON object ({error.Message.Split(" LineNumber:")[0].TrimEnd('.')}); {Hint}", error);
        }
    }

    public bool Has(string name) => _has[Index(name)];

    /// <summary>Returns a field's text, or the JSON of a list; null if the field is null or missing.</summary>
    public string? Text(string name) => _text[Index(name)];

    /// <summary>Returns a whole number; null if the field is null or missing.</summary>
    /// <exception cref="FormatException">The field is a number, but not a whole one.</exception>
    public long? Number(string name) => Text(name) switch
    {
        null => null,
        { } text when long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number) => number,
        { } text => throw new FormatException(
            $"{name} is {PlainText.Line(text, ShownMax)}, which is not a 64-bit whole number; write it without a decimal point or exponent"),
    };

    /// <summary>Returns a whole number that the line must have.</summary>
    /// <exception cref="FormatException">The field is missing, or is not a whole number.</exception>
    public long Required(string name) => Number(name) ?? throw new FormatException($"{name} is missing");

    private static int Index(string name) => Array.FindIndex(Known, field => field.Name == name);

    private void Take(ref Utf8JsonReader reader, ReadOnlySpan<byte> line)
    {
        int field = 0;
        while (field < Known.Length && !IsName(ref reader, Known[field].Name)) field++;
        reader.Read();
        // Histories from before release 1.6.0 may have a field 'format' of their own, with any type.
        if (field == Known.Length || (Known[field].Name == "format" && reader.TokenType != JsonTokenType.String))
        {
            reader.Skip();
            return;
        }

        var (name, types, kind) = Known[field];
        if (_has[field]) throw new FormatException($"the field '{name}' occurs twice");
        if (!types.Contains(reader.TokenType)) throw new FormatException($"{name} is not {kind}");
        _has[field] = true;
        _text[field] = reader.TokenType switch
        {
            JsonTokenType.Null => null,
            JsonTokenType.String => Decode(ref reader, name),
            JsonTokenType.StartArray => Json(ref reader, line),
            _ => Encoding.UTF8.GetString(reader.ValueSpan),
        };
    }

    private static string Json(ref Utf8JsonReader reader, ReadOnlySpan<byte> line)
    {
        int start = (int)reader.TokenStartIndex;
        reader.Skip();
        return Encoding.UTF8.GetString(line[start..(int)reader.BytesConsumed]);
    }

    private static bool IsName(ref Utf8JsonReader reader, string name)
    {
        try
        {
            return reader.ValueTextEquals(name);
        }
        catch (InvalidOperationException)
        {
            // A name that is not valid text can't be a known one.
            return false;
        }
    }

    // The parser checks only the form of a string. Its bytes and escapes are checked when the text is read.
    private static string? Decode(ref Utf8JsonReader reader, string name)
    {
        try
        {
            return reader.GetString();
        }
        catch (InvalidOperationException error)
        {
            throw new FormatException(
                $"{name} is not valid text: it contains bytes that are not UTF-8, or half of a surrogate pair", error);
        }
    }
}
