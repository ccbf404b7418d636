namespace FedActors.Seed.Steps;

/// <summary>Applies <see cref="InheritedColumns"/> to a run that succeeds another. It leaves all other runs alone.</summary>
internal sealed class SuccessorCheck(RunScope run)
{
    private readonly InheritedColumns? _columns = run.Options.Predecessor is { } earlier
        ? new(earlier, StoredOutlines.ListUsedColumns(run.Store, earlier), StoredOutlines.Load(run.Store, earlier))
        : null;

    /// <summary>Returns the descriptions without added columns.</summary>
    /// <exception cref="MalformedInputException">A site's columns no longer fit.</exception>
    public IReadOnlyList<ReportedTable> Admit(IReadOnlyList<ReportedTable> sites)
    {
        if (_columns is null)
        {
            return sites;
        }

        var tables = sites.Where(site => site.Table is not null).Select(site => (site.Site, site.Table!));
        if (_columns.ListMisfits(tables, run.Lane.Tables.Decisions.ListUndecided()) is [_, ..] misfits)
        {
            throw new MalformedInputException("the sites' tables", $"nothing was trained. {string.Join(' ', misfits)} Then "
                + "retrain again. If the change is intended, begin a new line with `fedactors start`.");
        }

        return [.. sites.Select(site => site.Table is { } table ? site with { Table = _columns.Restrict(table) } : site)];
    }
}
