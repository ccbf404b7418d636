using FedActors.Analyses.Privacy;

namespace FedActors.Computations.InProcess;

/// <summary>
/// The aggregator side and site side of a study that runs in one process. Columns are merged as on a cluster, but of
/// a site's policy only its consent and its <see cref="RehearsedSite.StudyCellMin"/> apply.
/// </summary>
internal sealed class LocalStudy
{
    private readonly FederationOptions _options;
    private readonly (string Site, StudyTable Table)[] _sites;
    private readonly Func<int, string>? _regionOf;
    private readonly IQueryAnswerer[]? _private;
    private readonly ConcurrentDictionary<(int Site, string Name), AnalysisResult> _kept = new();
    private readonly ConcurrentDictionary<int, DeferredComparison> _deferred = new();

    // A private study has declared its columns, so its newcomers add nothing to them.
    private readonly Dictionary<string, StudyAddition?> _newcomers = [];

    /// <param name="options">The run's options, in which it has already been decided whether secure aggregation is used.</param>
    /// <param name="regionOf">The name of each site's region, indexed by site; null if there are no regions.</param>
    /// <param name="late">The sites without which the study begins; null for none.</param>
    /// <exception cref="AgreementException">The tables are incompatible.</exception>
    /// <exception cref="AnalysisFailedException">An analysis does not match the tables' columns.</exception>
    public LocalStudy(
        FederationOptions options, AnalysisNeeds needs, IEnumerable<(string Site, StudyTable Table)> sites,
        Func<int, string>? regionOf = null, IReadOnlyList<PrivateTable>? people = null, LateSites? late = null)
    {
        (_options, _sites, _regionOf) = (options, [.. sites], regionOf);
        string[] all = [.. _sites.Select(each => each.Site)];
        Names = regionOf is null ? all : [.. Enumerable.Range(0, SiteCount).Select(regionOf).Distinct()];
        PrivateStudy? run = options.PrivateStudy();
        Study Agree(string[] founders) => run is null ? AgreeOnColumns(needs, founders) : AgreeOnNoise(run, founders);
        Study = Agree([.. all.Except(late?.Sites ?? [])]);
        if (late is not null)
        {
            // Two sites begin under masks only if both have consented. Otherwise the run keeps waiting.
            bool needsMore = Study.IsMasked && Study.Sites.Count < Study.MaskedSitesMin;
            Study = needsMore ? Agree(all) : ReviewNewcomers(Study, late);
        }

        Source = options.QueriesFor(Study with
        {
            Observe = report => Observe?.Invoke(report), Widen = (study, site) => _newcomers[site]?.Widen(study) ?? study,
        });
        _private = run is null ? null : [.. people!.Select((table, site) => AnswerPrivately(run, table, site))];
    }

