namespace FedActors.Computations.Agreement;

/// <summary>Finds the names in <c>data.ignored</c> that no site knows. A single site may well lack an ignored column.</summary>
internal static class UnknownColumns
{
    /// <param name="columns">The columns that the run uses, among which the intended one is.</param>
    public static Finding[] Find(FederationOptions run, IEnumerable<SiteTable> tables, IReadOnlyList<string> columns)
    {
        SiteTable[] sites = [.. tables.SelectMany(table => table.Parts?.Values ?? [table])];
        return
        [
            .. from name in run.Data.RequestForSites.Ignored
               where sites.All(site => site.Lacks?.Contains(name) == true)
               select new Finding.UnknownIgnored(name, Wording.FindClosest(name, columns)),
        ];
    }
}
