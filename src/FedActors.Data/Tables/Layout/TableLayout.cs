namespace FedActors.Data.Tables.Layout;

internal sealed record TableLayout
{
    /// <summary>The character between fields; a space for one or more.</summary>
    public required char Delimiter { get; init; }

    /// <summary>The line with the names; 0 where there is none.</summary>
    public required long HeaderLine { get; init; }

    /// <summary>Lines up to this one hold no rows.</summary>
    public required long LinesBefore { get; init; }

    /// <summary>Whether the last of these lines has the units of columns.</summary>
    public bool HasUnits { get; init; }

    /// <summary>From this line on rows sum up those above, and are none.</summary>
    public long TotalsLine { get; init; } = long.MaxValue;

    /// <summary>Whether the row at a line is selected; null if all are.</summary>
    public Predicate<long>? IsSelected { get; init; }

    /// <summary>The name of each column, in the order of the file.</summary>
    public required IReadOnlyList<string> Names { get; init; }

    /// <summary>The fields of the line with the names; null where there is none.</summary>
    public IReadOnlyList<string>? Header { get; init; }

    /// <summary>The columns that the file gives no name: an index, or nothing behind the last delimiter.</summary>
    public required IReadOnlySet<int> Unnamed { get; init; }

    /// <summary>Whether only the rows have a field for their name, as R writes them.</summary>
    public bool HasRowNames { get; init; }
}
