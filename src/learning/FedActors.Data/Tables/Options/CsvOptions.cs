namespace FedActors.Data.Tables.Options;

/// <summary>Options for a table in a file: delimited text, an Excel workbook or Parquet.</summary>
internal sealed record CsvOptions
{
    public const double TestShareDefault = 0.1;

    public string File { get; init; } = "";

    /// <summary>One file per site, for analyses that run in a single process. It is used instead of <see cref="File"/>.</summary>
    public IReadOnlyList<string> Files { get; init; } = [];

    /// <summary>The folder that <see cref="File"/> is relative to.</summary>
    public string BaseDirectory { get; init; } = "";

    /// <summary>
    /// Whether columns keep their file order, as they did in earlier releases, instead of being sorted by name. This property
    /// is not a configuration setting.
    /// </summary>
    public bool KeepsOrder { get; init; }

    public IReadOnlyList<CsvCategories> Categories { get; init; } = [];

    public bool Standardise { get; init; } = true;

    public double TestShare { get; init; } = TestShareDefault;

    public TableOptions Table { get; init; } = new();

    /// <param name="directory">A directory that overrides the configured one; null for no override.</param>
    public string PathIn(string? directory) => Path.Combine(directory ?? BaseDirectory, File);
}

/// <summary>The declared levels of one column, in the order in which they become classes or features.</summary>
internal sealed record CsvCategories(string Column, IReadOnlyList<string> Values);
