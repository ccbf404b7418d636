using FedActors.Analyses.StatisticalMethods.Preparation;

using FedActors.Analyses.SiteModels;

namespace FedActors.Sites.Disclosures;

/// <summary>
/// Validates each query of a study against the accepted run description and the site's earlier answers. The study is recorded
/// in the site's history before the first counts are sent, and again before the first sums are sent. In between, the
/// site learns the row count over all sites and settles which rows it uses.
/// </summary>
internal sealed class StudyGuard(SiteRun part, CohortGuard cohort, SiteLedgers ledgers, ILogger log)
{
    private readonly Lock _gate = new();
    private readonly SiteStudy _study = part.Data!.Study!;
    private readonly StudyHistory _history = ledgers.Studies(part.Options);
    private readonly RowHistory _rows = ledgers.Rows(part.Options);
    private readonly RunRows _known = part.Data!.Known!;
    private (bool IsCount, long? Analysed, AdmittedRows Rows)? _admitted;
    private SiteStudy? _reduced;
    private AdmittedRows? _screened;

    /// <inheritdoc cref="ISiteData.CountsOverAllSites"/>
    public bool CountsOverAllSites => _study.Entry.CountsOverAllSites && !IsBySite;

    /// <summary>The total of a core alone is unknown, so all sites of such a study take their own sums to be derivable.</summary>
    private bool IsBySite => _study.Entry.IsBySite || cohort.Core is not null;

    /// <summary>Returns the rows on which the site answers the query.</summary>
    /// <exception cref="QueryRefusedException">The site refuses to answer.</exception>
    public AdmittedRows Admit(Study study, StudyQuery query)
    {
        cohort.Admit(study, query);
        if (part.Description!.Data != part.Description.Data with { Derive = study.Derived })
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
        // A site adds nothing to a count that already includes it.
        bool isCount = query.Analyses.Count == 0 && query.Counted?.Contains(part.Options.SiteName!) != true;
        if (_admitted is { } last && IsRepeat(last.IsCount, last.Analysed))
        {
            return last.Rows;
        }

        (SiteStudy used, bool needsTotal) = Record(study, query, isCount);
        ulong[] own = used.Table.Fingerprints;
        bool isPooled = _study.Entry is { CountsOverAllSites: true, IsBySite: false };
        var rows = new AdmittedRows(isCount ? used.Table : SettleSides(study, used.Table), needsTotal,
            HidesOwnFigures: isPooled && own.Length > 0 && !_rows.IsSafeAlone(own, used.Filter, _known.Changes));
        _admitted = (isCount, query.Analysed, rows);
        return rows;

        bool IsRepeat(bool wasCount, long? analysed) =>
            cohort.Core is null ? (wasCount, analysed) == (isCount, query.Analysed) : !wasCount && !isCount;
    }

    private (SiteStudy Used, bool NeedsTotal) Record(Study study, StudyQuery query, bool isCount)
    {
        using Lock.Scope turn = _history.EnterScope();
        SiteStudy used = isCount && query.Analysed is null ? _study : RecordedRows();
        AnsweredStudy entry = used.Entry with
        {
            Sites = ListCounted(query, isCount), Total = query.Analysed, Incomplete = query.Incomplete,
            RowsPerPerson = Math.Max(study.RowsPerPerson, _study.Table.People.Repeat ? _study.Table.RowsPerPerson : 0),
            Core = cohort.Core, IsBySite = IsBySite, RevealsOwnSums = cohort.RevealsOwnSums,
        };
        if (cohort.Core is null)
        {
            cohort.RequireSameSites(entry);
            used = RecordRows(entry, used, query, isCount);
        }
        else
        {
            used = !isCount && HasSummed(entry) ? used : RecordRows(entry, used, query, isCount);
            cohort.Follow(_history.LastOf(entry.Run)!);
        }

        return (used, isCount && (query.Analysed is not null || _history.NeedsTotal(entry, used.Table.Fingerprints)));
    }

    /// <summary>Newcomers change the totals, but the site keeps the rows with which it has begun to train.</summary>
    private bool HasSummed(AnsweredStudy entry) => _history.LastOf(entry.Run) is { Total: not null } last
        && last.Repeats(entry with
        {
            Total = last.Total, Incomplete = last.Incomplete, RowsPerPerson = last.RowsPerPerson, Outside = last.Outside,
            Selected = last.Selected,
        });

    /// <summary>Returns the sites whose rows are in the query's total.</summary>
    private IReadOnlyList<string> ListCounted(StudyQuery query, bool isCount)
    {
        if (cohort.Core is null)
        {
            return cohort.Summed;
        }

        return isCount
            ? [.. query.Cohort!.Select(each => each.Site).Union(query.Counted ?? []).Order(StringComparer.Ordinal)]
            : _history.LastOf(_study.Entry.Run)!.Sites;
    }

