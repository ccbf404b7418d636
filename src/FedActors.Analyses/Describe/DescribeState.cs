namespace FedActors.Analyses.Describe;

internal enum DescribeStep
{
    /// <summary>Which numeric columns hold only zeros and ones, and how many rows and sites each group has.</summary>
    Groups,

    /// <summary>The counts and the sums.</summary>
    Counts,

    /// <summary>
    /// The squared deviations from each mean. A second pass preserves precision for columns whose values are far from zero.
    /// </summary>
    Squares,

    /// <summary>Counts at successively finer cut points, until the quartiles are known.</summary>
    Search,
}

/// <summary>The totals so far. The seed node applies the disclosure threshold when it publishes them.</summary>
/// <param name="Levels">The number of levels of each column, as in <see cref="ColumnFigures.Counts"/>.</param>
/// <param name="Sites">The number of sites that have rows in each group.</param>
internal sealed record DescribeState(DescribeStep Step, int[] Levels, long[] Sites, long?[] Sizes, ColumnFigures[] Figures)
{
    /// <summary>The cells for which the next query requests squared deviations or counts of far values.</summary>
    public DescribeCell[] Cells { get; init; } = [];

    public RankSearch[] Searches { get; init; } = [];
}

/// <summary>A numeric column in one group.</summary>
internal sealed record DescribeCell(int Column, int Group, double Mean, bool IsSearchable, double Deviation = 0);

internal sealed record DescribeQuery(DescribeStep Step, int[] Levels, DescribeCell[] Cells, DecimalCuts[] Cuts);

[JsonSerializable(typeof(DescribeState))]
[JsonSerializable(typeof(DescribeQuery))]
internal sealed partial class DescribeJson : JsonSerializerContext;
