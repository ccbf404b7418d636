using FedActors.Analyses.Privacy;

namespace FedActors.Computations.InProcess;

/// <summary>
/// The aggregator side and site side of a study that runs in one process. Columns are merged as on a cluster, but without
/// disclosure thresholds or site policies.
/// </summary>
internal sealed class LocalStudy
{
    private readonly FederationOptions _options;
    private readonly (string Site, StudyTable Table)[] _sites;
    private readonly Func<int, string>? _regionOf;
    private readonly IQueryAnswerer[]? _private;
    private readonly ConcurrentDictionary<(int Site, string Name), AnalysisResult> _kept = new();
    private readonly ConcurrentDictionary<int, DeferredComparison> _deferred = new();

    /// <param name="options">The run's options, in which it has already been decided whether secure aggregation is used.</param>
    /// <param name="regionOf">The name of each site's region, indexed by site; null if there are no regions.</param>
    /// <exception cref="AgreementException">The tables are incompatible.</exception>
    /// <exception cref="AnalysisFailedException">An analysis does not match the tables' columns.</exception>
    public LocalStudy(
        FederationOptions options, AnalysisNeeds needs, IEnumerable<(string Site, StudyTable Table)> sites,
        Func<int, string>? regionOf = null, IReadOnlyList<PrivateTable>? people = null)
    {
        (_options, _sites, _regionOf) = (options, [.. sites], regionOf);
        if (options.PrivateStudy() is { } run)
        {
            Study = regionOf is not null ? throw new AgreementException("person-privacy does not support regions. Remove them.")
                : run.For([.. _sites.Select(each => each.Site)], options.Run.Encryption is not null,
                    options.Rehearsed.Select(site => site.Rules.ChooseColluders(run.Plan))
                        .DefaultIfEmpty(run.Privacy.Colluders ?? PersonPrivacy.ColludersDefault).Max());
            bool hasGroups = options.ReadsSiteData
                ? options.Rehearsed.All(site => site.Own.Data.Csv.Table.Group is not null)
                : options.Data.Csv.Table.Group is not null;
            Study = Study with { Privacy = Study.Privacy! with { HasGroups = hasGroups } };
            Study = options.Run.SelectsAll ? PrivateCore.Choose(run, Study, [.. Study.Sites.Select(StatePrivateTerms)]) : Study;
            Source = options.QueriesFor(Study with { Observe = report => Observe?.Invoke(report) });
            ISecretRandomness FindNoise(int site) => options.Rehearsed.ElementAtOrDefault(site)?.Noise ?? SystemRandomness.Instance;
            _private = [.. people!.Select((table, site) =>
                new PrivateAnswerer(run, Study with { OwnPlace = site }, table, FindNoise(site), _ => AnswerBook.InMemory())
                {
                    Site = Study.Sites[site],
                })];
            return;
        }

        (string, SiteTable)[] described = [.. _sites.Select(each =>
            (each.Site, StudyDescription.Of(each.Table, cellMin: 1) with { Consent = FindConsent(each.Site) }))];
        described = regionOf is null ? described : [.. described.Index().GroupBy(each => regionOf(each.Index), each => each.Item)
            .Select(region => (region.Key, StudyDescription.OfRegion(region)))];
        Study = StudyMerge.Run(options.Study!, needs, described) with { IsMasked = options.Run.Encryption is not null, Seed = options.Seed };
        Study = Study with { Core = options.Run.SelectsAll ? StudyCore.Choose(described, Study.IsMasked) : null };
        Source = options.SourceFor(Study with { Observe = report => Observe?.Invoke(report) });
    }

    public Study Study { get; }

    public IStudySource Source { get; }

    /// <inheritdoc cref="Study.Observe"/>
    public Action<IterationReport>? Observe { get; set; }

    public int SiteCount => _sites.Length;

    /// <summary>The results that would stay at each site if the study ran on a cluster.</summary>
    public IReadOnlyList<(string Site, AnalysisResult Result)> Kept =>
        [.. _kept.OrderBy(each => each.Key.Name, StringComparer.Ordinal).ThenBy(each => each.Key.Site).Select(each => (_sites[each.Key.Site].Site, each.Value))];

    /// <summary>The comparisons with their own models that the sites can make once the run has ended.</summary>
    public IReadOnlyList<(string Site, DeferredComparison Compare)> Deferred =>
        [.. _deferred.OrderBy(each => each.Key).Select(each => (_sites[each.Key].Site, each.Value))];

    public int Threads => _options.ThreadCount;

    public long RowsOf(ClientId site) => Math.Max(1, _sites[site.Value].Table.Rows);

    public IQueryAnswerer AnswererOf(ClientId site) => _private?[site.Value] ?? new StudyAnswerer(
        _options.Study!, _options.Methods, _sites[site.Value].Table, new StudySite(_regionOf?.Invoke(site.Value) ?? _sites[site.Value].Site)
        {
            IsMasked = Study.IsMasked,
            Threads = new PoolRangeRunner(Math.Max(1, _options.ThreadCount / SiteCount)),
            Permissions = Enum.GetValues<SitePermissions>().Aggregate((all, one) => all | one),
            Keep = result => _kept[(site.Value, result.Name ?? result.Title)] = result,
            Defer = SiteCount > 1 && _options.Study!.ComparesOnTestRows() ? compare => _deferred[site.Value] = compare : null,
            Explain = error => $"{error.GetType().Name}: {error.Message}",
        });

    private (string, SiteTable) StatePrivateTerms(string site)
    {
        bool reliesOnMasks = _options.Rehearsed.Any(each => each.Name == site && PrivateCore.ReliesOnMasks(each.Rules));
        return (site, new SiteTable("", []) { Consent = PrivateCore.ReadConsent(FindConsent(site), reliesOnMasks) });
    }

    /// <summary>The author of a run file holds the tables that it names, and so consents for them.</summary>
    private SiteConsent FindConsent(string site) =>
        _options.Rehearsed.FirstOrDefault(each => each.Name == site) is { } real ? SiteConsent.Read(real.Rules) : SiteConsent.Given;
}
