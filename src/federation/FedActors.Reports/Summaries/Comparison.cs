namespace FedActors.Reports.Summaries;

/// <summary>The results of running one scenario for every combination of two settings' values.</summary>
internal sealed record Comparison
{
    public required string Scenario { get; init; }

    /// <summary>One or two sentences that describe the comparison.</summary>
    public required string Description { get; init; }

    public required ulong Seed { get; init; }

    public required string RowSetting { get; init; }

    public required string ColumnSetting { get; init; }

    /// <summary>The runs in row-major order. Every row has the same columns in the same order.</summary>
    public required IReadOnlyList<ComparedRun> Runs { get; init; }

    public IEnumerable<string> Columns => Runs.Select(run => run.Column).Distinct();

    public IEnumerable<IGrouping<string, ComparedRun>> Rows => Runs.GroupBy(run => run.Row);
}
