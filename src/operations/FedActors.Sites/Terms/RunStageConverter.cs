namespace FedActors.Sites.Terms;

/// <summary>Writes a stage in kebab case. A stage of a later release is read as <see cref="Unknown"/>.</summary>
internal sealed class RunStageConverter : JsonConverter<RunStage>
{
    public const RunStage Unknown = (RunStage)(-1);

    private static readonly Dictionary<string, RunStage> Stages = Enum.GetValues<RunStage>().ToDictionary(Name);

    public override RunStage Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        Stages.GetValueOrDefault(reader.GetString() ?? "", Unknown);

    public override void Write(Utf8JsonWriter writer, RunStage value, JsonSerializerOptions options) =>
        writer.WriteStringValue(Name(value));

    private static string Name(RunStage stage) => JsonNamingPolicy.KebabCaseLower.ConvertName($"{stage}");
}
