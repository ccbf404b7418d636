namespace FedActors.Data.Tables.Columns;

/// <summary>The format of a column, determined from all of its cells.</summary>
internal sealed record ColumnReading
{
    /// <summary>The decimal separator to assume for ambiguous numbers such as 1.234.</summary>
    public char OpenDecimal { get; init; } = '.';

    /// <summary>The order to assume for ambiguous dates such as 01/02/2024.</summary>
    public DateOrder OpenDates { get; init; }

    /// <summary>Whether cells such as "&gt;2" and "none" are words; see <see cref="MixedColumn.MayLoseLevels"/>.</summary>
    public bool IsLiteral { get; init; }

    /// <summary>Whether the numbers are codes such as 02139 or pairs such as (3,4), which are treated as levels.</summary>
    public bool AreCodes { get; init; }

    /// <summary>Whether the numbers are compact dates, such as 20240201.</summary>
    public bool AreDates { get; init; }

    /// <summary>The unit of cells such as 2005Q1 in a forecast's time column; otherwise null.</summary>
    public TimeKind? Periods { get; init; }

    /// <summary>Whether a tick mark means "yes" and an empty cell means "no"; see <see cref="Ticks"/>.</summary>
    public bool AreTicks { get; init; }

    /// <summary>The unit written next to each number, such as °C; null for none.</summary>
    public string? Unit { get; init; }
}
