using System.Text;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using Described = System.ComponentModel.DescriptionAttribute;

namespace Labs.Reporting.Tests;

/// <summary>Writes the JSON schema of result files, for programs that read them.</summary>
internal static class ResultSchema
{
    /// <summary>Writes the schema, in the dialect 2020-12.</summary>
    public static void Write(Stream stream)
    {
        var options = new JsonSchemaExporterOptions { TreatNullObliviousAsNonNullable = true, TransformSchemaNode = Describe };
        var schema = ResultJson.File.GetJsonSchemaAsNode(options).AsObject();
        schema.Insert(0, "$schema", "https://json-schema.org/draft/2020-12/schema");
        schema.Insert(1, "title", ResultFile.Schema);
        schema["properties"]!["schema"]!["const"] = ResultFile.Schema;
        stream.Write(Encoding.UTF8.GetBytes(schema.ToJsonString(ResultJson.File.Options) + "\n"));
    }

    private static JsonNode Describe(JsonSchemaExporterContext context, JsonNode node)
    {
        var type = context.TypeInfo.Type;
        // The exporter knows nothing about values that have a converter.
        if (type == typeof(ulong) || type == typeof(ulong?))
        {
            node = new JsonObject
            {
                ["type"] = type == typeof(ulong) ? "string" : new JsonArray("string", "null"),
                ["pattern"] = "^0x[0-9a-f]{16}$",
            };
        }

        var owner = context.PropertyInfo?.AttributeProvider ?? type;
        var attributes = owner.GetCustomAttributes(typeof(Described), inherit: false);
        if (attributes is [Described attribute]) node.AsObject().Insert(0, "description", attribute.Description);
        return node;
    }
}
