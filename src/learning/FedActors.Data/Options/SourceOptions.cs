namespace FedActors.Data.Options;

/// <summary>
/// Where the sites' examples come from, as far as a runtime without tables must know. Only the options of the selected source
/// apply.
/// </summary>
internal abstract record SourceOptions
{
    public const int CellMinDefault = 5;

    public DataSource Source { get; init; } = DataSource.Synthetic;

    public int Centres { get; init; } = 30;

    public SplitKind Split { get; init; }

    public SyntheticOptions Synthetic { get; init; } = new();

    public LinearRegressionOptions Linear { get; init; } = new();

    public BlobOptions Blobs { get; init; } = new();

    public IdxOptions Idx { get; init; } = new();

    public ImageOptions Pictures { get; init; } = new();

    public TextOptions Text { get; init; } = new();

    public DeclaredOptions Declared { get; init; } = new();

    public ExampleCountOptions None { get; init; } = new();

    public Schema? Schema { get; init; }

    public Schema? AgreedSchema { get; init; }

    /// <summary>The <see cref="Schema"/> if the sites only add what is scarce to it; otherwise null.</summary>
    public Schema? StatedSchema => Schema is { IsUncounted: true } stated ? stated with { IsUncounted = false } : null;

    /// <summary>Whether sites may add classes to those that <see cref="Schema"/> lists.</summary>
    public bool HasOpenClasses { get; init; }

    /// <summary>The effective schema; null if the features are matched by position.</summary>
    public virtual Schema? SchemaInForce => AgreedSchema ?? (Schema is { IsPart: false } ? Schema : null);

    /// <summary>Whether the examples are rows of a table.</summary>
    public bool IsTable => Source is DataSource.Csv or DataSource.Sql;

    /// <summary>Whether the examples come from local files or a database instead of a generator.</summary>
    public bool IsOfFiles => IsTable || Source is DataSource.Idx or DataSource.Pictures or DataSource.Text;

    /// <summary>Whether there is a single set of examples that <c>partition</c> divides among sites.</summary>
    public bool IsDivided => IsOfFiles || Source == DataSource.Blobs;

    /// <summary>Whether the settings say that the label is a class instead of a number.</summary>
    public virtual bool HasClasses => SchemaInForce?.Label.IsClass ?? Source switch
    {
        DataSource.Linear => false,
        DataSource.Declared => Declared.Classes > 0,
        _ => true,
    };

    /// <summary>Whether the run asks for a numeric label, whatever the sites' data would give.</summary>
    public abstract bool IsRegression { get; }

    /// <summary>
    /// Whether one process reads the examples of all sites for a model, as each does that divides them among several sites. This
    /// property is not a setting.
    /// </summary>
    public bool HoldsAllSites { get => field || Centres > 1; init; }

    /// <summary>The fraction of the examples that is held out for testing.</summary>
    public abstract double TestShare { get; }

    /// <summary>Whether the latest examples are held out, and each site's training examples are in time order.</summary>
    public abstract bool IsInTimeOrder { get; }

    /// <summary>Returns the options of a resumed run, which keeps the inputs with which it began.</summary>
    /// <param name="begun">Null if the release that began the run stored no schema.</param>
    public virtual SourceOptions Resume(Schema? begun) => this with
    {
        AgreedSchema = begun ?? AgreedSchema,

        // Earlier releases stored no schema of images, and read three channels by default.
        Pictures = Pictures with { Grey = Pictures.Grey ?? false },
    };

    /// <summary>Checks that <see cref="SchemaInForce"/> has its features in the order that the run states.</summary>
    /// <exception cref="MalformedInputException">The orders differ.</exception>
    public abstract void RequireOrder();

    /// <summary>Returns the files and folders of the data set, and the file with its database's password.</summary>
    public IEnumerable<string> ListPaths() => ListStatedPaths().OfType<string>().Where(path => path.Length > 0);

    /// <summary>Returns the files that the settings name for passwords, whichever source is selected.</summary>
    public abstract IEnumerable<string> ListSecretFiles();

    protected virtual string?[] ListStatedPaths() => Source switch
    {
        DataSource.Idx => [Idx.Directory],
        DataSource.Pictures => [Pictures.Directory],
        DataSource.Text => [Text.File],
        _ => [],
    };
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
