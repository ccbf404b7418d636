namespace FedActors.Runs.Tabular;

/// <summary>
/// Prepares a study whose sites are in one process. It passes the sites' descriptions to the seed node's decisions, and the
/// agreed study back to the sites' code.
/// </summary>
internal sealed class StudyRehearsal
{
    private readonly StudyOptions _options;
    private readonly IReadOnlyList<StudyMember> _sites;
    private readonly StudyAgreement _agreement;
    private readonly Func<int, string>? _regionOf;
    private readonly AuthorsTables? _authors;
    private readonly Dictionary<string, StudyAddition> _newcomers = [];
    private readonly StudyRelease?[] _answers;
    private readonly ConcurrentDictionary<(int Site, string Name), AnalysisResult> _kept = new();
    private readonly ConcurrentDictionary<int, DeferredComparison> _deferred = new();

    /// <param name="options">The run's options, in which it has already been decided whether secure aggregation is used.</param>
    /// <param name="sites">In ordinal order of their names. A site that declines keeps its number.</param>
    /// <param name="regionOf">The name of each site's region, indexed by site; null if there are no regions.</param>
    /// <param name="late">The sites without which the study begins; null for none.</param>
    /// <exception cref="AgreementException">The tables are incompatible.</exception>
    /// <exception cref="AnalysisFailedException">An analysis does not match the tables' columns.</exception>
    /// <exception cref="MalformedInputException">A site refuses the agreed study.</exception>
    public StudyRehearsal(
        StudyOptions options, AnalysisNeeds needs, IReadOnlyList<StudyMember> sites, Func<int, string>? regionOf = null,
        LateSites? late = null)
    {
        (_options, _sites, _regionOf) = (options, sites, regionOf);
        _agreement = new StudyAgreement(options, isMasked: options.Run.Encryption is not null)
        {
            Decisions = ReadDecisions(options),
        };
        Names = [.. sites.Select((site, number) => regionOf?.Invoke(number) ?? site.Name).Distinct()];
        StudyMember[] accepting = [.. sites.Where(site => site.Accepts)];
        _authors = CountAuthorsTables(options.Plan, accepting);
        Study = Agree(needs, _authors, [.. accepting.ExceptBy(late?.Sites ?? [], site => site.Name)]);
        if (late is not null)
        {
            // Two sites begin under masks only if both have consented. Otherwise the run keeps waiting.
            bool needsMore = Study.IsMasked && Study.Sites.Count < Study.MaskedSitesMin;
            Study = needsMore ? Agree(needs, _authors, accepting) : ReviewNewcomers(Study, late);
        }

        Source = options.QueriesFor(Study with
        {
            Observe = report => Observe?.Invoke(report), Foresee = outlook => Foresee?.Invoke(outlook),
            Widen = (study, site) => _newcomers[site].Widen(study),
            AgreeWithoutAuthorsFit = () => Agree(needs, authors: null, accepting),
        });
        _answers = [.. sites.Select((site, number) => TakesPart(site) ? Join(site, number) : null)];
    }

    /// <summary>The names of the regions if there are any, and otherwise of all sites, by number.</summary>
    public IReadOnlyList<string> Names { get; }

    /// <summary>The late sites that the study admits.</summary>
    public IEnumerable<string> Newcomers => _newcomers.Keys;

    public Study Study { get; }

    public IStudySource Source { get; }

    /// <inheritdoc cref="Study.Observe"/>
    public Action<IterationReport>? Observe { get; set; }

    /// <inheritdoc cref="Study.Foresee"/>
    public Action<RunOutlook>? Foresee { get; set; }

    public int SiteCount => _sites.Count;

    /// <summary>The results that would stay at each site if the study ran on a cluster.</summary>
    public IEnumerable<SiteComparison> Kept => _kept.OrderBy(each => each.Key.Name, StringComparer.Ordinal)
        .ThenBy(each => each.Key.Site).Select(each => new SiteComparison(_sites[each.Key.Site].Name, each.Value));

    /// <summary>The comparisons with their own models that the sites can make once the run has ended.</summary>
    public IReadOnlyList<(string Site, DeferredComparison Compare)> Deferred =>
        [.. _deferred.OrderBy(each => each.Key).Select(each => (_sites[each.Key].Name, each.Value))];

    public long CountRows(ClientId site) => Math.Max(1, _sites[site.Value].Rows);

    public IQueryAnswerer FindAnswerer(ClientId site) => _answers[site.Value]?.Answerer ?? new Outsider();

    /// <summary>Returns the sums that a site with a kit accepts; null for other sites. Peers have numbers for names.</summary>
    public QuerySite? FindTerms(ClientId site)
    {
        if (_answers[site.Value]?.Terms is not { ReviewCohort: { } review } terms)
        {
            return null;
        }

        Dictionary<string, string> names = Names.Index().ToDictionary(each => $"{new ClientId(each.Index)}", each => each.Item);
        return terms with { ReviewCohort = peers => review(Array.ConvertAll(peers, peer => names[peer])) };
    }

