namespace FedActors.Reports.Summaries;

/// <summary>
/// Serialises a run's summary and rounds as single-line JSON with camelCase names. Non-finite numbers become null.
/// </summary>
internal static class RunSummaryJson
{
    public static string Write(RunSummary summary) => JsonSerializer.Serialize(summary, ReportJson.Default.RunSummary);

    internal static string Write(ReportedRound row) => JsonSerializer.Serialize(row, ReportJson.Default.ReportedRound);
}

internal sealed class OutcomeConverter() : JsonStringEnumConverter<RunOutcome>(JsonNamingPolicy.CamelCase);

/// <summary>JSON has no NaN and no infinity: both become null.</summary>
internal sealed class FiniteNumberConverter : JsonConverter<double>
{
    public override double Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.TokenType == JsonTokenType.Null ? double.NaN : reader.GetDouble();

    public override bool HandleNull => true;

    public override void Write(Utf8JsonWriter writer, double value, JsonSerializerOptions options)
    {
        if (double.IsFinite(value))
        {
            writer.WriteNumberValue(value);
        }
        else
        {
            writer.WriteNullValue();
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, Converters = [typeof(FiniteNumberConverter)])]
[JsonSerializable(typeof(RunSummary))]
[JsonSerializable(typeof(ReportedRound))]
[JsonSerializable(typeof(ModelBasis))]
[JsonSerializable(typeof(PrivacyPlan))]
[JsonSerializable(typeof(ExamplePlan))]
internal sealed partial class ReportJson : JsonSerializerContext;
