namespace FedActors.Data.Tables.Layout;

internal sealed record TableLayout
{
    /// <summary>The field delimiter. A space character matches any run of spaces.</summary>
    public required char Delimiter { get; init; }

    /// <summary>The line number of the header; 0 if there is none.</summary>
    public required long HeaderLine { get; init; }

    /// <summary>The number of lines before the first data row.</summary>
    public required long LinesBefore { get; init; }

    /// <summary>Whether the source is a database or Parquet, in which every row below the names is data.</summary>
    public bool IsTyped { get; init; }

    /// <summary>Whether the last line before the data holds the columns' units.</summary>
    public bool HasUnits { get; init; }

    /// <summary>Whether a row that is one field short has an empty last field.</summary>
    public bool OmitsLastFields { get; init; }

    /// <summary>The line number at which the totals or footer begin. That line and all later lines are not data.</summary>
    public long TotalsLine { get; init; } = long.MaxValue;

    /// <summary>
    /// A predicate that returns whether the row with a given line number is selected; null if all rows are selected.
    /// </summary>
    public Predicate<long>? IsSelected { get; init; }

    /// <summary>The name of each column, in file order.</summary>
    public required IReadOnlyList<string> Names { get; init; }

    /// <summary>The fields of the header line; null if there is none.</summary>
    public IReadOnlyList<string>? Header { get; init; }

    /// <summary>The columns without a name in the file: an index, or the empty field after a trailing delimiter.</summary>
    public required IReadOnlySet<int> Unnamed { get; init; }

    /// <summary>Whether the rows start with a row name that has no header field, as R writes them.</summary>
    public bool HasRowNames { get; init; }
}
