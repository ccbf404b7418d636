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

    // A unit also changes the size of the values. A latitude or a postal code varies between sites without doing that.
    private const double SizeRatioMin = 1.5;

    private const int NamedMax = 5;

    /// <summary>Returns the warning of the columns whose unit may differ between sites, or null if there are none.</summary>
    /// <param name="agreed">The agreed schema, with the means and standard deviations over all sites.</param>
    public static string? Of(Schema agreed, TableProfile own)
    {
        string[] doubts = [.. agreed.Columns.Where(column => column.Kind == ColumnKind.Number && !VectorScale.IsUnited(column))
            .Select(column => Compare(column, own.Find(column.Name))).OfType<string>().Take(NamedMax)];
        return doubts is [] ? null : $"{string.Join("; ", doubts)}: does another site use a different unit?";
    }

    private static string? Compare(SchemaColumn column, ColumnProfile? here)
    {
        if (here is not { Present: > 1, Squares: > 0 })
        {
            return null;
        }

        double deviation = Math.Sqrt(here.Squares / here.Present);
        double ratio = double.Hypot(column.Mean, column.Deviation) / double.Hypot(here.Mean, deviation);
        return deviation * FarApart < column.Deviation && Math.Max(ratio, 1 / ratio) >= SizeRatioMin
            ? string.Create(CultureInfo.InvariantCulture,
                $"column \"{column.Name}\" has mean {here.Mean:G4} and standard deviation {deviation:G3} here, but "
                + $"{column.Mean:G4} and {column.Deviation:G3} over all sites")
            : null;
    }
}