    /// <summary>A rehearsal reads no steward's decisions, so only <c>own-sums</c> gives a site's consent.</summary>
    private static ChangeDecisions ReadDecisions(StudyOptions options)
    {
        string dataSet = options.Data.Request.Set ?? SiteRequest.DefaultDataSet;
        var consent = new SiteStatement(DateTimeOffset.UnixEpoch) { OwnSums = [dataSet] };
        return new(
            options.Rehearsed.Where(site => site.Rules.PermitsOwnSums).ToDictionary(site => site.Name, _ => consent),
            new Dictionary<string, string>(), dataSet);
    }

    /// <summary>Returns null unless the run trains an exact model on its author's tables, and has a threshold.</summary>
    private static AuthorsTables? CountAuthorsTables(StudyPlan plan, StudyMember[] sites)
    {
        StudyMember[] own = Array.FindAll(sites, site => site is { Part.IsOpen: true, Read: not null });
        int cellMin = own.Max(site => (int?)site.AuthorsCellMin) ?? 1;
        return plan.TrainsModel && cellMin > 1 ? new(plan, Array.ConvertAll(own, site => site.Read!), cellMin) : null;
    }

    private static SiteTable Describe(StudyMember site, AuthorsTables? authors) =>
        authors is not null && site.Part.IsOpen ? authors.Withhold(site.Table, site.Read!) : site.Table;

    private bool TakesPart(StudyMember site) =>
        _regionOf is not null || Study.Sites.Contains(site.Name) || _newcomers.ContainsKey(site.Name);

    private Study Agree(AnalysisNeeds needs, AuthorsTables? authors, StudyMember[] founders)
    {
        (string Site, SiteTable Table)[] described = [.. founders.Select(site => (site.Name, Describe(site, authors)))];
        if (_regionOf is null)
        {
            return _agreement.Reach(needs, described);
        }

        if (_options.Plan.Privacy is not null)
        {
            throw new AgreementException("person-privacy does not support regions. Remove them.");
        }

        return _agreement.Reach(needs, [.. described.Index().GroupBy(each => _regionOf(each.Index), each => each.Item)
            .Select(region => (region.Key, StudyDescription.OfRegion(region)))]);
    }

    private Study ReviewNewcomers(Study study, LateSites late)
    {
        List<Finding> findings = late.WereExpected ? [new Finding.BeganWithout(late.Sites)] : [];
        var founders = SiteChecks.Collect([.. _sites.IntersectBy(study.Sites, Name).Select(site => (site.Name, site.Table))]);
        foreach (StudyMember site in _sites.IntersectBy(late.Sites, Name))
        {
            try
            {
                _newcomers[site.Name] =
                    _agreement.ReviewNewcomer(study, founders, _newcomers.Keys, site.Name, Describe(site, _authors));
            }
            catch (AgreementException refusal)
            {
                findings.Add(new Finding.NewcomerRefused(site.Name, refusal.Message));
            }
        }

        return study.AddFindings([.. findings]);
    }

    private static string Name(StudyMember site) => site.Name;

    private StudyRelease Join(StudyMember site, int number)
    {
        SiteRun part = site.Part;
        RunBrief brief = RunBrief.ForStudy(_options.Name, Study) with { Sites = [.. Study.Sites.Union([site.Name])] };
        if (part.Data!.Private is { } own)
        {
            RequireBudget(site, own, brief);
            return StudyRelease.JoinPrivately(part, brief, site.Noise, site.Log);
        }

        part.Changes = _agreement.Decisions;
        bool compares = SiteCount > 1 && _options.Plan.ComparesOnTestRows();
        var host = new StudySite(_regionOf?.Invoke(number) ?? site.Name)
        {
            Threads = new PoolRangeRunner(Math.Max(1, _options.ThreadCount / SiteCount)),
            Keep = result => _kept[(number, result.Name ?? result.Title)] = result,
            Defer = compares ? compare => _deferred[number] = compare : null,
        };
        return StudyRelease.Join(part, brief, host, site.Log, record: _ => true);
    }

    private void RequireBudget(StudyMember site, PrivatePart own, RunBrief brief)
    {
        if (site.Part.IsOpen)
        {
            return;
        }

        string? problem = own.ValidateSites(brief, site.Part.Description!)
            ?? own.Reserve(brief.Sites!, brief.Colluders, brief.Recipe, brief.HasGroups == true, brief.Core)?.Reason;
        if (problem is not null)
        {
            throw new MalformedInputException($"run {_options.Name}", $"{site.Name} declines the run: {problem}.");
        }
    }

    /// <summary>Stands for a site that has declined or was refused, which no round asks.</summary>
    private sealed class Outsider : IQueryAnswerer
    {
        public long[] Answer(ReadOnlyMemory<byte> query, CancellationToken cancellation) =>
            throw new QueryRefusedException("the site does not take part in this run");
    }
}

/// <summary>The sites that have not come when a simulated study begins.</summary>
/// <param name="WereExpected">Whether the run has waited for them until <c>run.wait-max</c> passed.</param>
internal sealed record LateSites(IReadOnlyList<string> Sites, bool WereExpected);
