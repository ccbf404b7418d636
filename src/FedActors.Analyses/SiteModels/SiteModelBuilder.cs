namespace FedActors.Analyses.SiteModels;

/// <summary>
/// Combines any built-in model of a table with what a site's own rows add, and assesses the result. See decision 76. A model
/// that reads the past of a series stays global, and keeps its <see cref="DeferredComparison"/>, as do images and text.
/// </summary>
internal sealed class SiteModelBuilder
{
    /// <summary>The site's models from earlier runs, the latest first.</summary>
    public IEnumerable<EarlierSiteModel> Earlier { get; init; } = [];

    /// <summary>The run's study; null if it trained in rounds. Some of its settings need a warning.</summary>
    public StudyPlan? Study { get; init; }

    /// <summary>The fraction of the bound on work that this site may use.</summary>
    public double WorkShare { get; init; } = 1;

    /// <summary>Works on the calling thread. If the model or the rows allow no combination, the result says why.</summary>
    /// <param name="global">The federation's model file.</param>
    public SiteModel Build(byte[] global, OwnRows rows, CancellationToken cancellation) =>
        new(global, TestComparison.None("it is not built yet") with { Assessment = new(SiteModelKind.Global) });
}
