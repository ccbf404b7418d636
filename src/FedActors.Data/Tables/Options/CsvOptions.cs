namespace FedActors.Data.Tables.Options;

/// <summary>A file with a table: text, an Excel workbook, or Parquet.</summary>
internal sealed record CsvOptions
{
    public const double TestShareDefault = 0.1;

    public string File { get; init; } = "";

    /// <summary>For analyses within one process: a file for each site, instead of <see cref="File"/>.</summary>
    public IReadOnlyList<string> Files { get; init; } = [];

    /// <summary>The folder that <see cref="File"/> is relative to.</summary>
    public string BaseDirectory { get; init; } = "";

    /// <summary>Whether columns stay as they stand in the file, as in runs that were begun before their names decided; no setting.</summary>
    public bool KeepsOrder { get; init; }

    public IReadOnlyList<CsvCategories> Categories { get; init; } = [];

    public bool Standardise { get; init; } = true;

    public double TestShare { get; init; } = TestShareDefault;

    public TableOptions Table { get; init; } = new();

    /// <param name="directory">Its folder, whatever the configuration says; null to obey it.</param>
    public string PathIn(string? directory) => Path.Combine(directory ?? BaseDirectory, File);
}

/// <summary>The values that one column may have, in the order of their classes or features.</summary>
internal sealed record CsvCategories(string Column, IReadOnlyList<string> Values);
