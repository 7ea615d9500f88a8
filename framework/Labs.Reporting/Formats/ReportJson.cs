using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Labs.Reporting;

/// <summary>Helpers for the JSON reports that grading services read.</summary>
/// <remarks>These reports contain text from the submission. The serializer's default encoder, which is used here, escapes the characters
/// that have a meaning in HTML.</remarks>
internal static class ReportJson
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, NewLine = "\n" };

    public static void Write(Stream stream, JsonObject file) => stream.Write(Encoding.UTF8.GetBytes($"{file.ToJsonString(Indented)}\n"));

    public static JsonArray List(IEnumerable<JsonNode?> items) => new([.. items]);
}
