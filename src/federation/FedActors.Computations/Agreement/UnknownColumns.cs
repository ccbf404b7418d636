namespace FedActors.Computations.Agreement;

/// <summary>
/// Refuses the names in <c>data.ignored</c> that no site knows, because the column that was meant would be used. A single site
/// may well lack an ignored column.
/// </summary>
internal static class UnknownColumns
{
    /// <summary>Returns a site's <see cref="SiteTable.Lacks"/>.</summary>
    /// <param name="known">The offered columns that <c>data.ignored</c> may name. A withheld column counts as absent.</param>
    public static string[]? ListLacking(DataRequest request, IReadOnlyList<string> known) =>
        request.Ignored.Where(name => !DataRequest.Names(known, name)).ToArray() is [_, ..] names ? names : null;

    /// <summary>Returns the <see cref="SiteTable.Lacks"/> of a table. Ignoring the site's person column is no mistake.</summary>
    public static string[]? ListLacking(DataRequest request, TableOptions table) =>
        ListLacking(request, [.. table.Unused, .. table.Owners()]);

    /// <summary>Returns the ignored names, except those that the table of columns has taken from the sites' files.</summary>
    public static IEnumerable<string> ListTyped(DataRequest request) => request.Ignored.Where(name =>
        request.Table?.Find(name) is not ({ Guess: not null } or { Given: not null } or { Role: ColumnUse.Person }));

    /// <param name="tables">The sites' descriptions; empty if no site has a table.</param>
    /// <param name="columns">The columns that the run uses, among which the intended one is.</param>
    /// <exception cref="AgreementException">No site offers an ignored column.</exception>
    public static void Require(FederationOptions run, IEnumerable<SiteTable> tables, IReadOnlyList<string> columns)
    {
        SiteTable[] sites = [.. tables.SelectMany(table => table.Parts?.Values ?? [table]).Where(site => site.Picture is null)];
        bool IsUnknown(string name) => sites.All(site => site.Lacks?.Contains(name) == true);
        if (ListTyped(run.Data.RequestForSites).FirstOrDefault(IsUnknown) is not { } unknown)
        {
            return;
        }

        string? near = columns.FirstOrDefault(name => Wording.Key(name).Contains(Wording.Key(unknown), StringComparison.Ordinal))
            ?? Wording.Nearest(unknown, columns);
        string nearest = near is null ? "" : $" Did you mean \"{near}\"?";
        throw new AgreementException(
            $"data.ignored names \"{unknown}\", but no site offers such a column.{nearest} Correct the name, or remove it if the "
            + "sites lack or withhold that column.")
        {
            IsOfSettings = true,
        };
    }
}
