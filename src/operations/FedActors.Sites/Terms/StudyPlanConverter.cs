namespace FedActors.Sites.Terms;

/// <summary>
/// Writes the kinds of a private plan with a prefix. A node of an earlier release would ignore the privacy settings, but it
/// declines an unknown kind before it reads any data.
/// </summary>
internal sealed class StudyPlanConverter : JsonConverter<StudyPlan>
{
    private const string Prefix = $"{PersonPrivacy.Name}/";

    public override StudyPlan Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => Renamed(
        JsonSerializer.Deserialize(ref reader, AgreementJson.Default.StudyPlan)!,
        kind => kind.StartsWith(Prefix, StringComparison.Ordinal) ? kind[Prefix.Length..] : throw new JsonException());

    public override void Write(Utf8JsonWriter writer, StudyPlan value, JsonSerializerOptions options) =>
        JsonSerializer.Serialize(writer, Renamed(value, kind => Prefix + kind), AgreementJson.Default.StudyPlan);

    private static StudyPlan Renamed(StudyPlan plan, Func<string, string> rename) => plan.Privacy is null ? plan
        : plan with { Analyses = [.. plan.Analyses.Select(analysis => analysis with { Kind = rename(analysis.Kind) })] };
}
