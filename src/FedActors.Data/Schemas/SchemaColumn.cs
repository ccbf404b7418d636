namespace FedActors.Data.Schemas;

/// <summary>A column that the model learns from.</summary>
/// <param name="Name">As the run calls it; files may write it with other capitals, spaces or underscores (<see cref="Wording.Key"/>).</param>
internal sealed record SchemaColumn(string Name, ColumnKind Kind)
{
    /// <summary>The values of a category in the order of their features; empty for numbers and dates.</summary>
    public IReadOnlyList<string> Categories { get; init; } = [];

    /// <summary>The <see cref="Unit"/> of a column that some sites write as 12 % and others as 12.</summary>
    public const string Percent = "%";

    /// <summary>The unit of its numbers, where files write it behind them; null where none does.</summary>
    public string? Unit { get; init; }

    /// <summary>What is subtracted from a number, finite.</summary>
    public double Mean { get; init; }

    /// <summary>What a number is then divided by, positive and finite.</summary>
    public double Deviation { get; init; } = 1;

    /// <summary>
    /// How far a scaled number may be from 0; one beyond counts as that far. A single value of 100 deviations would otherwise decide over a whole model. Null for no limit.
    /// </summary>
    public double? Limit { get; init; }

    /// <summary>The number that stands for a missing one; null where the run has none, and a missing value is refused.</summary>
    public double? FillNumber { get; init; }

    /// <summary>The category that stands for a missing one; null as above.</summary>
    public string? FillCategory { get; init; }

    /// <summary>The usual name of <see cref="OtherCategory"/>.</summary>
    public const string Other = "other";

    /// <summary>The category of every value that is not among the others; null if such a value counts as missing.</summary>
    public string? OtherCategory { get; init; }

    /// <summary>How many features the column becomes.</summary>
    public int Width => HasCategories ? Categories.Count : 1;

    /// <summary>Whether its values are words.</summary>
    public bool HasCategories => Kind is ColumnKind.Category or ColumnKind.YesNo;
}
