namespace FedActors.Data.Schemas;

internal class SchemaConverter : JsonConverter<Schema>
{
    public override Schema Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        using JsonDocument document = JsonDocument.ParseValue(ref reader);
        try
        {
            return Parse(document.RootElement.GetRawText());
        }
        catch (MalformedInputException error)
        {
            throw new JsonException(error.Message);
        }
    }

    public override void Write(Utf8JsonWriter writer, Schema value, JsonSerializerOptions options) => writer.WriteRawValue(SchemaJson.Write(value));

    protected virtual Schema Parse(string json) => SchemaJson.Read(json, "schema");
}

/// <summary>A schema converter that also accepts a partial schema, which lists no columns.</summary>
internal sealed class PartialSchemaConverter : SchemaConverter
{
    protected override Schema Parse(string json) => SchemaJson.ReadPart(json, "schema");
}
