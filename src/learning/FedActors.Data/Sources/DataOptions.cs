namespace FedActors.Data.Sources;

/// <summary>A run's <c>data</c> section: the options that every source has, and those of tables.</summary>
internal sealed record DataOptions : SourceOptions
{
    public CsvOptions Csv { get; init; } = new();

    public SqlOptions Sql { get; init; } = new();

    /// <summary>The threshold for a model of the tables that a run file names.</summary>
    public int CellMin { get; init; } = CellMinDefault;

    /// <summary>The feature columns in the order in which the model receives them; empty if the run does not state it.</summary>
    public IReadOnlyList<string> ColumnOrder { get; init; } = [];

    /// <summary>The run's request for table data, whether the table is local or at the sites.</summary>
    public DataRequest Request { get; init; } = DataRequest.None;

    /// <summary>
    /// The request that a seed node sends to the sites: <see cref="Request"/> combined with the run file's <c>data.csv</c>
    /// settings.
    /// </summary>
    public DataRequest RequestForSites => CompleteRequest();

    /// <summary>The <c>data.csv</c> settings that a seed node's run file explicitly sets to their default values.</summary>
    public IReadOnlyList<string> SentDefaults { get; init; } = [];

    /// <summary>Whether the run stops before training if the rows of all sites are a series by a column of dates.</summary>
    public bool AsksAboutSeries { get; init; }

    /// <summary>
    /// The rows that were already selected, or null to read them from the source. This property is not a configuration setting.
    /// </summary>
    public SiteRows? Rows { get; init; }

    /// <summary>
    /// Whether the label may be omitted so that each run can choose one, as is allowed for a site's data set. This property is
    /// not a configuration setting.
    /// </summary>
    public bool RunMayNameLabel { get; init; }

    /// <summary>
    /// The column to predict: the label of the request if it has one, otherwise the label configured for the table.
    /// </summary>
    public string? Label => Request.Label ?? Csv.Table.Label;

    /// <summary>
    /// The column by which the latest rows are held out, or null. If it is set, each site's training examples are in time order.
    /// </summary>
    public string? TimeColumn => Rows?.TimeColumn ?? Request.TimeColumn;

    /// <summary>The unit of a forecast's horizon; null for other runs. This property is not a setting.</summary>
    public TimeKind? HorizonUnit { get; init; }

    /// <summary>Whether the model reads a joined time instead of its parts. This property is not a setting.</summary>
    public bool ReadsJoinedTime { get; init; }

    public override bool IsRegression =>
        Request.Regression ?? (Csv.Table.IsRegression && (Csv.Table.Label is not { } own || DataRequest.Names([own], Label!)));

    public override double TestShare => Request.TestShare ?? Source switch
    {
        DataSource.Pictures => Pictures.TestShare,
        DataSource.Text => Text.TestShare,
        _ => Csv.TestShare,
    };

    public override Schema? SchemaInForce => base.SchemaInForce?.Deriving(Request.Derive);

    public override bool HasClasses => IsTable && SchemaInForce is null ? !IsRegression : base.HasClasses;

    public override bool IsInTimeOrder => TimeColumn is not null;

    public override DataOptions Resume(Schema? begun) =>
        (DataOptions)base.Resume(begun) with { Csv = Csv with { KeepsOrder = true } };

    public override void RequireOrder() => SchemaInForce?.RequireOrder(ColumnOrder);

    public override IEnumerable<string> ListSecretFiles() =>
        Sql.ConnectionFile is { Length: > 0 } file ? [Path.Combine(Sql.BaseDirectory, file)] : [];

    protected override string?[] ListStatedPaths() => Source switch
    {
        DataSource.Csv => [Csv.PathIn(null)],
        DataSource.Sql => [.. SqlConnections.FilesOf(Sql)],
        _ => base.ListStatedPaths(),
    };

    private DataRequest CompleteRequest()
    {
        (DataRequest request, CsvOptions csv) = (Request, Csv);
        bool isCsvLabel = request.Label is null || csv.Table.Label is null || DataRequest.Names([csv.Table.Label], request.Label);
        bool IsSet(string name, bool differs) => differs || SentDefaults.Contains(name);
        return request with
        {
            Label = request.Label ?? csv.Table.Label,
            Regression = request.Regression ?? (isCsvLabel && IsSet("regression", csv.Table.IsRegression) ? csv.Table.IsRegression : null),
            Ignored = [.. request.Ignored.Concat(csv.Table.Ignored).DistinctBy(Wording.Key)],
            TestShare = request.TestShare ?? (IsSet("test-share", csv.TestShare != CsvOptions.TestShareDefault) ? csv.TestShare : null),
            Shuffled = Split == SplitKind.Shuffled ? true : null,
            SharesHoldOut = Split == SplitKind.Shared,
        };
    }

    /// <summary>Returns the options of a site, at which a long list needs an allowance.</summary>
    /// <param name="findPublic">See <see cref="TableOptions.FindPublic"/>.</param>
    public DataOptions GuardLists(Func<string, PublicColumn> findPublic) =>
        this with { Csv = Csv with { Table = Csv.Table with { FindPublic = findPublic } } };

    /// <summary>Returns these options with <see cref="TableOptions.Factors"/> set.</summary>
    public DataOptions WithFactors(IReadOnlyList<string> factors) =>
        this with { Csv = Csv with { Table = Csv.Table with { Factors = factors } } };
}
