using FedActors.Analyses.StatisticalMethods.Preparation;

namespace FedActors.Node.Exit;

/// <summary>
/// Validates each query of a study against the accepted run description and the site's earlier answers. The study is recorded
/// in the site's history before the first counts are sent, and again before the first sums are sent. In between, the
/// site learns the row count over all sites and settles which rows it uses.
/// </summary>
/// <param name="sites">The sites that the seed node announced for the run.</param>
internal sealed class StudyGuard(SiteRun part, IReadOnlyList<string> sites, SiteLedgers ledgers, ILogger log)
{
    private readonly Lock _gate = new();
    private readonly SiteStudy _study = part.Data!.Study!;
    private readonly StudyHistory _history = ledgers.Studies(part.Options);
    private readonly RowHistory _rows = ledgers.Rows(part.Options);
    private (bool IsCount, long? Analysed, AdmittedRows Rows)? _admitted;
    private SiteStudy? _reduced;
    private AdmittedRows? _screened;

    /// <inheritdoc cref="ISiteData.CountsOverAllSites"/>
    public bool CountsOverAllSites => _study.Entry is { CountsOverAllSites: true, IsBySite: false };

    /// <summary>
    /// The region through which this site takes part in the parent study; null if the site takes part directly.
    /// </summary>
    public RegionPlacement? Region { get; init; }

    /// <summary>The sites whose answers are added to this site's answers, both within its region and in the parent run.</summary>
    private IReadOnlyList<string> Summed => field ??= Region is null ? sites : [.. sites, .. Region.Sites.Where(site => site != Region.Name)];

    private AnsweredStudy Entry => _study.Entry with { Sites = Summed };

    private bool MayChangeSites =>
        part.Rules.Approval == ApprovalMode.Manual || part.Rules.Permissions.HasFlag(SitePermissions.ChangedSites);

    /// <summary>
    /// The terms under which the client may answer queries. The client also counts the distinct signed cohorts for which it has
    /// answered on the same subject, which protects the site even if the seed node misreports the participating sites.
    /// </summary>
    public QuerySite Approved => new(Entry.IsMasked, Sha256Digest.Of(Encoding.UTF8.GetBytes(
        string.Join('\n', [Entry.Rows, .. Entry.Columns, .. MayChangeSites ? sites : []]))));

    /// <summary>Returns the rows on which the site answers the query.</summary>
    /// <exception cref="QueryRefusedException">The site refuses to answer.</exception>
    public AdmittedRows Admit(Study study, StudyQuery query)
    {
        if (!study.Sites.SequenceEqual(Region?.Sites ?? sites) || !part.Description!.Admits(sites))
        {
            throw new QueryRefusedException("the query's sites differ from the sites in the run's description");
        }

        if (part.Description.Data != part.Description.Data with { Derive = study.Derived })
        {
            throw new QueryRefusedException("the query's derived columns differ from those in the run's description");
        }

        using Lock.Scope turn = _gate.EnterScope();
        AdmittedRows rows = RowsFor(study, query);
        if (query is { Analyses: not [], Screening: not { IsOpen: true } } && _screened != rows)
        {
            // The totals of conditions count people, and cannot be compared with a total of rows.
            query = study.CountsPeople ? query with { Analysed = null } : query;
            _screened = part.Data!.Expressions?.Check(rows.Table.Lines, CountsOverAllSites ? query : null, records: true)
                is { } problem ? throw new QueryRefusedException(problem) : rows;
        }

        return rows;
    }

    /// <inheritdoc cref="StudySite.Screen"/>
    public ScreenedRows? Screen(StudyTable admitted) => _gate.Read(() => part.Data!.Expressions?.Screen(admitted.Lines));

