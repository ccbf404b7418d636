using FedActors.Analyses.Features;

namespace FedActors.Analyses.SavedModels.AutoModels;

/// <summary>The winner of a contest, with the plan that computes its features.</summary>
internal sealed record AutoModel(FeaturePlan Plan, PlannedModel Model)
{
    public static AutoModel Read(JsonElement json) =>
        json.Deserialize(AutoModelJson.Default.AutoModel) ?? throw new JsonException();

    public JsonElement ToJson() => JsonSerializer.SerializeToElement(this, AutoModelJson.Default.AutoModel);
}

/// <summary>All that a model file says beside its tensors.</summary>
internal sealed record PlanNote(
    FeaturePlan Plan, Link Link, IReadOnlyList<string>? MissingWords, IReadOnlyDictionary<string, string>? Derived);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(AutoModel))]
[JsonSerializable(typeof(PlanNote))]
internal sealed partial class AutoModelJson : JsonSerializerContext;
