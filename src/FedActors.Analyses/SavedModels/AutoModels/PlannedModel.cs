using FedActors.Analyses.Features;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SavedModels.AutoModels;

/// <summary>
/// A model over a feature plan. A margin is the sum of the series' level, a constant, a linear model and boosted trees. Any part
/// can be absent, so every candidate of a contest and every average of them has this form.
/// </summary>
/// <param name="Weights">The linear model's weights in units of the margin, output by output; empty if it has none.</param>
/// <param name="Trees">Tree <c>t</c> contributes to margin <c>t % Outputs</c>.</param>
internal sealed record PlannedModel(
    Link Link, float[] BaseMargins, float[] Weights,
    [property: JsonConverter(typeof(TreeCodec.Converter))] IReadOnlyList<Tree> Trees)
{
    /// <summary>In a plan with smoothing, the forecast to which the margin is added, in units of the series' error.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public SimpleMethod Start { get; init; }

    /// <summary>The scale of a forecast's errors in those units; null unless it has been measured on validation rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public float? ErrorScale { get; init; }

    /// <summary>Whether the model reads no feature.</summary>
    [JsonIgnore]
    public bool IsSimple => Weights is [] && Trees is [];

    /// <summary>Returns the forecast that corrects nothing.</summary>
    public static PlannedModel CreateSimple(SimpleMethod method) => new(Link.Identity, [0], [], []) { Start = method };

    /// <summary>Returns the model whose margins are the means of some models' margins. They have the same constants.</summary>
    public static PlannedModel Average(params PlannedModel[] models)
    {
        float[][] linear = [.. models.Select(model => model.Weights).Where(weights => weights is not [])];
        return models[^1] with
        {
            Weights = [.. linear.FirstOrDefault([]).Select((_, at) => linear.Sum(weights => weights[at]) / models.Length)],
            Trees = [.. models.SelectMany(model => model.Trees).Select(tree => tree.MapLeaves(value => value / models.Length))],
        };
    }

    /// <summary>Returns the weighted mean of two models with the same constants, of which only the second is linear.</summary>
    public static PlannedModel Blend(PlannedModel trees, PlannedModel stacked, float treesWeight)
    {
        PlannedModel rest = stacked.Scale(1 - treesWeight);
        return stacked with { Weights = rest.Weights, Trees = [.. trees.Scale(treesWeight).Trees, .. rest.Trees] };
    }

    /// <summary>Returns the model whose margins are a multiple of this one's.</summary>
    public PlannedModel Scale(float factor) => this with
    {
        BaseMargins = Array.ConvertAll(BaseMargins, margin => factor * margin),
        Weights = Array.ConvertAll(Weights, weight => factor * weight),
        Trees = [.. Trees.Select(tree => tree.MapLeaves(value => factor * value))],
    };

    /// <summary>Removes the nodes' statistics, which would disclose other sites' rows.</summary>
    public PlannedModel ForSites() => this with { Trees = new EncodedTrees(TreeCodec.ForSites(Trees)) };

    /// <summary>Returns a copy for one use. This model's trees stay encoded, if they are.</summary>
    public PlannedModel Decode() => Trees is EncodedTrees encoded ? this with { Trees = TreeCodec.Decode(encoded.Bytes) } : this;

    /// <summary>Returns the columns that the trees read.</summary>
    public static StudyColumn[] ListTreeColumns(FeaturePlan plan) =>
    [
        .. from at in plan.SelectForTrees()
           let levels = plan.Features[at].Levels
           select new StudyColumn(
               PlannedRows.NameOf(at), levels > 0 ? [.. Enumerable.Range(0, levels).Select(level => $"{level}")] : null),
    ];
}
