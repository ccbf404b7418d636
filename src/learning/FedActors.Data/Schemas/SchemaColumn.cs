namespace FedActors.Data.Schemas;

/// <summary>A column that the model uses as a feature.</summary>
/// <param name="Name">
/// The column name that the run uses. The name in a file may differ in case, spaces or underscores (see
/// <see cref="Wording.Key"/>).
/// </param>
internal sealed record SchemaColumn(string Name, ColumnKind Kind)
{
    /// <summary>The levels of a category, in feature order; empty for numbers and dates.</summary>
    public IReadOnlyList<string> Categories { get; init; } = [];

    /// <summary>The <see cref="Unit"/> of a column that some sites write as 12 % and others as 12.</summary>
    public const string Percent = "%";

    /// <summary>The unit that follows each number in the files; null if there is none.</summary>
    public string? Unit { get; init; }

    /// <summary>Null unless the column was an element of a vector at all sites.</summary>
    public VectorSlot? Slot { get; init; }

    /// <summary>Whether a time with an offset is read as its local clock shows it. Otherwise it becomes UTC.</summary>
    public bool IsLocalTime { get; init; }

    /// <summary>The finite value that is subtracted from each number.</summary>
    public double Mean { get; init; }

    /// <summary>The positive, finite value by which each centred number is divided.</summary>
    public double Deviation { get; init; } = 1;

    /// <summary>Whether a mean of 0 and a deviation of 1 were chosen. Otherwise they mean that the scale is unknown.</summary>
    public bool IsRaw { get; init; }

    /// <summary>
    /// The maximum magnitude of a scaled number; null for no limit. Larger values are clipped, because a single extreme outlier
    /// could otherwise dominate the model.
    /// </summary>
    public double? Limit { get; init; }

    /// <summary>The number that replaces a missing value. If null, a missing value is an error.</summary>
    public double? FillNumber { get; init; }

    /// <summary>The level that replaces a missing value. If null, a missing value is an error.</summary>
    public string? FillCategory { get; init; }

    /// <summary>The default name of the catch-all level, <see cref="OtherCategory"/>.</summary>
    public const string Other = "other";

    /// <summary>The catch-all level for values that the schema does not list. If null, such values count as missing.</summary>
    public string? OtherCategory { get; init; }

    /// <summary>The number of features that encode the column.</summary>
    public int Width => HasCategories ? Categories.Count : 1;

    /// <summary>Whether the column is categorical. Yes/no columns count as categorical.</summary>
    public bool HasCategories => Kind is ColumnKind.Category or ColumnKind.YesNo;
}
