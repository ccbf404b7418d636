namespace FedActors.Sites.Recognition;

/// <summary>
/// Measures how well an export's columns tell its rows apart, as minus the logarithm of the chance that two rows agree in them.
/// </summary>
internal sealed class ColumnEvidence(int rows)
{
    private const int SampleMax = 1 << 14;

    // Fewer pairs of rows that agree in two columns do not show that the columns are related.
    private const int PairsMin = 3;

    // Each two columns are compared, so only this many of the most telling ones count.
    private const int ColumnsMax = 24;

    // No table has enough rows for more evidence to matter.
    private const double EvidenceMax = 40;

    private readonly int[] _sample = Sample([.. Enumerable.Range(0, rows)], SampleMax);
    private readonly Dictionary<(string, string), double> _pairs = [];

    /// <summary>Returns rows that are spread evenly over the given ones.</summary>
    public static int[] Sample(int[] rows, long count) =>
        count >= rows.Length ? rows : [.. Enumerable.Range(0, (int)count).Select(at => rows[(long)at * rows.Length / count])];

    public double Weigh(ExportColumn column) =>
        -Math.Log(Math.Max(CountPairs(column, column) / Math.Max(1, _sample.Length * (_sample.Length - 1.0) / 2), 1.0 / rows));

    /// <summary>A column adds only what no single earlier one tells, so a ward's name adds nothing to its code.</summary>
    public double Weigh(IEnumerable<ExportColumn> columns)
    {
        (List<ExportColumn> counted, double sum) = ([], 0);
        foreach (ExportColumn column in columns.OrderByDescending(Weigh).Take(ColumnsMax).TakeWhile(_ => sum < EvidenceMax))
        {
            sum += counted.Where(other => CountPairs(other, column) >= PairsMin)
                .Select(other => Math.Log(CountPairs(other, other) / CountPairs(other, column))).Append(Weigh(column)).Min();
            counted.Add(column);
        }

        return sum;
    }

    /// <summary>Counts the pairs of sampled rows that agree in both columns.</summary>
    private double CountPairs(ExportColumn one, ExportColumn other)
    {
        if (!_pairs.TryGetValue((one.Name, other.Name), out double pairs))
        {
            pairs = _sample.CountBy(row => ContentHash.Mix(one.Codes[row]) + other.Codes[row])
                .Sum(same => same.Value * (same.Value - 1.0) / 2);
            _pairs[(one.Name, other.Name)] = pairs;
        }

        return pairs;
    }
}
