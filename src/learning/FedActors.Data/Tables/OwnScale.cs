namespace FedActors.Data.Tables;

/// <summary>Computes a schema's scaling from one site's own rows, for runs in which no site discloses its column sums.</summary>
internal static class OwnScale
{
    /// <summary>
    /// Returns a copy of the schema that uses this table's means, standard deviations and most frequent levels.
    /// </summary>
    /// <param name="unitesVectors">Whether <see cref="VectorScale"/> applies.</param>
    public static Schema Of(Schema schema, TableProfile profile, bool unitesVectors = false)
    {
        Schema scaled = schema with { Columns = [.. schema.Columns.Select(column => Of(column, profile.Find(column.Name)))] };
        double? DeviationOf(int column) =>
            profile.Find(schema.Columns[column].Name) is { Present: > 0 } own ? Math.Sqrt(own.Squares / own.Present) : null;
        return unitesVectors ? VectorScale.Unite(scaled, DeviationOf) : scaled;
    }

    private static SchemaColumn Of(SchemaColumn column, ColumnProfile? own)
    {
        // Fall back to a default fill value if the column is empty at this site, or if the run's schema lacks the site's most
        // frequent level, so that the site can still train.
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
