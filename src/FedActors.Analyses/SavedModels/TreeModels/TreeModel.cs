namespace FedActors.Analyses.SavedModels.TreeModels;

[JsonConverter(typeof(JsonStringEnumConverter<TreeObjective>))]
internal enum TreeObjective
{
    /// <summary>Two classes. The margin is the logit of the label's second level.</summary>
    Logistic,

    /// <summary>Three or more classes, with one margin for each level of the label.</summary>
    Softmax,

    /// <summary>A numeric label. The margin is the prediction.</summary>
    SquaredError,

    /// <summary>A count or an amount. The margin is the logarithm of the prediction.</summary>
    Poisson,
}

/// <summary>
/// A trained ensemble. Each margin is a base margin plus one leaf value from each of that margin's trees, added in order as
/// float32.
/// </summary>
/// <param name="Trees">Tree <c>t</c> contributes to margin <c>t % Outputs</c>.</param>
internal sealed record TreeModel(
    TreeObjective Objective, StudyColumn Label, IReadOnlyList<StudyColumn> Features, float[] BaseMargins,
    [property: JsonConverter(typeof(TreeCodec.Converter))] IReadOnlyList<Tree> Trees)
{
    /// <summary>Feature values are clamped to this magnitude, so that a finite threshold can lie above all of them.</summary>
    public const float MagnitudeMax = 3e38f;

    [JsonIgnore]
    public int Outputs => BaseMargins.Length;

    /// <inheritdoc cref="ModelCard.IsNonNegative"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsNonNegative { get; init; }

    /// <summary>Converts a cell to the value that trees compare: a float32, a level index, or NaN for a missing value.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static float FeatureValue(double cell) =>
        Math.Abs(cell) > MagnitudeMax ? (cell > 0 ? MagnitudeMax : -MagnitudeMax) : (float)cell + 0f;

    public static TreeModel Read(JsonElement json) => json.Deserialize(TreeModelJson.Default.TreeModel) ?? throw new JsonException();

    public JsonElement ToJson() => JsonSerializer.SerializeToElement(this, TreeModelJson.Default.TreeModel);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(TreeModel))]
internal sealed partial class TreeModelJson : JsonSerializerContext;
