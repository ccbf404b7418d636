namespace FedActors.Configuration.Tabular;

/// <summary>The base-2 logarithm, rounded up, of the root mean square of a numeric column or label at one site.</summary>
internal sealed record ColumnMagnitude(string Column, int Magnitude, bool IsLabel);

/// <summary>
/// Finds columns and labels that a site probably measures in another unit. It needs only the orders of magnitude that sites
/// disclose before every run, so it also works under masks.
/// </summary>
internal static class UnitCheck
{
    // Magnitudes are rounded powers of two, so these differences mean factors above 16 and above 4.
    private const int FarApart = 5, ApartFromAgreeing = 3;

    /// <summary>Measures the magnitudes of examples that were read with a schema.</summary>
    public static ColumnMagnitude[] MeasureMagnitudes(Schema schema, ExampleSet rows)
    {
        List<ColumnMagnitude> found = [];
        int feature = 0;
        foreach (SchemaColumn column in schema.FeatureCount == rows.FeatureCount && rows.Count > 0 ? schema.Columns : [])
        {
            if (column.Kind == ColumnKind.Number && Measure(rows.Features[feature..], rows.FeatureCount, column) is { } magnitude)
            {
                found.Add(new(column.Name, magnitude, IsLabel: false));
            }

            feature += column.Width;
        }

        var label =
            new SchemaColumn(schema.Label.Name, ColumnKind.Number) { Mean = rows.TargetMean, Deviation = rows.TargetDeviation };
        if (!rows.IsClassification && Measure(rows.Targets, rows.TargetCount, label) is { } ofLabel)
        {
            found.Add(new(label.Name, ofLabel, IsLabel: true));
        }

        return [.. found];
    }

    /// <param name="used">The columns that the run uses, besides its label.</param>
    public static Finding[] Find(IEnumerable<(string Site, ColumnMagnitude[] Columns)> sites, IEnumerable<string> used)
    {
        HashSet<string> keys = [.. used.Select(Wording.Key)];
        return [.. sites.OrderBy(site => site.Site, StringComparer.Ordinal)
            .SelectMany(site => site.Columns.Select(own => (site.Site, Own: own)))
            .Where(each => each.Own.IsLabel || keys.Contains(Wording.Key(each.Own.Column)))
            .GroupBy(each => each.Own.IsLabel ? null : Wording.Key(each.Own.Column))
            .OrderBy(column => column.Key, StringComparer.Ordinal)
            .Select(column => Compare([.. column.OrderBy(each => each.Own.Magnitude)]))
            .OfType<Finding>()];
    }

    /// <summary>Whether two magnitudes of one site's column, at different times, suggest another unit.</summary>
    public static bool AreApart(int earlier, int later) => Math.Abs(later - earlier) >= ApartFromAgreeing;

    /// <summary>Divides the sites at the widest gap between their magnitudes, and names the smaller group.</summary>
    private static Finding.OtherUnits? Compare((string Site, ColumnMagnitude Own)[] sorted)
    {
        if (sorted.Length < 2)
        {
            return null;
        }

        int GapBefore(int at) => sorted[at].Own.Magnitude - sorted[at - 1].Own.Magnitude;
        int split = Enumerable.Range(1, sorted.Length - 1).MaxBy(GapBefore);
        bool isLarger = 2 * split >= sorted.Length;
        var (odd, rest) = isLarger ? (sorted[split..], sorted[..split]) : (sorted[..split], sorted[split..]);
        bool restAgree = rest.Length > 1 && rest[^1].Own.Magnitude - rest[0].Own.Magnitude <= 1;
        bool isFar = sorted[^1].Own.Magnitude - sorted[0].Own.Magnitude >= FarApart;
        return GapBefore(split) >= ApartFromAgreeing && (restAgree || isFar)
            ? new(rest[0].Own.Column, rest[0].Own.IsLabel, [.. odd.Select(each => each.Site)], isLarger)
            : null;
    }

    /// <summary>Skips the values that fill empty cells. Returns null if there are few others, or only 0 and 1.</summary>
    private static int? Measure(ReadOnlySpan<float> values, int stride, SchemaColumn column)
    {
        const double Rounding = 1e-6;
        double tolerance = Rounding * (Math.Abs(column.Mean) + column.Deviation);
        double fill = column.FillNumber ?? double.NaN, squares = 0;
        (int count, int measured) = (0, 0);
        for (int at = 0; at < values.Length; at += stride)
        {
            double value = (values[at] * column.Deviation) + column.Mean;
            if (!(Math.Abs(value - fill) <= tolerance))
            {
                (squares, count) = (squares + (value * value), count + 1);
                measured += Math.Abs(value) > tolerance && Math.Abs(value - 1) > tolerance ? 1 : 0;
            }
        }

        return measured < DataSetRules.CellMinDefault ? null : (int)Math.Ceiling(Math.Log2(squares / count) / 2);
    }
}
