namespace FedActors;

/// <summary>The models of one site. No privacy guarantee covers those that were fitted to its rows.</summary>
/// <param name="Model">
/// The site's personalised model, or the run's model combined with what the site's own rows add; the run's model itself if there
/// is a <see cref="Reason"/>.
/// </param>
/// <param name="Assessment">The answer to "Was it worth joining?", with the scores of the own, global and combined model.</param>
public sealed record SiteModelResult(FederatedModel Model, AnalysisResult Assessment)
{
    /// <summary>The model from the site's rows alone; null if there is a <see cref="Reason"/>.</summary>
    public FederatedModel? Own { get; init; }

    /// <summary>
    /// The global weights with the site's own statistics of batch normalisation, or the model that the strategy has personalised;
    /// null if the site has neither.
    /// </summary>
    public FederatedModel? Personalised { get; init; }

    /// <summary>The scores of <see cref="Model"/> on the site's test rows, if it is <see cref="Personalised"/>.</summary>
    public IReadOnlyDictionary<string, Score> Scores { get; init; } = new Dictionary<string, Score>();

    /// <summary>The model that the assessment recommends. That is usually <see cref="Model"/>.</summary>
    public FederatedModel Recommended { get; init; } = Model;

    /// <summary>Why the site has only the run's model, such as too few rows; otherwise null.</summary>
    public string? Reason { get; init; }
}