    /// <summary>The names of the regions if there are any, and otherwise of all sites, by number.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>The late sites that the study admits.</summary>
    public IEnumerable<string> Newcomers => _newcomers.Keys;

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
            CellMin = FindCellMin(_sites[site.Value].Site),
            Threads = new PoolRangeRunner(Math.Max(1, _options.ThreadCount / SiteCount)),
            Permissions = Enum.GetValues<SitePermissions>().Aggregate((all, one) => all | one),
            Keep = result => _kept[(site.Value, result.Name ?? result.Title)] = result,
            Defer = SiteCount > 1 && _options.Study!.ComparesOnTestRows() ? compare => _deferred[site.Value] = compare : null,
            Explain = error => $"{error.GetType().Name}: {error.Message}",
        });

    private Study AgreeOnColumns(AnalysisNeeds needs, string[] founders)
    {
        (string, SiteTable)[] described = [.. founders.Select(site => (site, Describe(site)))];
        described = _regionOf is null ? described : [.. described.Index()
            .GroupBy(each => _regionOf(each.Index), each => each.Item)
            .Select(region => (region.Key, StudyDescription.OfRegion(region)))];
        bool isMasked = _options.Run.Encryption is not null;
        return StudyMerge.Run(_options.Study!, needs, described) with
        {
            IsMasked = isMasked, Seed = _options.Seed,
            Core = _options.Run.SelectsAll ? StudyCore.Choose(described, isMasked) : null,
        };
    }

    private Study AgreeOnNoise(PrivateStudy run, string[] founders)
    {
        if (_regionOf is not null)
        {
            throw new AgreementException("person-privacy does not support regions. Remove them.");
        }

        int colluders = _options.Rehearsed.Select(site => site.Rules.ChooseColluders(run.Plan))
            .DefaultIfEmpty(run.Privacy.Colluders ?? PersonPrivacy.ColludersDefault).Max();
        bool hasGroups = _options.ReadsSiteData
            ? _options.Rehearsed.All(site => site.Own.Data.Csv.Table.Group is not null)
            : _options.Data.Csv.Table.Group is not null;
        Study study = run.For(founders, _options.Run.Encryption is not null, colluders);
        study = study with { Privacy = study.Privacy! with { HasGroups = hasGroups } };
        return _options.Run.SelectsAll ? PrivateCore.Choose(run, study, [.. founders.Select(StatePrivateTerms)]) : study;
    }

    /// <summary>Decides on each late site as a seed node would, and returns the study with the findings on them.</summary>
    private Study ReviewNewcomers(Study study, LateSites late)
    {
        List<Finding> findings = late.WereExpected ? [new Finding.BeganWithout(late.Sites)] : [];
        foreach (string site in late.Sites)
        {
            try
            {
                _newcomers[site] = Review(study, site);
            }
            catch (AgreementException refusal)
            {
                findings.Add(new Finding.NewcomerRefused(site, refusal.Message));
            }
        }

        return study.AddFindings([.. findings]);
    }

    private StudyAddition? Review(Study study, string site)
    {
        SiteTable table = study.Privacy is null ? Describe(site) : StatePrivateTerms(site).Table;
        if (StudyCore.ValidateNewcomer(study, site, table) is { } refusal)
        {
            throw new AgreementException(refusal);
        }

        return study.Privacy is null ? new StudyGrowth(_options, study).Review(site, table) : null;
    }

    private PrivateAnswerer AnswerPrivately(PrivateStudy run, PrivateTable table, int site)
    {
        List<string> listed = [.. Study.Sites.Union([Names[site]])];
        Study own = Study with { Sites = listed, OwnPlace = listed.IndexOf(Names[site]) };
        ISecretRandomness noise = _options.Rehearsed.ElementAtOrDefault(site)?.Noise ?? SystemRandomness.Instance;
        return new PrivateAnswerer(run, own, table, noise, _ => AnswerBook.InMemory()) { Site = Names[site] };
    }

    private SiteTable Describe(string site) => StudyDescription.Of(FindTable(site), FindCellMin(site)) with
    {
        Consent = FindConsent(site),
        WithholdsNewWords =
            _options.Rehearsed.Any(each => each.Name == site && !each.Rules.Permissions.HasFlag(SitePermissions.NewCategories)),
    };

    private StudyTable FindTable(string site) => _sites.First(each => each.Site == site).Table;

    /// <summary>No simulated site declines, not even one with fewer people than its threshold.</summary>
    private int FindCellMin(string site) =>
        _options.Rehearsed.FirstOrDefault(each => each.Name == site) is { } real
            && FindTable(site).People.All >= real.StudyCellMin ? real.StudyCellMin : 1;

    private (string Site, SiteTable Table) StatePrivateTerms(string site)
    {
        bool reliesOnMasks = _options.Rehearsed.Any(each => each.Name == site && PrivateCore.ReliesOnMasks(each.Rules));
        return (site, new SiteTable("", []) { Consent = PrivateCore.ReadConsent(FindConsent(site), reliesOnMasks) });
    }

    /// <summary>The author of a run file holds the tables that it names, and so consents for them.</summary>
    private SiteConsent FindConsent(string site) =>
        _options.Rehearsed.FirstOrDefault(each => each.Name == site) is { } real ? SiteConsent.Read(real.Rules) : SiteConsent.Given;
}

/// <summary>The sites that have not come when a simulated study begins.</summary>
/// <param name="WereExpected">Whether the run has waited for them until <c>run.wait-max</c> passed.</param>
internal sealed record LateSites(IReadOnlyList<string> Sites, bool WereExpected);
