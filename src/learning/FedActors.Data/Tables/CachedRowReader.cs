namespace FedActors.Data.Tables;

/// <summary>
/// Encodes rows from the values that the table scan cached. Encoding stops at any value that needs special handling, so that
/// the file is read again and an error message can identify the cell.
/// </summary>
/// <param name="kept">The cached values, which are freed as they are read.</param>
/// <param name="columns">The scanned columns in the order of the file.</param>
/// <param name="encoders">The encoder of each schema column.</param>
/// <param name="isRaw">Whether numbers are left unscaled, with NaN for missing values.</param>
internal sealed class CachedRowReader(CachedRows kept, IReadOnlyList<ColumnScan?> columns, ColumnEncoder[] encoders, ColumnEncoder label, bool isRaw)
{
    // Maps each cached level code to the schema's level index, or to ColumnEncoder.Missing or ColumnEncoder.Unknown.
    private readonly int[]?[] _ranks = [.. encoders.Append(label).Select(encoder => RanksOf(columns[encoder.Place], encoder))];

    /// <summary>The number of missing values that were filled, per schema column.</summary>
    public long[] Filled { get; } = new long[encoders.Length];

    public long Unlabelled { get; private set; }

    /// <summary>Whether all columns were cached in the form that the schema requires.</summary>
    public static bool Fits(IReadOnlyList<ColumnScan?> columns, IEnumerable<ColumnEncoder> encoders) => encoders.All(encoder =>
        columns[encoder.Place] is { } column && column.Uncounted.All(count => count == 0)
        && column.Reading.AreTicks == encoder.IsTicked
        && (encoder.Column.HasCategories ? column.Words is not null : column.Words is null && encoder.Column.Kind == ColumnKind.Number && !(encoder.Column.Unit == SchemaColumn.Percent && (column.NumberSigns & NumberSigns.Percent) != 0)));

    /// <summary>
    /// Fills the output arrays from the cache. Returns the number of examples, or -1 if a cell must be read from the file.
    /// </summary>
    public int Run(long rows, int width, float[] features, int[] labels, float[] targets, long[] lines)
    {
        int count = 0;
        for (long row = 0; row < rows; row++)
        {
            kept.FreeBefore(row);
            ReadOnlySpan<float> values = kept[row];
            float answer = values[label.Place];
            int found = _ranks[^1] is { } classes ? classes[(int)answer] : float.IsNaN(answer) ? ColumnEncoder.Missing : 0;
            if (found == ColumnEncoder.Missing)
            {
                Unlabelled++;
                continue;
            }

            if (found == ColumnEncoder.Unknown || count == lines.Length || !Encode(values, features.AsSpan(count * width, width)))
            {
                return -1;
            }

            if (labels.Length > 0)
            {
                labels[count] = found;
            }
            else
            {
                targets[count] = isRaw ? answer : label.Scale(answer);
            }

            lines[count++] = BitConverter.SingleToInt32Bits(values[^1]);
        }

        return count;
    }

    private bool Encode(ReadOnlySpan<float> values, Span<float> features)
    {
        int next = 0;
        for (int i = 0; i < encoders.Length; i++)
        {
            ColumnEncoder encoder = encoders[i];
            float value = values[encoder.Place];
            if (_ranks[i] is { } ranks)
            {
                int rank = ranks[(int)value];
                if (rank < 0 && (rank == ColumnEncoder.Unknown || encoder.FillRank < 0))
                {
                    return false;
                }

                Filled[i] += rank < 0 ? 1 : 0;
                features[next + (rank < 0 ? encoder.FillRank : rank)] = 1;
                next += encoder.Width;
                continue;
            }

            if (float.IsNaN(value))
            {
                if (encoder.Column.FillNumber is not { } fill)
                {
                    return false;
                }

                Filled[i]++;
                features[next++] = isRaw ? value : encoder.Scale(fill);
                continue;
            }

            float scaled = isRaw ? value : encoder.Scale(value);
            if (!float.IsFinite(scaled))
            {
                return false;
            }

            features[next++] = scaled;
        }

        return true;
    }

    private static int[]? RanksOf(ColumnScan? column, ColumnEncoder encoder) =>
        encoder.Column.HasCategories ? [.. column!.Words!.Values.OrderBy(word => word.Code).Select(word => encoder.Rank(word.First.Text))] : null;
}
