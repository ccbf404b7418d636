namespace FedActors.Data.Tables.Columns;

/// <summary>A distinct cell string in a column, and how often it occurs.</summary>
internal sealed class SpellingCount(FoundCell first, WordKind kind, double value)
{
    public FoundCell First { get; } = first;

    public WordKind Kind { get; } = kind;

    /// <summary>The parsed number, or the days since 1970 for a date.</summary>
    public double Value { get; } = value;

    public long Count { get; set; }

    /// <summary>The index that represents this string in cached rows, unless some strings are uncounted.</summary>
    public float Code { get; init; }
}

internal enum WordKind
{
    Word,
    Number,
    Date,

    /// <summary>A string that denotes a missing value in a numeric column, but may be a real value in a text column.</summary>
    Dash,
    Missing,
}
