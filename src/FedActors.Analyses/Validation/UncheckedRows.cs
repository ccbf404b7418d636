namespace FedActors.Analyses.Validation;

/// <summary>
/// A view of a site's rows with the disclosure threshold disabled, for sums that are masked or that do not leave the site.
/// </summary>
/// <param name="staysAtSite">Whether all results stay at the site, in which case no permissions are required.</param>
internal sealed class UncheckedRows(ISiteData rows, bool staysAtSite) : ISiteData
{
    public int Rows => rows.Rows;

    public People People => rows.People;

    public double[]? Times => rows.Times;

    public int Site => rows.Site;

    public int CellMin => 1;

    public bool IsMasked => rows.IsMasked && !staysAtSite;

    public IRangeRunner Threads => rows.Threads;

    public ReadOnlySpan<double> this[string column] => rows[column];

    public double[] ArrayOf(string column) => rows.ArrayOf(column);

    public NumberColumn ColumnOf(string column) => rows.ColumnOf(column);

    public string[]? TextsOf(string column) => rows.TextsOf(column);

    public bool Permits(SitePermissions permission) => staysAtSite || rows.Permits(permission);

    public ISiteData Subset(ReadOnlySpan<int> chosen) => new UncheckedRows(rows.Subset(chosen), staysAtSite);

    public T Cached<T>(object key, Func<T> create)
        where T : class => rows.Cached(key, create);

    public void KeepPrivately(AnalysisResult result)
    {
        // A fit to a subset of the rows is not stored as a result for the site.
    }
}
