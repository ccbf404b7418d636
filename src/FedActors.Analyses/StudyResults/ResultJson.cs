namespace FedActors.Analyses.StudyResults;

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(StudyResult))]
[JsonSerializable(typeof(AnalysisResult))]
internal sealed partial class ResultJson : JsonSerializerContext;
