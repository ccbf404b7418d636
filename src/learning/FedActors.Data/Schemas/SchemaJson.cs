namespace FedActors.Data.Schemas;

/// <summary>
/// Converts a schema to and from the JSON used in model files, messages and the store. Default values are omitted.
/// </summary>
internal static class SchemaJson
{
    /// <summary>Serialises a schema as one line of JSON. The same schema always gives the same bytes.</summary>
    public static string Write(Schema schema) => JsonSerializer.Serialize(SchemaText.Of(schema), SchemaJsonContext.Default.SchemaText);

    /// <summary>Reads a complete schema, as written by <see cref="Write"/>.</summary>
    /// <exception cref="MalformedInputException">The JSON is not a valid schema.</exception>
    public static Schema Read(string json, string source) => ReadPart(json, source) is { IsPart: false } schema ? schema
        : throw new MalformedInputException(source, "the schema is invalid: it has no feature column.");

    /// <summary>Reads a hand-written schema, which may be partial and list no columns.</summary>
    /// <exception cref="MalformedInputException">The JSON is not a valid schema.</exception>
    public static Schema ReadPart(string json, string source)
    {
        try
        {
            SchemaText text = JsonSerializer.Deserialize(json, SchemaJsonContext.Default.SchemaText) ?? throw new JsonException(
                "the schema must not be null.");
            return text.ToSchema().Validated(source);
        }
        catch (JsonException error)
        {
            throw new MalformedInputException(source, $"the schema cannot be read: {error.Message}");
        }
    }
}
