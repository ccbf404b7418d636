namespace FedActors.Analyses.Results;

/// <summary>A summary of the training of a tree ensemble.</summary>
/// <param name="Iterations">
/// The number of iterations that the run completed. Each iteration grows one tree, or one tree per class.
/// </param>
/// <param name="Kept">The number of completed iterations that the model retains. Early stopping can reduce this number.</param>
/// <param name="Importance">All features, the most important first.</param>
internal sealed record TrainingResult(int Iterations, int Kept, IReadOnlyList<FeatureImportance> Importance)
{
    /// <summary>The test metric that determined <see cref="Kept"/>, or null if no metric was used.</summary>
    public string? BestBy { get; init; }

    /// <summary>The number of test rows from which <see cref="Curves"/> was computed.</summary>
    public long TestRows { get; init; }

    /// <summary>
    /// Each test metric after 0, 1, 2, ... iterations, keyed by the name that <c>run.best-by</c> accepts; null if there are no
    /// test rows.
    /// </summary>
    public IReadOnlyDictionary<string, double[]>? Curves { get; init; }

    /// <summary>How an automatic run chose its number of trees; otherwise null.</summary>
    public TreeChoice? Choice { get; init; }

    /// <summary>How <c>model.kind = auto</c> has chosen the model; null for boosted trees.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ContestResult? Contest { get; init; }

    /// <summary>A forecast's test errors by the steps since its origin; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<StepError>? Steps { get; init; }

    /// <summary>The length of one of those steps, such as "1 day".</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? StepLength { get; init; }

    /// <summary>How far the run got, or null if it finished.</summary>
    public PartialTrees? Partial { get; init; }

    /// <summary>How good the final model is; null in partial results and in those of earlier releases.</summary>
    public ModelSummary? Summary { get; init; }
}

/// <summary>The RMSE, or for classes the error rate, of the model and the simple methods in a range of steps.</summary>
internal sealed record StepError(
    int First, int Last, long Rows, double Model, double LastValue, double? LastSeason, double? Smoothing);

/// <summary>The completed and the planned iterations of a run that ended without a final result.</summary>
internal sealed record PartialTrees(int Trees, int TreesMax)
{
    /// <summary>A contest has no planned number of trees.</summary>
    public static PartialTrees OfContest { get; } = new(0, 0);

    /// <summary>Whether the numbers count the steps of a private model.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool CountsSteps { get; init; }

    public string DescribeProgress() => $"{Trees} of {TreesMax} {(CountsSteps ? "steps" : "trees")}";

    public string Notice() => this == OfContest
        ? "This model is partial: it is the best one that was complete when its run ended, and it has no test scores."
        : $"This model is partial: it was saved after {DescribeProgress()}.";
}

/// <param name="Share">The feature's fraction of the total gain of all features.</param>
/// <param name="Gain">
/// The total loss reduction of the splits on the feature, or after a contest, the rise of the loss without it.
/// </param>
internal sealed record FeatureImportance(string Feature, double Share, double Gain, int Splits);
