namespace FedActors.Configuration.Tabular;

/// <summary>Decides whether the clipping of a table's numbers is frequent enough to harm a network.</summary>
internal static class ClippingCheck
{
    /// <summary>The share of one column's values. A log-normal column, such as an income, loses about 0.6 %.</summary>
    public const double ColumnShareMin = 0.015;

    // The clipped values for each row. The peaks of a signal are spread over its columns, and are rare in each.
    private const double RowShareMin = 0.1;

    /// <summary>
    /// Whether the model would learn from the clipped values of a column. The built-in models are made for clipped tables, and a
    /// user's network gets its vectors unclipped.
    /// </summary>
    public static bool Matters(ModelKind kind, bool isOfVector) =>
        new ModelOptions { Kind = kind }.IsKnownToSites ? !isOfVector : kind == ModelKind.Mlp && isOfVector;

    /// <summary>Returns the columns that a schema clips in a table, if that is frequent.</summary>
    public static string[] ListClipped(Schema schema, Table table, ModelKind kind) => ListClipped(
        from column in schema.Columns
        where column.Limit == TableScale.Limit && Matters(kind, column.Slot is not null)
        let own = table.Profile.Find(column.Name)
        where own is not null
        select (own, column.Mean, column.Deviation),
        DataSetRules.CellMinDefault);

    /// <summary>Returns the columns that these scales clip, if that is frequent.</summary>
    /// <param name="valuesMin">Fewer clipped values than this are never reported.</param>
    public static string[] ListClipped(IEnumerable<(ColumnProfile Column, double Mean, double Deviation)> columns, int valuesMin)
    {
        // Clipping keeps the two values of a flag apart.
        Clipped[] all = [.. columns
            .Where(each => each.Column.Kind == ColumnKind.Number && each.Column.Sample.Distinct().Skip(2).Any())
            .Select(each => Count(each.Column, each.Mean, each.Deviation)).Where(each => each.Values > 0)];
        bool areSpread = all.Sum(each => each.Share) >= RowShareMin && all.Sum(each => each.Values) >= valuesMin;
        return [.. all.Where(each => areSpread || (each.Share >= ColumnShareMin && each.Values >= valuesMin))
            .Select(each => each.Column)];
    }

    private static Clipped Count(ColumnProfile column, double mean, double deviation)
    {
        int values = column.Sample.Count(value => Math.Abs(value - mean) > TableScale.Limit * deviation);
        return new(column.Name, values, (double)values / column.Sample.Count);
    }

    private sealed record Clipped(string Column, int Values, double Share);
}
