namespace FedActors.Analyses.Privacy;

/// <summary>
/// A round's query. It holds everything that determines the noise. Masks cancel only between sites that answer the same bytes,
/// so a site knows that each honest peer adds as much noise as it does.
/// </summary>
/// <param name="Subject">See <see cref="PrivateStudy.Subject"/>.</param>
/// <param name="Analyses">The query of each analysis, or null if it has finished.</param>
internal sealed record PrivateQuery(
    string Subject, IReadOnlyList<string> Sites, bool IsMasked, int Colluders, int Round, IReadOnlyList<JsonElement?> Analyses)
{
    // With this prefix the query is not JSON, so no site can be made to answer it exactly as part of another run.
    private static ReadOnlySpan<byte> Prefix => "private query 1\n"u8;

    /// <summary>The query of the survey that precedes the analyses; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SurveyQuery? Survey { get; init; }

    /// <summary>What the survey has found; null if the run has none, or until it is complete.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MeasuredScales? Scales { get; init; }

    /// <summary>Another recipe asks other queries, so it is another question.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public PrivateRecipe Recipe { get; init; }

    /// <summary>See <see cref="Study.Core"/>. Sums of one stored answer within different cores would expose it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Core { get; init; }

    /// <summary>The sites in this sum; null if the study has fixed sites.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<PrivateSeat>? Cohort { get; init; }

    public static string DigestOf(params IEnumerable<string> parts) =>
        $"{Sha256Digest.Of(Encoding.UTF8.GetBytes(string.Concat(parts.Select(part => $"{part.Length}:{part}"))))}";

    /// <exception cref="JsonException">The bytes are not a private query.</exception>
    public static PrivateQuery Read(ReadOnlySpan<byte> bytes) =>
        (bytes.StartsWith(Prefix) ? JsonSerializer.Deserialize(bytes[Prefix.Length..], PrivacyJson.Default.PrivateQuery) : null)
        ?? throw new JsonException();

    public byte[] ToBytes() => [.. Prefix, .. JsonSerializer.SerializeToUtf8Bytes(this, PrivacyJson.Default.PrivateQuery)];

    /// <summary>Returns the digest that all queries of a run share. A site pays once for each question.</summary>
    public string Question()
    {
        if (Recipe == PrivateRecipe.Elastic)
        {
            return DigestOf([Subject, $"{IsMasked} recipe {(int)Recipe}", .. Core ?? []]);
        }

        string first = DigestOf([Subject, $"{IsMasked} {Colluders}", .. Sites]);
        return Recipe == PrivateRecipe.First ? first : DigestOf(first, $"recipe {(int)Recipe}");
    }

    /// <summary>Returns the key of a site's stored answer, whoever else is in the sum and whatever the site's stride.</summary>
    public string KeyAnswer(NoisyLayout layout)
    {
        PrivateQuery own = this with { Sites = [], Cohort = null, Round = Survey is null ? 0 : Round };
        return DigestOf($"{Sha256Digest.Of(own.ToBytes())}", $"{layout.Length} {BitConverter.DoubleToInt64Bits(layout.Weight)}");
    }
}

internal sealed record PrivateState(int Round, IReadOnlyList<JsonElement> Analyses)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SurveyState? Survey { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MeasuredScales? Scales { get; init; }

    /// <summary>Null if the study has fixed sites.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public PrivateRoster? Roster { get; init; }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(PrivateQuery))]
[JsonSerializable(typeof(PrivateState))]
[JsonSerializable(typeof(StudyPlan))]
internal sealed partial class PrivacyJson : JsonSerializerContext;
