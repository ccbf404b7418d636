namespace FedActors.Data.Tables.Columns;

/// <summary>How the cells of one column are spelled, found from all of them.</summary>
internal sealed record ColumnReading
{
    /// <summary>The mark before decimals in numbers that leave it open, such as 1.234.</summary>
    public char OpenDecimal { get; init; } = '.';

    /// <summary>What 01/02/2024 means.</summary>
    public DateOrder OpenDates { get; init; }

    /// <summary>Whether its values are numbers or dates, so that a dash or "none" is no value.</summary>
    public bool IsNumeric { get; init; }

    /// <summary>Whether its numbers are codes, such as 02139, or pairs, such as (3,4), and count as words.</summary>
    public bool AreCodes { get; init; }

    /// <summary>Whether its numbers are dates, such as 20240201.</summary>
    public bool AreDates { get; init; }

    /// <summary>Whether a tick means yes and an empty cell no; see <see cref="Ticks"/>.</summary>
    public bool AreTicks { get; init; }

    /// <summary>What stands beside each number, such as °C; null for nothing.</summary>
    public string? Unit { get; init; }
}
