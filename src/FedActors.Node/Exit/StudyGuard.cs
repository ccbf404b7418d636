namespace FedActors.Node.Exit;

/// <summary>
/// Validates each query of a study against the accepted run description and the site's earlier answers. The study is recorded
/// in the site's history before the first counts are sent, and again before the first sums are sent.
/// </summary>
/// <param name="sites">The sites that the seed node announced for the run.</param>
internal sealed class StudyGuard(SiteRun part, IReadOnlyList<string> sites, StudyHistory history, ILogger log)
{
    private readonly Lock _gate = new();
    private readonly SiteStudy _study = part.Data!.Study!;
    private AnsweredStudy? _admitted;

    /// <summary>
    /// The region through which this site takes part in the parent study; null if the site takes part directly.
    /// </summary>
    public RegionPlacement? Region { get; init; }

    /// <summary>The sites whose answers are added to this site's answers, both within its region and in the parent run.</summary>
    private IReadOnlyList<string> Summed => field ??= Region is null ? sites : [.. sites, .. Region.Sites.Where(site => site != Region.Name)];

    private AnsweredStudy Entry => _study.Entry with { Sites = Summed };

    private bool MayChangeSites => part.Approval is not null || part.Rules.Permissions.HasFlag(SitePermissions.ChangedSites);

    /// <summary>
    /// The terms under which the client may answer queries. The client also counts the distinct signed cohorts for which it has
    /// answered on the same subject, which protects the site even if the seed node misreports the participating sites.
    /// </summary>
    public QuerySite Approved => new(Entry.IsMasked, Sha256Digest.Of(Encoding.UTF8.GetBytes(
        string.Join('\n', [Entry.Rows, .. Entry.Columns, .. MayChangeSites ? sites : []]))));

    /// <param name="analysed">The number of analysed rows across all sites; null for the query that counts them.</param>
    /// <exception cref="QueryRefusedException">The site refuses to answer.</exception>
    public void Admit(Study study, long? analysed, long? incomplete)
    {
        if (!study.Sites.SequenceEqual(Region?.Sites ?? sites) || !part.Description!.Admits(sites))
        {
            throw new QueryRefusedException("the query's sites differ from the sites in the run's description");
        }

        using Lock.Scope turn = _gate.EnterScope();
        AnsweredStudy entry = Entry with { Total = analysed };
        if (entry == _admitted)
        {
            return;
        }

        RequireSameSites(entry);
        if (analysed is null)
        {
            history.Begin(entry);
        }
        else
        {
            RequireSameRows(entry, incomplete);
        }

        _admitted = entry;
    }

    private void RequireSameSites(AnsweredStudy entry)
    {
        if (history.WithOtherSites(entry) is not { } earlier)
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

    private void RequireSameRows(AnsweredStudy entry, long? incomplete)
    {
        if (history.RowsOf(entry.Run) != entry.Rows)
        {
            throw new QueryRefusedException(
                "the site's rows have changed since the run began, or its node.state directory was lost, so new answers would "
                + "be inconsistent with earlier ones. Start the study again under another name");
        }

        if (!history.TrySum(entry, _study.Table.Fingerprints, incomplete))
        {
            throw new QueryRefusedException(
                $"the analysed rows differ by fewer than {part.Rules.CellMin} from those of an earlier run "
                + "(node.policy.cell-min), so comparing the two runs would reveal the rows that differ. Start the study again "
                + "under another name; the site will then exclude a few rows, and the result will note this");
        }
    }
}
