namespace FedActors.Data.Schemas;

/// <summary>The JSON serialisation options for <see cref="SchemaText"/>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.KebabCaseLower, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
    RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true, Converters = [typeof(PlainText)])]
[JsonSerializable(typeof(SchemaText))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(double))]
internal sealed partial class SchemaJsonContext : JsonSerializerContext;
