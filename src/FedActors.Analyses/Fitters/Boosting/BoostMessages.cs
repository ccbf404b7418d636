using FedActors.Analyses.Fitters.Histograms;
using FedActors.Analyses.Pooling.Binning;

namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>
/// The seed node's state during training. Training counts the labels, searches for bin edges, and then grows the trees.
/// </summary>
/// <param name="Step">The number of completed rounds.</param>
/// <param name="Labels">The label counts, or null before the first round.</param>
/// <param name="Searches">
/// One search for each numeric feature that has no configured edges; null except during the edge search.
/// </param>
/// <param name="Training">The progress of training, or null until the bin edges are known.</param>
internal sealed record BoostState(int Step, LabelCensus? Labels, EdgeSearch[]? Searches, TrainingState? Training)
{
    /// <summary>The choice of the number of trees so far; null unless the run is automatic.</summary>
    public TreeChoice? Choice { get; init; }

    /// <summary>The trial models; null unless the run is automatic.</summary>
    public FoldTrial[]? Trials { get; init; }

    /// <summary>The number of validation losses that every trial has, counting the one before the first tree.</summary>
    [JsonIgnore]
    public int Scored =>
        Trials?.Min(trial => trial.Training?.Iteration + (trial.Training is { StartsIteration: true } ? 0 : 1)) ?? 0;

    /// <inheritdoc cref="TrainingState.IterationsMin"/>
    [JsonIgnore]
    public int IterationsMin => Math.Max(Training!.IterationsMin, Trials?.Max(trial => trial.Training?.IterationsMin) ?? 0);
}

/// <summary>A model that grows without one fold of the training rows.</summary>
/// <param name="Rows">The number of validation rows in that fold, at all sites.</param>
/// <param name="Sites">The number of sites that score those rows.</param>
/// <param name="Training">The model's progress, or null until the bin edges are known.</param>
internal sealed record FoldTrial(int Fold, long Rows, int Sites, TrainingState? Training = null);

internal sealed record TrialQuery(int Fold, LevelQuery Level);

/// <summary>The progress of training. The string properties are keys in the study's <see cref="PageStore"/>.</summary>
/// <param name="Setup">The key of the <see cref="BoostSetup"/>.</param>
internal sealed record TrainingState(string Setup)
{
    /// <summary>The number of finished iterations of this run.</summary>
    public int Iteration { get; init; }

    /// <summary>The key of the head of the linked list of finished trees. The list has one item per iteration.</summary>
    public string? Trees { get; init; }

    /// <summary>
    /// The key of the head of the linked list of test metrics. The list has one item for the initial model and one per
    /// iteration.
    /// </summary>
    public string? History { get; init; }

    /// <summary>The trees that are still growing, or null if no more trees will be grown.</summary>
    public GrowthState? Growth { get; init; }

    /// <summary>The growing trees of the following iterations; null unless the trees are staggered.</summary>
    public GrowthState[]? Later { get; init; }

    /// <summary>Null if the study has fixed sites.</summary>
    public CohortState? Cohort { get; init; }

    /// <summary>The fewest iterations with which the model has learnt from every newcomer.</summary>
    [JsonIgnore]
    public int IterationsMin => Cohort?.IterationsMin ?? 0;

    /// <summary>
    /// Whether the next query is the first of its iteration. Such a query delivers the previous iteration's trees and requests
    /// test metrics.
    /// </summary>
    public bool StartsIteration { get; init; }

    /// <summary>Whether the next query includes the setup and all trees, which is necessary if a site is missing them.</summary>
    public bool Resends { get; init; }

    public int BestIteration { get; init; }

    /// <summary>The best test metric so far, negated if smaller values are better; null if no metric has been recorded.</summary>
    public double? BestValue { get; init; }
}

/// <summary>A query to the sites during training. If all properties are null, the query requests label counts.</summary>
internal sealed record BoostQuery(BinningQuery? Binning, LevelQuery? Level)
{
    /// <summary>The queries for trial models, which may come with or without <see cref="Level"/>.</summary>
    public TrialQuery[]? Trials { get; init; }
}

/// <param name="LabelBound">
/// The bound on label magnitudes that is used to sum the labels in fixed point, or null if the sum is not needed.
/// </param>
internal sealed record BinningQuery(EdgeQuery[] Columns, double? LabelBound);

/// <summary>
/// A request for histograms and, at the start of an iteration, test metrics. The trees in the request contain no node
/// statistics.
/// </summary>
/// <param name="Length">The number of int64 values in the answer.</param>
/// <param name="Growing">The unfinished trees.</param>
/// <param name="Nodes">The requested nodes, as pairs of an output index and a node index in that output's tree.</param>
internal sealed record LevelQuery(int Step, int Iteration, int Length, byte[] Growing, int[] Nodes, bool AsksMetrics)
{
    /// <summary>The trees of the previous iteration, or null if an earlier query delivered them.</summary>
    public byte[]? Previous { get; init; }

    /// <summary>
    /// The training setup, sent together with <see cref="Ensemble"/> to sites that are starting or have restarted.
    /// </summary>
    public BoostSetup? Setup { get; init; }

    /// <summary>All finished trees, including those of any earlier model that the run continues from.</summary>
    public byte[]? Ensemble { get; init; }

    /// <summary>One for each unfinished iteration. If set, they replace <see cref="Growing"/> and <see cref="Nodes"/>.</summary>
    public LaneQuery[]? Lanes { get; init; }

    /// <summary>Whether a straggler may answer for a sample of its rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSampled { get; init; }

    /// <summary>Whether the answer begins with a <see cref="CohortCensus"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AsksCensus { get; init; }

    /// <summary>
    /// The latest of <see cref="CohortState.Intercepts"/>, or all of them with <see cref="Setup"/>. If set, the metrics without
    /// the newest trees precede the usual ones.
    /// </summary>
    public float[][]? Intercepts { get; init; }
}

[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(BoostSetup))]
internal sealed partial class BoostJson : JsonSerializerContext;
