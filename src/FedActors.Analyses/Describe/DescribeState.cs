namespace FedActors.Analyses.Describe;

internal enum DescribeStep
{
    /// <summary>Which numeric columns hold only zeros and ones, and how many rows and sites each group has.</summary>
    Groups,

    /// <summary>The counts and the sums.</summary>
    Counts,

    /// <summary>The squares about each mean. A second pass keeps the digits of columns that lie far from zero.</summary>
    Squares,

    /// <summary>Counts at ever finer cuts, until the quartiles are known.</summary>
    Search,
}

/// <summary>The totals so far. The seed's threshold applies when they are published.</summary>
/// <param name="Levels">For each column, as <see cref="ColumnFigures.Counts"/> has them.</param>
/// <param name="Sites">How many sites have rows in each group.</param>
internal sealed record DescribeState(DescribeStep Step, int[] Levels, long[] Sites, long?[] Sizes, ColumnFigures[] Figures)
{
    /// <summary>The cells whose squares, or whose far values, are asked for next.</summary>
    public DescribeCell[] Cells { get; init; } = [];

    public RankSearch[] Searches { get; init; } = [];
}

/// <summary>A numeric column in one group.</summary>
internal sealed record DescribeCell(int Column, int Group, double Mean, bool IsSearchable, double Deviation = 0);

internal sealed record DescribeQuery(DescribeStep Step, int[] Levels, DescribeCell[] Cells, DecimalCuts[] Cuts);

[JsonSerializable(typeof(DescribeState))]
[JsonSerializable(typeof(DescribeQuery))]
internal sealed partial class DescribeJson : JsonSerializerContext;
