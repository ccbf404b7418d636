namespace FedActors.Sites.Disclosures;

/// <summary>
/// Decides with which sites a study's answers may be summed. Under masks it believes only the certified list of keys, in which a
/// site outside the core has signed its consent. Thread-safe.
/// </summary>
/// <param name="sites">The sites that the seed node announced for the run.</param>
/// <param name="core">The core that it announced; null for fixed sites.</param>
internal sealed class CohortGuard(
    SiteRun part, IReadOnlyList<string> sites, IReadOnlyList<string>? core, StudyHistory history, ILogger log)
{
    private readonly SortedSet<string> _outside = new(StringComparer.Ordinal);
    private readonly bool _allowsRepeats = SiteConsent.Read(part.Rules).AllowsRepeats;
    private AnsweredStudy _entry = part.Data!.Study!.Entry with { Core = core };
    private string[]? _cohort;

    /// <summary>
    /// The region through which this site takes part in the parent study; null if the site takes part directly.
    /// </summary>
    public RegionPlacement? Region { get; init; }

    /// <summary>Writes a sentence to the site's log, and returns whether that succeeded.</summary>
    public Func<string, bool> Record { get; init; } = _ => true;

    public IReadOnlyList<string>? Core => core;

    /// <inheritdoc cref="AnsweredStudy.RevealsOwnSums"/>
    public bool RevealsOwnSums => IsMasked && core?.Contains(part.Options.SiteName!) == false;

    /// <summary>The fixed sites whose answers are added to this site's, both within its region and in the parent run.</summary>
    public IReadOnlyList<string> Summed =>
        field ??= Region is null ? sites : [.. sites, .. Region.Sites.Where(site => site != Region.Name)];

    private bool IsMasked => part.Description!.Protection.IsMasked;

    /// <summary>
    /// Returns the terms under which the client may answer queries. The site signs no core that it refuses. With fixed sites, the
    /// client also counts the distinct signed cohorts that have had the same names.
    /// </summary>
    public QuerySite Approve()
    {
        if (core is not null && ValidateCore() is null)
        {
            return new(IsMasked, part.DescriptionDigest!.Value) { Core = core, ReviewCohort = ReviewChange };
        }

        AnsweredStudy entry = part.Data!.Study!.Entry;
        string subject = string.Join('\n', [entry.Rows, .. entry.Columns, .. sites]);
        return new(IsMasked, Sha256Digest.Of(Encoding.UTF8.GetBytes(subject))) { ReviewCohort = ReviewFixed };
    }

    /// <exception cref="QueryRefusedException">The query's sites are not those that the site has accepted.</exception>
    public void Admit(Study study, StudyQuery query)
    {
        bool isAnnounced = core is null
            ? study.Core is null && study.Sites.SequenceEqual(Region?.Sites ?? sites) && part.Description!.Admits(sites)
            : study.Core?.SequenceEqual(core) == true;
        Require(isAnnounced ? ValidateCore() : "the query's sites differ from the sites in the run's description");
        Require(part.ValidatePeers(study.Sites));
        if (core is not null && !IsMasked)
        {
            Require(ReviewChange([.. query.Cohort!.Select(each => each.Site)]));
        }
    }

    /// <summary>Checks a study with fixed sites against the site's history and the sites' decisions.</summary>
    public void RequireSameSites(AnsweredStudy entry) =>
        Require(IsMasked ? ReviewSites(entry, entry.Sites, outside: []) : ReviewSites(entry, together: [], entry.Sites));

    /// <summary>Notes the latest record of a study with a core. Once sums follow the counts, each cohort is recorded.</summary>
    public void Follow(AnsweredStudy entry)
    {
        using Lock.Scope turn = history.EnterScope();
        _entry = entry;
        Require(_cohort is null ? null : ReviewHistory([]));
    }

    private static void Require(string? refusal)
    {
        if (refusal is not null)
        {
            throw new QueryRefusedException(refusal);
        }
    }

    private string? ValidateCore()
    {
        if (core is null)
        {
            return null;
        }

        SiteConsent? terms = part.Data!.Study!.Table.Rows == 0 ? part.Consent ?? part.IdleConsent : part.Consent;
        return Region is null && terms is { } consent
            ? consent.ValidateCore(part.Options.SiteName!, core, IsMasked)
            : "the site has accepted this run only with fixed sites";
    }

    private string? ReviewFixed(string[] cohort) =>
        cohort.ToHashSet().SetEquals(sites) ? null : "the sites that share masks differ from the sites in the run's description";

    /// <summary>An answer that comes too late still completes its sum, so the cohort is recorded before the answer leaves.</summary>
    private string? ReviewChange(string[] cohort)
    {
        using Lock.Scope turn = history.EnterScope();
        if (_cohort?.SequenceEqual(cohort) == true)
        {
            return null;
        }

        if ((part.ValidatePeers(cohort) ?? ReviewHistory(cohort.Except(core!))) is { } refusal)
        {
            return refusal;
        }

        if (!Record($"the next sums include {string.Join(", ", cohort)}{DescribePlace()}"))
        {
            return "the site's log cannot be written";
        }

        _cohort = cohort;
        return null;
    }

    private string? ReviewHistory(IEnumerable<string> added)
    {
        string[] outside = [.. _outside.Union(added).Union(_entry.Outside ?? []).Order(StringComparer.Ordinal)];
        if (ReviewSites(_entry, IsMasked ? core! : [], outside) is { } refusal)
        {
            return refusal;
        }

        if (_entry.Total is not null && TryRecord(() => history.RecordOutside(_entry, outside)) is { } failure)
        {
            return failure;
        }

        _outside.UnionWith(outside);
        return null;
    }

    /// <summary>Returns why the site must not answer among these sites, or records that it accepts them.</summary>
    private string? ReviewSites(AnsweredStudy entry, IReadOnlyList<string> together, IReadOnlyList<string> outside)
    {
        CohortLedger cohorts = part.Ledgers!.Cohorts(part.Options);
        if (cohorts.Recall(entry, part.Data!.Fingerprints, part.Data.Known?.Changes) is not var (earlier, run))
        {
            return TryRecord(() => cohorts.Accept(part.Run, separated: []));
        }

        string own = part.Options.SiteName!;
        string[] exposed = part.Changes.ListObjections(own, earlier, together, outside);
        string[] refused = Array.FindAll(exposed, site => !part.Changes.Covers(own, site, _allowsRepeats && core is null));
        if (refused is not [])
        {
            // Only that permission helps with regions, and with seed nodes that relay no decisions.
            string fallback = core is null && !_allowsRepeats ? ". Otherwise this site must permit \"changed-sites\"" : "";
            string needs = part.Changes.Explain([.. refused.Select(site => new Objection(own, site))], $"run {run}");
            return $"policy: permissions: {needs}{fallback}";
        }

        if (exposed is not [])
        {
            string danger = SafeText.Line(ChangeDecisions.DescribeDanger($"run {run}", exposed));
            log.Event(LogLevel.Warning, "sites-changed", $"{danger}; this site allows that disclosure (node.policy.permissions)",
                ("run", part.Run));
        }

        return TryRecord(() => cohorts.Accept(part.Run, earlier.ListSeparated(together, outside)));
    }

    private string? TryRecord(Action record)
    {
        try
        {
            record();
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            log.Event(LogLevel.Warning, "memory", $"the sites of a sum could not be recorded: {error.Message}");
            part.Ledgers?.ReportWriteFailure(error);
            return "the site cannot record the sites of the sum";
        }
    }

    private string DescribePlace() => this switch
    {
        { IsMasked: false } => "",
        { RevealsOwnSums: true } => $"; the seed node may learn this site's own sums ({SiteConsent.Setting})",
        _ => $"; {string.Join(", ", core!)} are in every sum",
    };
}
