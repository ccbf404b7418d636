namespace FedActors.Seed.Tabular.Steps;

/// <summary>Applies <see cref="InheritedColumns"/> to a run that succeeds another. It leaves all other runs alone.</summary>
internal sealed class SuccessorCheck(StepContext run)
{
    private readonly InheritedColumns? _columns = run.Options.Predecessor is { } earlier
        ? new(earlier, StoredOutlines.ListUsedColumns(run.Store, earlier), StoredOutlines.Load(run.Store, earlier))
        : null;

    /// <summary>Returns the descriptions without added columns. It checks only the sites of the predecessor.</summary>
    /// <exception cref="MalformedInputException">A site's columns no longer fit.</exception>
    public IReadOnlyList<ReportedTable> Admit(IReadOnlyList<ReportedTable> sites)
    {
        if (_columns is null)
        {
            return sites;
        }

        Require(sites.Where(site => !_columns.IsNewcomer(site.Site)), run.Sites.Decisions.ListUndecided());
        return [.. sites.Select(site => site.Table is { } table ? site with { Table = _columns.Restrict(table) } : site)];
    }

    /// <summary>Call this once the run is sure to include these sites.</summary>
    /// <inheritdoc cref="Admit"/>
    public void RequireNewcomersFit(IEnumerable<ReportedTable> sites) =>
        Require(sites.Where(site => _columns?.IsNewcomer(site.Site) == true), objections: []);

    private void Require(IEnumerable<ReportedTable> sites, IEnumerable<SiteVerdict> objections)
    {
        var tables = sites.Where(site => site.Table is not null).Select(site => (site.Site, site.Table!));
        if (_columns?.ListMisfits(tables, objections) is [_, ..] misfits)
        {
            throw new MalformedInputException("the sites' tables", $"nothing was trained. {string.Join(' ', misfits)} If the "
                + "change is intended, begin a new line with `fedactors start`.");
        }
    }
}
