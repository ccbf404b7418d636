namespace FedActors.Data.Sources;

/// <summary>Options that specify where the sites' examples come from. Only the options of the selected source apply.</summary>
internal sealed record DataOptions
{
    public DataSource Source { get; init; } = DataSource.Synthetic;

    public int Centres { get; init; } = 30;

    public SyntheticOptions Synthetic { get; init; } = new();

    public IdxOptions Idx { get; init; } = new();

    public CsvOptions Csv { get; init; } = new();

    public SqlOptions Sql { get; init; } = new();

    public SplitKind Split { get; init; }

    /// <summary>The feature columns in the order in which the model receives them; empty if the run does not state it.</summary>
    public IReadOnlyList<string> ColumnOrder { get; init; } = [];

    public ImageOptions Pictures { get; init; } = new();

    public TextOptions Text { get; init; } = new();

    /// <summary>The run's request for table data, whether the table is local or at the sites.</summary>
    public DataRequest Request { get; init; } = DataRequest.None;

    /// <summary>
    /// The request that a seed node sends to the sites: <see cref="Request"/> combined with the run file's <c>data.csv</c>
    /// settings.
    /// </summary>
    public DataRequest RequestForSites => CompleteRequest();

    /// <summary>The <c>data.csv</c> settings that a seed node's run file explicitly sets to their default values.</summary>
    public IReadOnlyList<string> SentDefaults { get; init; } = [];

    /// <summary>
    /// The rows that were already selected, or null to read them from the source. This property is not a configuration setting.
    /// </summary>
    public SiteRows? Rows { get; init; }

    /// <summary>
    /// Whether the label may be omitted so that each run can choose one, as is allowed for a site's data set. This property is
    /// not a configuration setting.
    /// </summary>
    public bool RunMayNameLabel { get; init; }

    /// <summary>Whether the examples are rows of a table, which <see cref="Csv"/> describes.</summary>
    public bool IsTable => Source is DataSource.Csv or DataSource.Sql;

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

    public bool IsRegression => Request.Regression ?? (Csv.Table.IsRegression && (Csv.Table.Label is not { } own || DataRequest.Names([own], Label!)));

    /// <summary>The fraction of rows, images or text examples that is held out for testing.</summary>
    public double TestShare => Request.TestShare ?? Source switch
    {
        DataSource.Pictures => Pictures.TestShare,
        DataSource.Text => Text.TestShare,
        _ => Csv.TestShare,
    };

    /// <summary>Whether the examples come from local files or a database instead of a generator.</summary>
    public bool IsOfFiles => IsTable || Source is DataSource.Idx or DataSource.Pictures or DataSource.Text;

    /// <summary>Whether there is a single set of examples that <c>partition</c> divides among sites.</summary>
    public bool IsDivided => IsOfFiles || Source == DataSource.Blobs;

    public LinearRegressionOptions Linear { get; init; } = new();

    public BlobOptions Blobs { get; init; } = new();

    public ExampleCountOptions None { get; init; } = new();

    public Schema? Schema { get; init; }

    public Schema? AgreedSchema { get; init; }

    /// <summary>Whether sites may add classes to those that <see cref="Schema"/> lists.</summary>
    public bool HasOpenClasses { get; init; }

    /// <summary>The effective schema; null if columns are matched by position.</summary>
    public Schema? SchemaInForce => (AgreedSchema ?? (Schema is { IsPart: false } ? Schema : null))?.Deriving(Request.Derive);

    public DeclaredOptions Declared { get; init; } = new();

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

internal enum DataSource { Synthetic, Idx, Csv, Pictures, Text, Linear, Blobs, None, Declared, Sql }

/// <summary>The shape of the sites' examples, for a seed node that holds no data.</summary>
internal sealed record DeclaredOptions
{
    public int Features { get; init; } = 1;

    public IReadOnlyList<int> Picture { get; init; } = [];

    public int Classes { get; init; } = 2;
}

/// <summary>Options for the simulated example counts reported by sites that have no real data.</summary>
internal sealed record ExampleCountOptions
{
    public IReadOnlyList<int> Sizes { get; init; } = [];

    /// <summary>
    /// The minimum number of examples per site, at least 1. All sites have exactly this number if <see cref="Spread"/> is 0.
    /// </summary>
    public long Examples { get; init; } = 100;

    /// <summary>
    /// The spread s of the site sizes, in [0, 2]. A site has Examples * U^-s examples, where U is uniform in (0, 1]; this is a
    /// power law with exponent 1/s. With 0, all sites have the same size.
    /// </summary>
    public double Spread { get; init; }
}

internal sealed record IdxOptions
{
    /// <summary>The data set that is used if none is named.</summary>
    public const string FashionMnist = "fashion-mnist";

    public string? Directory { get; init; }

    public string? Mirror { get; init; }

    public IReadOnlyList<int> Classes { get; init; } = [];

    public bool DrawnIfAbsent { get; init; }

    public int TrainMax { get; init; }

    public int TestMax { get; init; }

    /// <summary>
    /// Returns the directory that contains the data set's files, or null if none is configured or found in the standard
    /// locations.
    /// </summary>
    public string? Find(string? given) => given ?? Directory ?? DatasetLocation.Find(FashionMnist);
}
