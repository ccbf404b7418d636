namespace FedActors.Analyses.StatisticalMethods.Describe;

internal enum DescribeStep
{
    /// <summary>Finds the numeric columns that hold only zeros and ones, and counts the rows and sites in each group.</summary>
    Groups,

    /// <summary>Collects the counts and sums of each column.</summary>
    Counts,

    /// <summary>
    /// Sums the squared deviations from each mean. This second pass preserves precision for columns whose values are far from
    /// zero.
    /// </summary>
    Squares,

    /// <summary>Counts the values below successively finer cut points until the quartiles are known.</summary>
    Search,
}

/// <summary>
/// The totals collected so far for a descriptive table. The seed node applies the disclosure threshold when it publishes them.
/// </summary>
/// <param name="Levels">The number of levels of each column, as in <see cref="ColumnFigures.Counts"/>.</param>
/// <param name="Sites">The number of sites that have rows in each group.</param>
internal sealed record DescribeState(DescribeStep Step, int[] Levels, long[] Sites, long?[] Sizes, ColumnFigures[] Figures)
{
    /// <summary>
    /// The (column, group) pairs for which the next query requests either squared deviations or counts of values far from the
    /// mean.
    /// </summary>
    public DescribeCell[] Cells { get; init; } = [];

    public RankSearch[] Searches { get; init; } = [];

    /// <summary>The people behind each of <see cref="Sizes"/>; null if each row is a person.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long?[]? People { get; init; }
}

/// <summary>One cell of the descriptive table: a numeric column restricted to one group of rows.</summary>
internal sealed record DescribeCell(int Column, int Group, double Mean, bool IsSearchable, double Deviation = 0);

internal sealed record DescribeQuery(DescribeStep Step, int[] Levels, DescribeCell[] Cells, DecimalCuts[] Cuts);

[JsonSerializable(typeof(DescribeState))]
[JsonSerializable(typeof(DescribeQuery))]
internal sealed partial class DescribeJson : JsonSerializerContext;
