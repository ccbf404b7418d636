namespace FedActors.Computations.Agreement;

/// <summary>
/// Finds the names in <c>data.ignored</c> that no site knows. A single site may well lack an ignored column, and all may withhold
/// one that the table of columns has taken from their files.
/// </summary>
internal static class UnknownColumns
{
    /// <param name="columns">The columns that the run uses, among which the intended one is.</param>
    public static Finding[] Find(FederationOptions run, IEnumerable<SiteTable> tables, IReadOnlyList<string> columns)
    {
        SiteTable[] sites = [.. tables.SelectMany(table => table.Parts?.Values ?? [table])];
        return
        [
            .. from name in run.Data.RequestForSites.Ignored
               let entry = run.Data.Request.Table?.Find(name)
               where entry is not ({ Guess: not null } or { Given: not null } or { Role: ColumnUse.Person })
               where sites.All(site => site.Lacks?.Contains(name) == true)
               select new Finding.UnknownIgnored(name, Wording.FindClosest(name, columns)),
        ];
    }
}
