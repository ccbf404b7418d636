using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;

namespace FedActors.Network.Server;

/// <summary>Collects the schemas of an OpenAPI document. Each is derived from the contract that serialises its type.</summary>
internal sealed class JsonSchemas
{
    private static readonly JsonSchemaExporterOptions Options = new()
    {
        TreatNullObliviousAsNonNullable = true, TransformSchemaNode = Correct,
    };

    // How FieldConverters writes the fields of the wire's records. The exporter cannot see into a converter.
    private static readonly Dictionary<Type, string> ConvertedTypes = new()
    {
        [typeof(int)] = "integer", [typeof(long)] = "integer", [typeof(ClientId)] = "integer", [typeof(RoundNumber)] = "integer",
        [typeof(bool)] = "boolean", [typeof(string)] = "string", [typeof(Sha256Digest)] = "string",
    };

    /// <summary>The schemas by name, for <c>components.schemas</c>.</summary>
    public JsonObject All { get; } = [];

    /// <summary>Adds a type's schema, and returns a reference to it.</summary>
    public JsonObject ReferenceTo(JsonTypeInfo contract)
    {
        string name = contract.Type.GenericTypeArguments is [var item] ? $"{item.Name}List" : contract.Type.Name;
        string place = $"#/components/schemas/{name}";

        // The exporter's references are relative to the schema, and OpenAPI's to the document.
        All[name] ??= JsonNode.Parse(contract.GetJsonSchemaAsNode(Options).ToJsonString()
            .Replace("\"$ref\":\"#", $"\"$ref\":\"{place}", StringComparison.Ordinal));
        return new JsonObject { ["$ref"] = place };
    }

    private static JsonNode Correct(JsonSchemaExporterContext context, JsonNode schema)
    {
        Type type = context.TypeInfo.Type;
        if (type == typeof(JsonDocument))
        {
            return new JsonObject { ["type"] = "object" };
        }

        if (context.PropertyInfo is { CustomConverter: not null }
            && ConvertedTypes.TryGetValue(Nullable.GetUnderlyingType(type) ?? type, out string? written))
        {
            return new JsonObject { ["type"] = written };
        }

        // The exporter omits null from a nullable number that can also be "NaN" (dotnet/runtime#129432).
        if ((type == typeof(double?) || type == typeof(float?)) && schema is JsonObject number
            && number["anyOf"] is JsonArray forms)
        {
            forms.Add((JsonNode)new JsonObject { ["type"] = "null" });
        }

        return schema;
    }
}
