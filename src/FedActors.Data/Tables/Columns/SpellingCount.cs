namespace FedActors.Data.Tables.Columns;

/// <summary>A spelling that a column has, and how often.</summary>
internal sealed class SpellingCount(FoundCell first, WordKind kind, double value)
{
    public FoundCell First { get; } = first;

    public WordKind Kind { get; } = kind;

    /// <summary>The number, or the days of a date.</summary>
    public double Value { get; } = value;

    public long Count { get; set; }

    /// <summary>Its place among the column's words, as kept rows have it.</summary>
    public float Code { get; init; } = CachedRows.Lost;
}

internal enum WordKind
{
    Word,
    Number,
    Date,

    /// <summary>Missing among numbers, and perhaps a value among words.</summary>
    Dash,
    Missing,
}
