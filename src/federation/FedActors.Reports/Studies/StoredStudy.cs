using System.Text.Json.Serialization;

namespace FedActors.Reports.Studies;

/// <summary>A finished run of analyses, in the form that a seed node returns to operators.</summary>
internal sealed record StoredStudy(StudyResult Result, StudyFacts Facts);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(StoredStudy))]
internal sealed partial class StoredStudyJson : JsonSerializerContext;
