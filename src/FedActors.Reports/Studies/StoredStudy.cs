using System.Text.Json.Serialization;

namespace FedActors.Reports.Studies;

/// <summary>A finished run of analyses, as a seed node returns it to operators.</summary>
internal sealed record StoredStudy(StudyResult Result, StudyFacts Facts);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(StoredStudy))]
internal sealed partial class StoredStudyJson : JsonSerializerContext;
