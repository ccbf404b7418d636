using FedActors.Analyses.SiteModels;

namespace FedActors.Federation.SiteEvaluation;

/// <summary>Builds each site's model of a local or simulated run when it is first asked for. Thread-safe.</summary>
/// <param name="global">The run's model file.</param>
internal sealed class LocalSiteModels(FederationOptions options, byte[] global, IReadOnlyList<OwnRows> sites)
{
    private readonly SiteModel?[] _built = new SiteModel?[sites.Count];
    private readonly SiteModelBuilder _builder = new()
    {
        Study = (options as StudyOptions)?.Plan, IsPretrained = options.Model.From is not null,
        WeighsClasses = options.Run.Local.ClassWeights is not null,
    };

    public string[] Names { get; } = [.. sites.Select(site => site.Site)];

    public IReadOnlyList<(string Site, DeferredComparison Compare)> Comparisons =>
        [.. Names.Select((name, site) => (name, new DeferredComparison((_, cancellation) => Build(site, cancellation).Result)))];

    /// <param name="site">An index in <see cref="Names"/>.</param>
    public SiteModel Build(int site, CancellationToken cancellation)
    {
        lock (sites[site])
        {
            return _built[site] ??= _builder.Build(global, sites[site], cancellation);
        }
    }
}
