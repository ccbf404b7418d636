namespace FedActors.Data.Sources;

/// <summary>Where the centres' examples come from; only the options of the chosen source count.</summary>
internal sealed record DataOptions
{
    public DataSource Source { get; init; } = DataSource.Synthetic;

    public int Centres { get; init; } = 30;

    public SyntheticOptions Synthetic { get; init; } = new();

    public IdxOptions Idx { get; init; } = new();

    public CsvOptions Csv { get; init; } = new();

    public SqlOptions Sql { get; init; } = new();

    public SplitKind Split { get; init; }

    public ImageOptions Pictures { get; init; } = new();

    public TextOptions Text { get; init; } = new();

    /// <summary>What the run asks of the table, here or at the sites.</summary>
    public DataRequest Request { get; init; } = DataRequest.None;

    /// <summary>What a seed sends to the sites: <see cref="Request"/>, completed by what the run's file sets in <c>data.csv</c>.</summary>
    public DataRequest RequestForSites => CompleteRequest();

    /// <summary>The settings of <c>data.csv</c> that a seed's file sets to their default.</summary>
    public IReadOnlyList<string> SentDefaults { get; init; } = [];

    /// <summary>The rows that were selected already; null to read the source. It is no setting.</summary>
    public SiteRows? Rows { get; init; }

    /// <summary>Whether the label may be left to the run, as in a site's data set. It is no setting.</summary>
    public bool RunMayNameLabel { get; init; }

    /// <summary>Whether the examples are rows of a table, which <see cref="Csv"/> describes.</summary>
    public bool IsTable => Source is DataSource.Csv or DataSource.Sql;

    /// <summary>The column to predict: the request's, or else the table's own.</summary>
    public string? Label => Request.Label ?? Csv.Table.Label;

    public bool IsRegression => Request.Regression ?? (Csv.Table.IsRegression && (Csv.Table.Label is not { } own || DataRequest.Names([own], Label!)));

    /// <summary>The share of a table's rows, of pictures or of a text that is kept for testing.</summary>
    public double TestShare => Request.TestShare ?? Source switch
    {
        DataSource.Pictures => Pictures.TestShare,
        DataSource.Text => Text.TestShare,
        _ => Csv.TestShare,
    };

    /// <summary>Whether examples come from files, which only whoever has them can read.</summary>
    public bool IsOfFiles => IsTable || Source is DataSource.Idx or DataSource.Pictures or DataSource.Text;

    /// <summary>Whether there is one set of examples, which <c>partition</c> divides.</summary>
    public bool IsDivided => IsOfFiles || Source == DataSource.Blobs;

    public LinearRegressionOptions Linear { get; init; } = new();

    public BlobOptions Blobs { get; init; } = new();

    public ExampleCountOptions None { get; init; } = new();

    public Schema? Schema { get; init; }

    public Schema? AgreedSchema { get; init; }

    /// <summary>The schema that counts; null where columns are taken by position.</summary>
    public Schema? SchemaInForce => AgreedSchema ?? (Schema is { IsPart: false } ? Schema : null);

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
        };
    }
}

internal enum DataSource { Synthetic, Idx, Csv, Pictures, Text, Linear, Blobs, None, Declared, Sql }

/// <summary>What examples would look like where none are: for a seed that holds no data.</summary>
internal sealed record DeclaredOptions
{
    public int Features { get; init; } = 1;

    public IReadOnlyList<int> Picture { get; init; } = [];

    public int Classes { get; init; } = 2;
}

/// <summary>How many examples centres without data pretend to have.</summary>
internal sealed record ExampleCountOptions
{
    /// <summary>The least of any centre, 1 or more; what all have where <see cref="Spread"/> is 0.</summary>
    public long Examples { get; init; } = 100;

    /// <summary>s in [0, 2]: a centre has examples x U^-s with U uniform in (0, 1], a power law of exponent 1/s; 0 makes all alike.</summary>
    public double Spread { get; init; }
}

internal sealed record IdxOptions
{
    /// <summary>The set that is looked for where none is named.</summary>
    public const string FashionMnist = "fashion-mnist";

    public string? Directory { get; init; }

    public string? Mirror { get; init; }

    public IReadOnlyList<int> Classes { get; init; } = [];

    public bool DrawnIfAbsent { get; init; }

    public int TrainMax { get; init; }

    public int TestMax { get; init; }

    /// <summary>Where the files are; null where they are in none of the usual places.</summary>
    public string? Find(string? given) => given ?? Directory ?? DatasetLocation.Find(FashionMnist);
}
