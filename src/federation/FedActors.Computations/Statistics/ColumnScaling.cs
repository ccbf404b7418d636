namespace FedActors.Computations.Statistics;

/// <summary>Turns the sums of the sites' columns into the scales of a schema, on any host.</summary>
/// <param name="giving">The tables of the sites that contribute their sums; at least one.</param>
internal sealed class ColumnScaling(SchemaDraft draft, IReadOnlyList<SiteTable> giving)
{
    private readonly int _cellMin = giving.Max(table => table.CellMin ?? DataSetRules.CellMinDefault);

    /// <summary>The threshold for the totals, in rows.</summary>
    public int RowsMin => SiteTable.RowsMin(_cellMin, giving);

    /// <summary>Returns the warning that so few sites cannot pool their sums, or null if they can.</summary>
    public static string? ValidateCount(RunOptions run, int giving)
    {
        if (giving >= Math.Max(1, Steering.MaskedMin(run)))
        {
            return null;
        }

        string cause =
            giving == 0 ? "no site discloses column sums" : "too few sites disclose column sums for secure aggregation";
        return $"{cause}: each site scales numeric columns using only its own rows, which makes the model worse if the sites' "
            + "data differs. To disclose column sums, a site needs \"column-sums\" in node.policy.metrics and at least "
            + "node.policy.cell-min rows. Alternatively, set data.schema to a schema with means and standard deviations.";
    }

    /// <summary>Whether a run's stored schema was settled without the scales, so that each site scales its own rows.</summary>
    public static bool LacksScales(FederationOptions run, Schema? schema) => run.Data.StatedSchema is null
        && schema?.Columns.Any(column => column is { FillNumber: null, FillCategory: null }) == true;

    public FederationStatistics Read(ReadOnlySpan<float> totals) =>
        FederationStatistics.Of(new ColumnLayout(draft), totals, RowsMin, _cellMin);

    /// <inheritdoc cref="ScarceWords.Count"/>
    public (ScarceValues? Scarce, Finding[] Findings) FindScarce(
        ReadOnlySpan<float> totals, FederationStatistics found, ModelOptions model, bool isComplete) =>
        new ScarceWords(giving).Count(new ColumnLayout(draft), totals, found, model, isComplete);

    /// <summary>Finds the columns whose pooled histogram has many values beyond the limit. It works under masks too.</summary>
    public Finding.ClippedValues? FindClipping(ReadOnlySpan<float> totals, Schema scaled, ModelKind kind)
    {
        var layout = new ColumnLayout(draft);
        List<string> clipped = [];
        foreach ((int field, SchemaColumn column) in scaled.Columns.Index())
        {
            if (column.Kind == ColumnKind.Number && draft.LacksScales && ClippingCheck.Matters(kind, column.Slot is not null)
                && !giving.Any(table => table.Find(column.Name) is { IsBinary: true })
                && HasHeavyTails(layout, totals.Slice(layout.HistogramOf(field), layout.Bins)))
            {
                clipped.Add(column.Name);
            }
        }

        return clipped is [] ? null : new([], clipped);
    }

    private bool HasHeavyTails(ColumnLayout layout, ReadOnlySpan<float> histogram)
    {
        long[] bins = [.. histogram.ToArray().Select(share => layout.RowsOf(share))];
        int below = Array.IndexOf(ColumnLayout.Edges, -TableScale.Limit);
        int above = Array.IndexOf(ColumnLayout.Edges, TableScale.Limit);
        long beyond = bins.Where((_, bin) => bin <= below || bin > above).Sum();
        return beyond >= Math.Max(Math.Max(1, RowsMin), ClippingCheck.ColumnShareMin * bins.Sum());
    }
}
