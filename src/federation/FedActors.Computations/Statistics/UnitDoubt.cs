namespace FedActors.Computations.Statistics;

/// <summary>
/// Finds columns that another site may measure in a different unit. A column is suspect if its values vary far more between
/// sites than within this site. Only a site can detect this, because the seed node knows only the totals.
/// </summary>
internal static class UnitDoubt
{
    // A warning is issued if the pooled standard deviation exceeds the site's standard deviation by more than this factor. If
    // all sites use the same unit, site means normally vary less than the values within one site.
    private const double FarApart = 6;

    /// <summary>Returns a warning for each column whose unit may differ between sites.</summary>
    /// <param name="agreed">The agreed schema, with the means and standard deviations over all sites.</param>
    public static IEnumerable<string> Of(Schema agreed, TableProfile own)
    {
        foreach (SchemaColumn column in agreed.Columns.Where(column => !column.HasCategories && column.Kind != ColumnKind.Date))
        {
            if (own.Find(column.Name) is { Present: > 1, Squares: > 0 } here && Math.Sqrt(here.Squares / here.Present) * FarApart < column.Deviation)
            {
                yield return string.Create(CultureInfo.InvariantCulture,
                    $"column \"{column.Name}\" has mean {here.Mean:G4} and standard deviation "
                    + $"{Math.Sqrt(here.Squares / here.Present):G3} here, but {column.Mean:G4} and {column.Deviation:G3} over "
                    + $"all sites: does another site use a different unit?");
            }
        }
    }
}
