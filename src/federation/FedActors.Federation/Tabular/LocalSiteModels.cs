using FedActors.Analyses.SiteModels;

namespace FedActors.Federation.Tabular;

/// <summary>Builds each site's model of a local or simulated run when it is first asked for. Thread-safe.</summary>
/// <param name="build">Builds the model of the site with the given index.</param>
internal sealed class LocalSiteModels(string[] names, Func<int, CancellationToken, SiteModel> build)
{
    private readonly SiteModel?[] _built = new SiteModel?[names.Length];
    private readonly Lock[] _gates = [.. names.Select(_ => new Lock())];

    public string[] Names => names;

    public IReadOnlyList<(string Site, DeferredComparison Compare)> Comparisons =>
        [.. Names.Select((name, site) => (name, new DeferredComparison((_, cancellation) => Build(site, cancellation).Result)))];

    /// <summary>Combines a built-in model of a table with what each site's own rows add.</summary>
    /// <param name="global">The run's model file.</param>
    public static LocalSiteModels Combine(FederationOptions options, byte[] global, IReadOnlyList<OwnRows> sites)
    {
        var builder = new SiteModelBuilder
        {
            Study = (options as StudyOptions)?.Plan, IsPretrained = options.Model.From is not null,
            WeighsClasses = options.Run.Local.ClassWeights is not null,
        };
        return new([.. sites.Select(site => site.Site)], (site, stop) => builder.Build(global, sites[site], stop));
    }

    /// <param name="site">An index in <see cref="Names"/>.</param>
    public SiteModel Build(int site, CancellationToken cancellation)
    {
        lock (_gates[site])
        {
            return _built[site] ??= build(site, cancellation);
        }
    }
}
