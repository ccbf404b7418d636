namespace FedActors.Analyses.StudyResults;

/// <summary>Covers all types that contain a result, because each further context would generate its large code again.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(StudyResult))]
[JsonSerializable(typeof(AnalysisResult))]
[JsonSerializable(typeof(FittedNote))]
[JsonSerializable(typeof(FittedCoefficients))]
[JsonSerializable(typeof(SiteResult))]
internal sealed partial class ResultJson : JsonSerializerContext;
