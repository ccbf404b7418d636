namespace FedActors.Data.Tables;

/// <summary>Scales a schema by one site's own rows, where no site tells its sums.</summary>
internal static class OwnScale
{
    /// <summary>The schema with the means, deviations and most frequent values of that table.</summary>
    public static Schema Of(Schema schema, TableProfile profile) => schema with { Columns = [.. schema.Columns.Select(column => Of(column, profile.Find(column.Name)))] };

    private static SchemaColumn Of(SchemaColumn column, ColumnProfile? own)
    {
        // A column that is empty here, or whose usual value the run does not have, must not keep this site from training.
        if (column.HasCategories)
        {
            int usual = own?.UsualCategory is { } value ? new CategoryIndex(column.Categories).Of(value) : -1;
            return column with { FillCategory = usual >= 0 ? column.Categories[usual] : column.FillCategory ?? column.Categories[0] };
        }

        if (own is null || own.Present == 0)
        {
            return column with { FillNumber = column.FillNumber ?? column.Mean };
        }

        double deviation = Math.Sqrt(own.Squares / own.Present);
        return column with { Mean = own.Mean, Deviation = deviation > 0 ? deviation : 1, Limit = TableScale.Limit, FillNumber = own.Mean };
    }
}
