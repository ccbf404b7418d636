namespace FedActors.Seed.Tabular.Steps;

/// <summary>Carries the decisions of <see cref="KindAgreement"/> to the sites and to the store.</summary>
internal static class KindRequest
{
    /// <summary>Asks the sites to read by the settled kinds. Returns true until all of these sites have done so.</summary>
    public static bool IsPending(StepContext run, RunTables tables, IEnumerable<ReportedTable> sites)
    {
        ColumnTable? asked = tables.Briefs.Board.Settled;
        if (KindAgreement.Settle(run.Options, asked, ListTables(sites)) is not { } table)
        {
            return false;
        }

        if (table != asked)
        {
            // Every later leader must announce the same kinds.
            StoredTables.SaveSettled(run.Store, run.Name, table);
            run.Lease.WhileLeading(() => tables.Briefs.Board.ReadBy(table));
            foreach (string note in KindAgreement.Describe(asked ?? run.Options.Data.Request.Table, table))
            {
                run.Log.Event(LogLevel.Information, "columns", note, ("run", run.Name));
            }
        }

        return true;
    }

    public static void KeepTable(StepContext run, RunTables tables, IEnumerable<ReportedTable> sites)
    {
        ColumnTable table = KindAgreement.Conclude(run.Options, tables.Briefs.Board.Settled, [.. ListTables(sites)]);
        if (table.Entries is not [] && run.Options is not ScoringOptions)
        {
            StoredTables.SaveAgreed(run.Store, run.Name, table);
        }

        if (run.Options.TrainsModel)
        {
            StoredOutlines.Save(
                run.Store, run.Name, sites.Where(site => site.Table is not null).Select(site => (site.Site, site.Table!)));
        }
    }

    private static IEnumerable<SiteTable> ListTables(IEnumerable<ReportedTable> sites) =>
        sites.Select(site => site.Table).OfType<SiteTable>().Where(table => table.Picture is null);
}
