using System.Globalization;
using System.Text;
using System.Text.Json;
using Labs.Reporting;

namespace Labs.Grader.Running;

/// <summary>Parses one line of a history file, which is a JSON object, and gives access to its fields by name.</summary>
/// <remarks>This class checks only the JSON type of each field, and stores the value as text. Which fields are required, and what they
/// mean, depends on the model and is up to the caller. Unknown fields are ignored, because other programs write histories too. A new field
/// must be added to <see cref="KnownFields"/> before the accessors can be asked for it.</remarks>
internal sealed class HistoryLine
{
    /// <summary>The number of characters of an invalid value that error messages show.</summary>
    public const int ShownMax = 60;

    private const string FormatHint =
        """write one operation on each line, such as {"client":0,"key":"x","op":"get","value":"a","call":1,"return":2}""";

    // Values are compared as text, so any scalar will do: the number 4 is stored as "4".
    private static readonly JsonTokenType[] ScalarTypes =
        [JsonTokenType.String, JsonTokenType.Number, JsonTokenType.True, JsonTokenType.False, JsonTokenType.Null];

    // The JSON types that each field may have, and how an error message describes them.
    private static readonly (string Name, JsonTokenType[] Types, string TypeDescription)[] KnownFields =
    [
        ("client", [JsonTokenType.Number], "a whole number"),
        ("key", [JsonTokenType.String, JsonTokenType.Null], "a string"),
        ("op", [JsonTokenType.String], "a string"),
        ("input", [JsonTokenType.String, JsonTokenType.Null], "a string"),
        ("value", ScalarTypes, "a string or null"),
        ("expected", ScalarTypes, "a string or null"),
        ("call", [JsonTokenType.Number], "a whole number"),
        ("return", [JsonTokenType.Number, JsonTokenType.Null], "a whole number or null"),
        ("ok", [JsonTokenType.True, JsonTokenType.False, JsonTokenType.Null], "true or false"),
        ("version", [JsonTokenType.Number, JsonTokenType.Null], "a whole number"),
        ("result", [JsonTokenType.String, JsonTokenType.Null], "a string"),
        ("model", [JsonTokenType.String, JsonTokenType.Null], "a string"),
        ("format", [JsonTokenType.String], "a string"),
        ("txn", [JsonTokenType.StartArray], "a list of steps"),
    ];

    // Both arrays are indexed like KnownFields.
    private readonly bool[] _isPresent = new bool[KnownFields.Length];
    private readonly string?[] _texts = new string?[KnownFields.Length];

    /// <summary>Parses a line.</summary>
    /// <exception cref="FormatException">The line is not a JSON object, or a field has the wrong type.</exception>
    public static HistoryLine Parse(ReadOnlySpan<byte> line)
    {
        var fields = new HistoryLine();
        try
        {
            // Lift the depth limit, because an unknown field must be skipped however deeply it is nested.
            var reader = new Utf8JsonReader(line, new JsonReaderOptions { MaxDepth = int.MaxValue });
            if (!reader.Read() || reader.TokenType != JsonTokenType.StartObject)
                throw new FormatException($"this is not a JSON object; {FormatHint}");
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName) fields.ReadField(ref reader, line);
            // This read throws if there is more text after the object.
            reader.Read();
            return fields;
        }
        catch (JsonException error)
        {
            // The parser sees only this line, so the line number at the end of its message would mislead. Cut it off.
            throw new FormatException(
                $"this is not a JSON object ({error.Message.Split(" LineNumber:")[0].TrimEnd('.')}); {FormatHint}", error);
        }
    }

    /// <summary>Whether the line contains the field, even with the value null.</summary>
    public bool Has(string name) => _isPresent[Index(name)];

    /// <summary>Returns a field's text, or the JSON of a list; null if the field is null or missing.</summary>
    public string? Text(string name) => _texts[Index(name)];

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

    private static int Index(string name) => Array.FindIndex(KnownFields, field => field.Name == name);

    // Expects the reader at a property name, and leaves it at the last token of the value.
    private void ReadField(ref Utf8JsonReader reader, ReadOnlySpan<byte> line)
    {
        int field = 0;
        while (field < KnownFields.Length && !IsName(ref reader, KnownFields[field].Name)) field++;
        reader.Read();
        // Skip unknown fields. Also skip a "format" that is not a string: the name was free before release 1.6.0, so another program's
        // history may use it for something else.
        if (field == KnownFields.Length || (KnownFields[field].Name == "format" && reader.TokenType != JsonTokenType.String))
        {
            reader.Skip();
            return;
        }

        var (name, types, typeDescription) = KnownFields[field];
        if (_isPresent[field]) throw new FormatException($"the field '{name}' occurs twice");
        if (!types.Contains(reader.TokenType)) throw new FormatException($"{name} is not {typeDescription}");
        _isPresent[field] = true;
        _texts[field] = reader.TokenType switch
        {
            JsonTokenType.Null => null,
            JsonTokenType.String => ReadString(ref reader, name),
            JsonTokenType.StartArray => ReadRawJson(ref reader, line),
            _ => Encoding.UTF8.GetString(reader.ValueSpan),
        };
    }

    private static string ReadRawJson(ref Utf8JsonReader reader, ReadOnlySpan<byte> line)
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
            // The name in the file has an invalid escape, such as half of a surrogate pair, so it can't be a known name.
            return false;
        }
    }

    // Utf8JsonReader.Read checks only the syntax of a string. Invalid UTF-8 and unpaired surrogates are not detected until GetString.
    private static string? ReadString(ref Utf8JsonReader reader, string name)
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
