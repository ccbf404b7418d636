namespace FedActors.Analyses.Results;

/// <summary>How an ensemble of trees was trained.</summary>
/// <param name="Iterations">The number of iterations that the run completed. Each grows one tree, or one per class.</param>
/// <param name="Kept">The number of those iterations that are in the model, which early stopping can reduce.</param>
/// <param name="Importance">All features, the most important first.</param>
internal sealed record TrainingResult(int Iterations, int Kept, IReadOnlyList<FeatureImportance> Importance)
{
    /// <summary>The test metric that selected <see cref="Kept"/>, or null.</summary>
    public string? BestBy { get; init; }

    /// <summary>The number of test rows behind <see cref="Curves"/>.</summary>
    public long TestRows { get; init; }

    /// <summary>
    /// Each test metric after 0, 1, 2, ... iterations, by its name in <c>run.best-by</c>; null without test rows.
    /// </summary>
    public IReadOnlyDictionary<string, double[]>? Curves { get; init; }
}

/// <param name="Share">The feature's fraction of the gain of all features.</param>
/// <param name="Gain">The total loss reduction of the splits on the feature.</param>
internal sealed record FeatureImportance(string Feature, double Share, double Gain, int Splits);
