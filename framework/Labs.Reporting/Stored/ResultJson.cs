using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Labs.Reporting;

/// <summary>Defines how a <see cref="StoredResult"/>, the result of grading a submission, is serialized to a JSON file.</summary>
/// <remarks>These options are part of the file format. Always go through <see cref="File"/>, because the generated <c>Default</c> context
/// lacks them.</remarks>
[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(StoredResult))]
internal sealed partial class ResultJson : JsonSerializerContext
{
    public static JsonTypeInfo<StoredResult> File { get; } = new ResultJson(new JsonSerializerOptions
    {
        WriteIndented = true,
        NewLine = "\n",
        // Keeps the texts of failures readable. Characters such as < need no escaping, because the file is never embedded in a web page.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        RespectNullableAnnotations = true,
        Converters =
        {
            new HexConverter(),
            new JsonStringEnumConverter<TestVerdict>(JsonNamingPolicy.CamelCase, allowIntegerValues: false),
        },
    }).StoredResult;

    /// <summary>Stores every <c>ulong</c> (seeds and hashes) as a string of <c>0x</c> and 16 hex digits, because many JSON parsers can't
    /// read a 64-bit integer exactly.</summary>
    private sealed class HexConverter : JsonConverter<ulong>
    {
        public override ulong Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetString() is ['0', 'x', .. var digits]
            && ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong number)
                ? number
                : throw new JsonException();

        public override void Write(Utf8JsonWriter writer, ulong value, JsonSerializerOptions options) =>
            writer.WriteStringValue(Hex.Format(value));
    }
}