    private SiteStudy RecordRows(AnsweredStudy entry, SiteStudy used, StudyQuery query, bool isCount)
    {
        if (!isCount)
        {
            RequireSafeSums(entry, used);
        }
        else if (query.Analysed is null)
        {
            _history.Begin(entry);
        }
        else if (_history.LastOf(entry.Run)!.Counted != query.Analysed)
        {
            // After a failover or a restart the same total can arrive again. It still includes the rows that were held back.
            used = Settle(entry, used);
        }

        return used;
    }

    /// <summary>Settles the sides of the rows, and records those that the run may learn from.</summary>
    private StudyTable SettleSides(Study study, StudyTable table)
    {
        bool usesSides = study.SharesHoldOut || part.Description!.Study!.ScoresModel;
        var models = new ModelFolders(DataSetFolder.At(part.Options.State).Node);
        var unseen = new UnseenRows(part.Description!.Study!.ScoredRuns, _known.Rows, models);
        if (!usesSides || table.Sides is not { } drawn)
        {
            _known.Rows.Learn(part.Run, table.Lines, PredictSides(study, table));
            return table.Times is null ? table : unseen.RestrictLatest(table);
        }

        try
        {
            var review = new HoldOutReview(ledgers, part.Options, _study.Entry.IsExact, log);
            Side[] sides = review.Recall(table.AllFingerprints, drawn, table.TestShare);
            sides = review.Guard(table.AllFingerprints, unseen.Restrict(table, sides), _known.Changes);
            _known.Rows.Learn(part.Run, table.Lines, Array.ConvertAll(table.CompleteRows, row => sides[row]));
            return table.WithSides(sides);
        }
        catch (DataRequestException error)
        {
            throw new QueryRefusedException(error.Message);
        }
    }

    /// <summary>Returns the sides of a study without the shared hold-out, or null if only its model will show them.</summary>
    private Side[]? PredictSides(Study study, StudyTable table) => part.Description!.Study switch
    {
        _ when table.Times is null => new Side[table.Rows],
        { TrainsModel: true, Forecasts: false } => OwnRows.FindSides(cohort.Region?.Name ?? part.Options.SiteName!, table, study),
        _ => null,
    };

    /// <summary>Returns the rows of the run's latest answer, which may have been given before the node restarted.</summary>
    private SiteStudy RecordedRows()
    {
        AnsweredStudy? last = _history.LastOf(_study.Entry.Run);
        return FindRows(last?.Rows ?? "") is { } found && !_known.Changes.Affect(found.Table.Fingerprints, last!.Revision)
            ? found
            : throw new QueryRefusedException(
                "the site's rows have changed since the run began, or its node.state directory was lost, so new answers would "
                + "be inconsistent with earlier ones. Start the study again under another name");
    }

    private SiteStudy? FindRows(string digest)
    {
        if (digest == _study.Entry.Rows)
        {
            return _study;
        }

        if (digest != _reduced?.Entry.Rows)
        {
            RowSet? set = _rows.Sets().GetValueOrDefault(digest);
            bool isWhole = set is not null && _study.Table.Fingerprints.Count(set.Contains) == set.Count;
            _reduced = isWhole ? _study.Only(set!.Sorted.Value) : null;
        }

        return _reduced;
    }

    private SiteStudy Settle(AnsweredStudy entry, SiteStudy counted)
    {
        string danger = $"comparing this run with earlier runs could reveal fewer than {part.Rules.CellMin} "
            + $"{(entry.RowsPerPerson > 1 ? "people" : "rows")} (node.policy.cell-min)";
        SiteStudy kept = _history.Settle(entry, counted.Table.Fingerprints, counted.Filter, _known.Changes) ? RecordedRows()
            : throw new QueryRefusedException($"{danger}. Change data.where or the columns");
        if (counted.Table.Rows - kept.Table.Rows is > 0 and var held)
        {
            log.Event(LogLevel.Warning, "data", $"{Figures.Count(held, "row")} excluded from this run: {danger}",
                ("run", part.Run));
        }

        return kept;
    }

    private void RequireSafeSums(AnsweredStudy entry, SiteStudy used)
    {
        if (entry.Total is null)
        {
            throw new QueryRefusedException("the query takes the site to have trained, but the site has no record of that");
        }

        if (!_history.TrySum(entry, used.Table.Fingerprints, used.Filter, _known.Changes))
        {
            throw new QueryRefusedException(
                $"the analysed rows differ by fewer than {part.Rules.CellMin} from those of an earlier run "
                + "(node.policy.cell-min), so comparing the two runs would reveal the rows that differ. Start the study again "
                + "under another name; the site will then exclude a few rows, and the result will note this");
        }
    }
}
