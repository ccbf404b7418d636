namespace FedActors.Computations.Statistics;

/// <summary>One column over the rows of all sites.</summary>
/// <param name="Missing">Rows without a value, and rows that are withheld to hide a small cell. If it is above 0, counts are lower bounds.</param>
internal sealed record ColumnStatistics(string Name, long Missing)
{
    /// <summary>The mean; null for words, and if too few rows have a value.</summary>
    public double? Mean { get; init; }

    /// <summary>The deviation, by all rows; null for words.</summary>
    public double? Deviation { get; init; }

    /// <summary>About the 5 %, 25 %, 50 %, 75 % and 95 % quantiles, from a histogram; null for words.</summary>
    public IReadOnlyList<double>? Quantiles { get; init; }

    /// <summary>How often each word stands there; null for numbers.</summary>
    public IReadOnlyList<CategoryCount>? Categories { get; init; }

    /// <summary>The categories whose counts are withheld; null if there are none.</summary>
    public IReadOnlyList<string>? Suppressed { get; init; }
}
