namespace FedActors.Computations.Statistics;

/// <summary>
/// Where each sum over the rows of all sites stands in the flat vector that they add up, which travels as a model does, masked where the run masks updates. It is filled in
/// two rounds: the first finds out about where a column's numbers lie, the second measures them from there, so that float32 is enough.
/// </summary>
internal sealed class ColumnLayout
{
    public const int Rounds = 2;

    /// <summary>Of a number, in each round: the share of rows that have it, the mean distance from the centre, the mean square of it.</summary>
    internal const int Moments = 3;

    /// <summary>The histogram's edges, in deviations from the mean; one bin lies before the first and one behind the last.</summary>
    internal static readonly double[] Edges = [-10, -5, -3, -2.5, -2, -1.75, -1.5, -1.25, -1, -0.8, -0.6, -0.4, -0.2, 0, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 1.75, 2, 2.5, 3, 5, 10];

    private const int HistogramColumnsMax = 2000;

    private readonly int[] _offsets;

    public ColumnLayout(SchemaDraft draft)
    {
        Draft = draft;
        Schema schema = draft.Schema;
        Fields = [.. schema.Columns.Select(column => new Field(column.Name, column.HasCategories ? column.Categories : null, column.Deviation, column.OtherCategory)),
            new Field(schema.Label.Name, schema.Label.IsClass ? schema.Label.Classes : null, schema.Label.Deviation)];
        Bins = Fields.Count <= HistogramColumnsMax ? Edges.Length + 1 : 0;
        _offsets = new int[Fields.Count];

        // The first element is the rows themselves.
        int next = 1;
        for (int i = 0; i < Fields.Count; i++)
        {
            _offsets[i] = next;
            next += Fields[i].Words?.Count ?? ((Rounds * Moments) + Bins);
        }

        Length = next;
    }

    public SchemaDraft Draft { get; }

    /// <summary>How many float32 elements the vector has.</summary>
    public int Length { get; }

    /// <summary>The columns and, last, the label.</summary>
    internal IReadOnlyList<Field> Fields { get; }

    /// <summary>The parts of each number's histogram; 0 where there are too many columns for one.</summary>
    internal int Bins { get; }

    /// <summary>So many rows are 1 in the vector.</summary>
    internal double RowsUnit => Draft.RowsUnit;

    internal long RowsOf(double share) => (long)Math.Round(Math.Max(0, share) * RowsUnit);

    internal int OffsetOf(int field) => _offsets[field];

    /// <summary>Where the moments of a number begin.</summary>
    internal int MomentsOf(int field, int round) => _offsets[field] + ((round - 1) * Moments);

    internal int HistogramOf(int field) => _offsets[field] + (Rounds * Moments);

    /// <summary>From where, and in which unit, a round measures a number.</summary>
    /// <param name="sums">The vector after the round before.</param>
    /// <param name="round">1 or 2.</param>
    internal (double Centre, double Unit) FrameOf(ReadOnlySpan<float> sums, int field, int round)
    {
        double unit = Fields[field].Unit;
        if (round == 1)
        {
            return (0, unit);
        }

        (double present, double mean, double deviation) = Read(sums.Slice(MomentsOf(field, 1), Moments));
        return present <= 0 ? (0, unit) : (mean * unit, Math.Max(deviation, Math.Pow(2, -12)) * unit);
    }

    internal static (double Present, double Mean, double Deviation) Read(ReadOnlySpan<float> moments)
    {
        double present = moments[0], mean = present > 0 ? moments[1] / present : 0;
        return (present, mean, present > 0 ? Math.Sqrt(Math.Max(0, (moments[2] / present) - (mean * mean))) : 0);
    }

    /// <summary>A column as it is summed.</summary>
    /// <param name="Words">Its categories or classes; null for numbers.</param>
    /// <param name="Unit">What no site's root mean square exceeds.</param>
    /// <param name="Other">The category that counts all values which are not among the words; null for none.</param>
    internal sealed record Field(string Name, IReadOnlyList<string>? Words, double Unit, string? Other = null);
}
