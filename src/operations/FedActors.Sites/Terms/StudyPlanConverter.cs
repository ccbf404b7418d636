namespace FedActors.Sites.Terms;

/// <summary>
/// Writes the kinds of a private plan with a prefix. A node of an earlier release would ignore the privacy settings, but it
/// declines an unknown kind before it reads any data.
/// </summary>
internal sealed class StudyPlanConverter : JsonConverter<StudyPlan>
{
    private const string Prefix = $"{PersonPrivacy.Name}/";

    // Releases that know only the first prefix would ignore person-privacy.numbers.
    private const string ScalesPrefix = "measured/";

    public override StudyPlan Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => Renamed(
        JsonSerializer.Deserialize(ref reader, AgreementJson.Default.StudyPlan)!,
        (kind, prefix) => kind.StartsWith(prefix, StringComparison.Ordinal) ? kind[prefix.Length..] : throw new JsonException());

    public override void Write(Utf8JsonWriter writer, StudyPlan value, JsonSerializerOptions options) =>
        JsonSerializer.Serialize(writer, Renamed(value, (kind, prefix) => prefix + kind), AgreementJson.Default.StudyPlan);

    private static StudyPlan Renamed(StudyPlan plan, Func<string, string, string> rename)
    {
        if (plan.Privacy is null)
        {
            return plan;
        }

        string prefix = plan.Privacy.Numbers is null ? Prefix : Prefix + ScalesPrefix;
        return plan with { Analyses =
            [.. plan.Analyses.Select(analysis => analysis with { Kind = rename(analysis.Kind, prefix) })] };
    }
}
