namespace FedActors.Computations.Statistics;

/// <summary>
/// Finds columns in which some site may use another unit: values differ far more between sites than within this one. Only a site sees that, as the seed knows the sums of all alone.
/// </summary>
internal static class UnitDoubt
{
    // Between sites of the same kind, means differ by less than values do within one.
    private const double FarApart = 6;

    /// <summary>A sentence for each such column.</summary>
    /// <param name="agreed">The schema, with the means and deviations of all sites.</param>
    public static IEnumerable<string> Of(Schema agreed, TableProfile own)
    {
        foreach (SchemaColumn column in agreed.Columns.Where(column => !column.HasCategories && column.Kind != ColumnKind.Date))
        {
            if (own.Find(column.Name) is { Present: > 1, Squares: > 0 } here && Math.Sqrt(here.Squares / here.Present) * FarApart < column.Deviation)
            {
                yield return string.Create(CultureInfo.InvariantCulture,
                    $"column \"{column.Name}\" has the mean {here.Mean:G4} and the deviation {Math.Sqrt(here.Squares / here.Present):G3} here, and {column.Mean:G4} and {column.Deviation:G3} over all sites: does another site use another unit?");
            }
        }
    }
}
