namespace FedActors.Computations.Statistics;

/// <summary>The statistics of one column over the rows of all sites.</summary>
/// <param name="Missing">
/// The number of rows without a value, plus the rows withheld to hide a small cell. If this number is above 0, the level counts
/// are lower bounds.
/// </param>
internal sealed record ColumnStatistics(string Name, long Missing)
{
    /// <summary>The mean; null for categories, or if too few rows have a value.</summary>
    public double? Mean { get; init; }

    /// <summary>The population standard deviation; null for categories.</summary>
    public double? Deviation { get; init; }

    /// <summary>The approximate 5 %, 25 %, 50 %, 75 % and 95 % quantiles, from a histogram; null for categories.</summary>
    public IReadOnlyList<double>? Quantiles { get; init; }

    /// <summary>The number of rows of each level; null for numbers.</summary>
    public IReadOnlyList<CategoryCount>? Categories { get; init; }

    /// <summary>The levels whose counts are withheld; null if there are none.</summary>
    public IReadOnlyList<string>? Suppressed { get; init; }
}
