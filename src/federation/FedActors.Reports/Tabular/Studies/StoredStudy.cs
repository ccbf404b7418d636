namespace FedActors.Reports.Tabular.Studies;

/// <summary>A finished run of analyses, in the form that a seed node returns to operators.</summary>
[JsonConverter(typeof(Converter))]
internal sealed record StoredStudy(StudyResult Result, StudyFacts Facts)
{
    /// <summary>Leaves the result to <see cref="ResultJson"/>, so that its code is generated only once.</summary>
    internal sealed class Converter : JsonConverter<StoredStudy>
    {
        public override StoredStudy Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonElement.ParseValue(ref reader) is { ValueKind: JsonValueKind.Object } study
            && study.TryGetProperty("result", out JsonElement result) && study.TryGetProperty("facts", out JsonElement facts)
                ? new(result.Deserialize(ResultJson.Default.StudyResult)!, facts.Deserialize(StoredStudyJson.Default.StudyFacts)!)
                : throw new JsonException("A study must have a result and facts.");

        public override void Write(Utf8JsonWriter writer, StoredStudy value, JsonSerializerOptions options)
        {
            writer.WriteStartObject();
            writer.WritePropertyName("result");
            JsonSerializer.Serialize(writer, value.Result, ResultJson.Default.StudyResult);
            writer.WritePropertyName("facts");
            JsonSerializer.Serialize(writer, value.Facts, StoredStudyJson.Default.StudyFacts);
            writer.WriteEndObject();
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(StoredStudy))]
[JsonSerializable(typeof(StudyFacts))]
internal sealed partial class StoredStudyJson : JsonSerializerContext;
