namespace FedActors.Analyses.Results;

/// <summary>
/// The statistics of one column in one group of a descriptive table. A statistic is null if the disclosure threshold withholds
/// it.
/// </summary>
/// <param name="Group">The group, or null for all rows.</param>
internal sealed record ColumnSummary(string Column, string? Group, long? Rows, long? Missing)
{
    public double? Mean { get; init; }

    public double? StandardDeviation { get; init; }

    public double? LowerQuartile { get; init; }

    public double? Median { get; init; }

    public double? UpperQuartile { get; init; }

    /// <summary>The number of rows with each level of a category.</summary>
    public IReadOnlyDictionary<string, long?>? Counts { get; init; }
}