    private AdmittedRows RowsFor(Study study, StudyQuery query)
    {
        bool isCount = query.Analyses.Count == 0;
        if (_admitted is { } last && (last.IsCount, last.Analysed) == (isCount, query.Analysed))
        {
            return last.Rows;
        }

        SiteStudy used = query.Analysed is null ? _study : RecordedRows();
        AnsweredStudy entry = used.Entry with
        {
            Sites = Summed, Total = query.Analysed, Incomplete = query.Incomplete,
            RowsPerPerson = Math.Max(study.RowsPerPerson, _study.Table.People.Repeat ? _study.Table.RowsPerPerson : 0),
        };
        RequireSameSites(entry);
        if (query.Analysed is null)
        {
            _history.Begin(entry);
        }
        else if (!isCount)
        {
            RequireSafeSums(entry, used);
        }
        else if (_history.LastOf(entry.Run)!.Counted != query.Analysed)
        {
            // After a failover or a restart the same total can arrive again. It still includes the rows that were held back.
            used = Settle(entry, used);
        }

        ulong[] own = used.Table.Fingerprints;
        var rows = new AdmittedRows(isCount ? used.Table : SettleSides(study, used.Table),
            NeedsTotal: isCount && (query.Analysed is not null || _history.NeedsTotal(entry, own)),
            HidesOwnFigures: CountsOverAllSites && own.Length > 0 && !_rows.IsSafeAlone(own, used.Filter));
        _admitted = (isCount, query.Analysed, rows);
        return rows;
    }

    private StudyTable SettleSides(Study study, StudyTable table)
    {
        bool usesSides = study.SharesHoldOut || part.Description!.Study!.ScoresModel;
        if (!usesSides || table.Sides is not { } drawn || _study.Keys is not { } keys)
        {
            return table;
        }

        try
        {
            var review = new HoldOutReview(ledgers, part.Options, Entry.IsExact, log);
            return table.WithSides(review.Settle(table.AllFingerprints, keys, drawn, table.TestShare));
        }
        catch (DataRequestException error)
        {
            throw new QueryRefusedException(error.Message);
        }
    }

    /// <summary>Returns the rows of the run's latest answer, which may have been given before the node restarted.</summary>
    private SiteStudy RecordedRows()
    {
        string digest = _history.LastOf(Entry.Run)?.Rows ?? "";
        return digest == _study.Entry.Rows ? _study
            : digest == _reduced?.Entry.Rows ? _reduced
            : _rows.Sets().GetValueOrDefault(digest) is { } set && _study.Table.Fingerprints.Count(set.Contains) == set.Count
            ? _reduced = _study.Only(set.Sorted.Value)
            : throw new QueryRefusedException(
                "the site's rows have changed since the run began, or its node.state directory was lost, so new answers would "
                + "be inconsistent with earlier ones. Start the study again under another name");
    }

    private SiteStudy Settle(AnsweredStudy entry, SiteStudy counted)
    {
        string danger = $"comparing this run with earlier runs could reveal fewer than {part.Rules.CellMin} "
            + $"{(entry.RowsPerPerson > 1 ? "people" : "rows")} (node.policy.cell-min)";
        SiteStudy kept = _history.Settle(entry, counted.Table.Fingerprints, counted.Filter) ? RecordedRows()
            : throw new QueryRefusedException($"{danger}. Change data.where or the columns");
        if (counted.Table.Rows - kept.Table.Rows is > 0 and var held)
        {
            log.Event(LogLevel.Warning, "data", $"{Figures.Count(held, "row")} excluded from this run: {danger}",
                ("run", part.Run));
        }

        return kept;
    }

    private void RequireSameSites(AnsweredStudy entry)
    {
        if (_history.WithOtherSites(entry) is not { } earlier)
        {
            return;
        }

        string danger = $"despite secure aggregation, comparing this run with run {earlier.Run} reveals the contribution of "
            + string.Join(" and ", entry.ExposedBeside(earlier));
        if (!MayChangeSites)
        {
            throw new QueryRefusedException($"policy: permissions: {danger}. Use the same sites as the earlier run "
                + $"({string.Join(", ", earlier.Sites)}), or ask each site to add \"changed-sites\" to node.policy.permissions "
                + "and restart its node");
        }

        log.Event(LogLevel.Warning, "sites-changed", $"{SafeText.Line(danger)}; this site allows that "
            + "disclosure (node.policy.permissions)", ("run", part.Run));
    }

    private void RequireSafeSums(AnsweredStudy entry, SiteStudy used)
    {
        if (!_history.TrySum(entry, used.Table.Fingerprints, used.Filter))
        {
            throw new QueryRefusedException(
                $"the analysed rows differ by fewer than {part.Rules.CellMin} from those of an earlier run "
                + "(node.policy.cell-min), so comparing the two runs would reveal the rows that differ. Start the study again "
                + "under another name; the site will then exclude a few rows, and the result will note this");
        }
    }
}
