namespace FedActors.Analyses.Primitive;

/// <summary>A site's columns in memory.</summary>
internal sealed class SiteData(int rows, IReadOnlyDictionary<string, NumberColumn> columns) : ISiteData
{
    private readonly ConcurrentDictionary<object, object> _cache = new();
    private int _cachedFit;

    public SiteData(int rows, IReadOnlyDictionary<string, double[]> columns)
        : this(rows, columns.ToDictionary(column => column.Key, column => NumberColumn.Wrap(column.Value)))
    {
    }

    public int Rows => rows;

    public People People => field ??=
        columns.GetValueOrDefault(Study.GroupColumn) is { } groups ? People.Of(groups.ToArray()) : People.OnePerRow(rows);

    public double[]? Times { get; init; }

    public Side[]? Sides { get; init; }

    public int Site { get; init; }

    public int CellMin { get; init; } = 1;

    public bool IsMasked { get; init; }

    public bool CountsOverAllSites { get; init; }

    public SitePermissions Permissions { get; init; }

    public IRangeRunner Threads { get; init; } = InlineRangeRunner.Instance;

    /// <summary>A callback that receives private results, which never leave the site.</summary>
    public Action<AnalysisResult>? Keep { get; init; }

    public Action<DeferredComparison>? Defer { get; init; }

    public bool AllowsTrees { get; init; } = true;

    /// <summary>The cells of each column of free text.</summary>
    public IReadOnlyDictionary<string, string[]>? Texts { get; init; }

    public ReadOnlySpan<double> this[string column] => ArrayOf(column);

    public double[] ArrayOf(string column) => ColumnOf(column).Unpack();

    public NumberColumn ColumnOf(string column) => columns.GetValueOrDefault(column) ?? column switch
    {
        Study.GroupColumn => NumberColumn.Wrap([.. Enumerable.Range(0, rows).Select(row => (double)row)]),
        Study.SeriesColumn => NumberColumn.Pack(new double[rows]),
        _ => throw new DisclosureException(
            $"the query reads the column \"{column}\", which is not listed in the run's description"),
    };

    public string[]? TextsOf(string column) => Texts?.GetValueOrDefault(column);

    public bool Permits(SitePermissions permission) => Permissions.HasFlag(permission);

    public ISiteData Subset(ReadOnlySpan<int> rows)
    {
        int[] chosen = rows.ToArray();
        var subset = columns.ToDictionary(column => column.Key, column => column.Value.Subset(chosen));
        return new SiteData(chosen.Length, subset)
        {
            Site = Site, CellMin = CellMin, IsMasked = IsMasked, Permissions = Permissions, Keep = Keep, Threads = Threads,
            CountsOverAllSites = CountsOverAllSites, AllowsTrees = AllowsTrees,
            Texts = Texts?.ToDictionary(column => column.Key, column => Array.ConvertAll(chosen, row => column.Value[row])),
            Times = Times is { } times ? Array.ConvertAll(chosen, row => times[row]) : null,
            Sides = Sides is { } sides ? Array.ConvertAll(chosen, row => sides[row]) : null,
        };
    }

    public T Cached<T>(object key, Func<T> create)
        where T : class => (T)_cache.GetOrAdd(key, _ => create());

    public void CacheFor(int fit)
    {
        if (Interlocked.Exchange(ref _cachedFit, fit) != fit)
        {
            _cache.Clear();
        }
    }

    public void KeepPrivately(AnalysisResult result) => Keep?.Invoke(result);
}
