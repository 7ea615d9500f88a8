using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Labs.Reporting;

/// <summary>Writes JSON for other programs. Characters with a meaning in HTML are escaped.</summary>
internal static class ReportJson
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, NewLine = "\n" };

    public static void Write(Stream stream, JsonObject file) => stream.Write(Encoding.UTF8.GetBytes($"{file.ToJsonString(Indented)}\n"));

    public static JsonArray List(IEnumerable<JsonNode?> items) => new([.. items]);
}
