namespace FedActors.Data.Schemas;

/// <summary>A schema as JSON: in model files, on the wire and in the store. What has its default is left out.</summary>
internal static class SchemaJson
{
    /// <summary>One line of JSON; the same schema gives the same bytes.</summary>
    public static string Write(Schema schema) => JsonSerializer.Serialize(SchemaText.Of(schema), SchemaJsonContext.Default.SchemaText);

    /// <summary>Reads what <see cref="Write"/> has written.</summary>
    /// <exception cref="MalformedInputException">It is no schema, or one that contradicts itself.</exception>
    public static Schema Read(string json, string source) => ReadPart(json, source) is { IsPart: false } schema ? schema
        : throw new MalformedInputException(source, "the schema is wrong: it has no column to learn from.");

    /// <summary>The same of what a person has written, who may leave the columns to the sites.</summary>
    /// <exception cref="MalformedInputException">It is no schema, or one that contradicts itself.</exception>
    public static Schema ReadPart(string json, string source)
    {
        try
        {
            SchemaText text = JsonSerializer.Deserialize(json, SchemaJsonContext.Default.SchemaText) ?? throw new JsonException("null is no schema.");
            return text.ToSchema().Validated(source);
        }
        catch (JsonException error)
        {
            throw new MalformedInputException(source, $"the schema cannot be read: {error.Message}");
        }
    }
}
