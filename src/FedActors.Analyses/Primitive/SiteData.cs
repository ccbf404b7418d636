namespace FedActors.Analyses.Primitive;

/// <summary>A site's columns in memory.</summary>
internal sealed class SiteData(int rows, IReadOnlyDictionary<string, double[]> columns) : ISiteData
{
    private readonly ConcurrentDictionary<object, object> _cache = new();

    public int Rows => rows;

    public People People =>
        field ??= columns.TryGetValue(Study.GroupColumn, out double[]? groups) ? People.Of(groups) : People.OnePerRow(rows);

    public double[]? Times { get; init; }

    public int Site { get; init; }

    public int CellMin { get; init; } = 1;

    public bool IsMasked { get; init; }

    public bool CountsOverAllSites { get; init; }

    public SitePermissions Permissions { get; init; }

    public IRangeRunner Threads { get; init; } = InlineRangeRunner.Instance;

    /// <summary>A callback that receives private results, which never leave the site.</summary>
    public Action<AnalysisResult>? Keep { get; init; }

    public Action<DeferredComparison>? Defer { get; init; }

    public ReadOnlySpan<double> this[string column] => columns.TryGetValue(column, out double[]? values) ? values
        : column == Study.GroupColumn ? Enumerable.Range(0, rows).Select(row => (double)row).ToArray()
        : throw new DisclosureException($"the query reads the column \"{column}\", which is not listed in the run's description");

    public bool Permits(SitePermissions permission) => Permissions.HasFlag(permission);

    public ISiteData Subset(ReadOnlySpan<int> rows)
    {
        int[] chosen = rows.ToArray();
        var subset = columns.ToDictionary(column => column.Key, column => Array.ConvertAll(chosen, row => column.Value[row]));
        return new SiteData(chosen.Length, subset)
        {
            Site = Site, CellMin = CellMin, IsMasked = IsMasked, Permissions = Permissions, Keep = Keep, Threads = Threads,
            CountsOverAllSites = CountsOverAllSites,
            Times = Times is { } times ? Array.ConvertAll(chosen, row => times[row]) : null,
        };
    }

    public T Cached<T>(object key, Func<T> create)
        where T : class => (T)_cache.GetOrAdd(key, _ => create());

    public void KeepPrivately(AnalysisResult result) => Keep?.Invoke(result);
}
