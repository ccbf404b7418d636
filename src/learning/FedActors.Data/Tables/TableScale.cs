namespace FedActors.Data.Tables;

/// <summary>
/// Standardises numbers using the statistics of the training rows only, so that the test rows do not influence the scaling.
/// </summary>
internal static class TableScale
{
    /// <summary>The <see cref="SchemaColumn.Limit"/> of standardised columns, in standard deviations.</summary>
    public const double Limit = 5;

    /// <param name="rows">The result of <see cref="Table.ReadRaw"/>.</param>
    /// <param name="trained">The indices of the training examples, at least one, in ascending order.</param>
    /// <param name="isStandardised">
    /// Whether features are standardised. Missing values are filled with the mean in either case.
    /// </param>
    /// <param name="unitesVectors">Whether <see cref="VectorScale"/> applies.</param>
    /// <param name="bounds">By feature, the range to which values are capped for their mean and deviation.</param>
    /// <returns>The schema with the fitted scaling, and the scaled examples.</returns>
    public static (Schema Schema, TableRows Rows) Fit(
        Schema schema, TableRows rows, ReadOnlySpan<int> trained, bool isStandardised, bool unitesVectors = false,
        IReadOnlyDictionary<int, (float Least, float Greatest)>? bounds = null)
    {
        int width = schema.FeatureCount;
        var columns = new List<SchemaColumn>(schema.Columns);
        var places = new List<(int Column, int Feature)>();
        for (int column = 0, feature = 0; column < columns.Count; feature += columns[column].Width, column++)
        {
            if (!columns[column].HasCategories)
            {
                places.Add((column, feature));
            }
        }

        (double[] means, double[] deviations) =
            Moments(rows.Features, width, [.. places.Select(place => place.Feature)], trained, bounds);
        for (int i = 0; i < places.Count; i++)
        {
            columns[places[i].Column] = columns[places[i].Column] with
            {
                Mean = isStandardised ? means[i] : 0, Deviation = isStandardised ? ScaleOf(deviations[i]) : 1,
                Limit = isStandardised ? Limit : null, FillNumber = means[i], IsRaw = !isStandardised,
            };
        }

        if (isStandardised && unitesVectors)
        {
            var byColumn = places.Zip(deviations).ToDictionary(each => each.First.Column, each => each.Second);
            columns = [.. VectorScale.Unite(schema with { Columns = columns }, column => byColumn[column]).Columns];
        }

        for (int start = 0; start < rows.Features.Length; start += width)
        {
            for (int i = 0; i < places.Count; i++)
            {
                ref float value = ref rows.Features[start + places[i].Feature];
                value = float.IsNaN(value) ? (float)means[i] : value;
                SchemaColumn column = columns[places[i].Column];
                double limit = column.Limit ?? double.PositiveInfinity;
                value = isStandardised ? (float)Math.Clamp((value - column.Mean) / column.Deviation, -limit, limit) : value;
            }
        }

        return schema.Label.IsClass ? (schema with { Columns = columns }, rows) : WithTargets(schema with { Columns = columns }, rows, trained);
    }

    private static (Schema Schema, TableRows Rows) WithTargets(Schema schema, TableRows rows, ReadOnlySpan<int> trained)
    {
        (double[] means, double[] deviations) = Moments(rows.Targets, 1, [0], trained);
        SchemaLabel label = SchemaFit.Scaled(schema.Label, means[0], ScaleOf(deviations[0]));
        for (int i = 0; i < rows.Targets.Length; i++)
        {
            rows.Targets[i] = (float)((rows.Targets[i] - label.Mean) / label.Deviation);
        }

        return (schema with { Label = label }, rows with { Examples = rows.Examples.WithTargetScale(label.Mean, label.Deviation) });
    }

    private static (double[] Means, double[] Deviations) Moments(
        float[] matrix, int width, int[] places, ReadOnlySpan<int> trained,
        IReadOnlyDictionary<int, (float Least, float Greatest)>? bounds = null)
    {
        (float Least, float Greatest) open = (float.MinValue, float.MaxValue);
        (float Least, float Greatest)[] ranges =
            Array.ConvertAll(places, place => bounds?.GetValueOrDefault(place, open) ?? open);
        float Read(int row, int i) => Math.Clamp(matrix[(row * width) + places[i]], ranges[i].Least, ranges[i].Greatest);
        double[] means = new double[places.Length], squares = new double[places.Length];
        var counts = new int[places.Length];
        foreach (int row in trained)
        {
            for (int i = 0; i < places.Length; i++)
            {
                float value = Read(row, i);
                if (!float.IsNaN(value))
                {
                    means[i] += value;
                    counts[i]++;
                }
            }
        }

        for (int i = 0; i < places.Length; i++)
        {
            means[i] /= Math.Max(1, counts[i]);
        }

        foreach (int row in trained)
        {
            for (int i = 0; i < places.Length; i++)
            {
                double difference = Read(row, i) - means[i];
                squares[i] += double.IsNaN(difference) ? 0 : difference * difference;
            }
        }

        return (means, [.. squares.Select((sum, i) => Math.Sqrt(sum / Math.Max(1, counts[i])))]);
    }

    // Use a scale of 1 for a column that is constant in the training rows, to avoid dividing by zero.
    private static double ScaleOf(double deviation) => deviation > 0 ? deviation : 1;
}
