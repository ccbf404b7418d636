namespace FedActors.Computations.Statistics;

/// <summary>
/// The layout of the column statistics in the flat vector that is summed across sites. The vector is sent like an update, and
/// is masked if the run uses secure aggregation. The first round finds each column's approximate mean and scale. The second
/// round standardises the values with that mean and scale, so that float32 is precise enough.
/// </summary>
internal sealed class ColumnLayout
{
    public const int Rounds = 2;

    /// <summary>
    /// The number of elements per numeric column and round: the share of rows with a value, and the first and second moments
    /// about the centre.
    /// </summary>
    internal const int Moments = 3;

    /// <summary>
    /// The histogram's bin edges, in standard deviations from the mean. There is one more bin below the first edge and one
    /// above the last.
    /// </summary>
    internal static readonly double[] Edges = [-10, -5, -3, -2.5, -2, -1.75, -1.5, -1.25, -1, -0.8, -0.6, -0.4, -0.2, 0, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 1.75, 2, 2.5, 3, 5, 10];

    private const int HistogramColumnsMax = 2000;

    /// <summary>The number of people that a value of 1 represents. A site counts no further.</summary>
    internal const int PeopleUnit = 1 << 12;

    private readonly int[] _offsets, _peopleOffsets;

    public ColumnLayout(SchemaDraft draft)
    {
        Draft = draft;
        Schema schema = draft.Schema;
        Fields = [.. schema.Columns.Select(column => new Field(column.Name, column.HasCategories ? column.Categories : null, column.Deviation, column.OtherCategory)),
            new Field(schema.Label.Name, schema.Label.IsClass ? schema.Label.Classes : null, schema.Label.Deviation)];
        Bins = Fields.Count <= HistogramColumnsMax ? Edges.Length + 1 : 0;
        _offsets = new int[Fields.Count];

        // Element 0 is the row count.
        int next = 1;
        for (int i = 0; i < Fields.Count; i++)
        {
            _offsets[i] = next;
            next += Fields[i].Words?.Count ?? ((Rounds * Moments) + Bins);
        }

        // The people come last, because the stored sums of earlier releases lack them.
        _peopleOffsets = new int[Fields.Count];
        for (int i = 0; i < Fields.Count; i++)
        {
            _peopleOffsets[i] = next;
            next += Fields[i].PeopleCounts;
        }

        Length = next;
    }

    public SchemaDraft Draft { get; }

    /// <summary>The number of float32 elements in the vector.</summary>
    public int Length { get; }

    /// <summary>The feature columns, followed by the label.</summary>
    internal IReadOnlyList<Field> Fields { get; }

    /// <summary>The number of histogram bins per numeric column; 0 if there are too many columns for histograms.</summary>
    internal int Bins { get; }

    /// <summary>The number of rows that a value of 1 in the vector represents.</summary>
    internal double RowsUnit => Draft.RowsUnit;

    internal long RowsOf(double share) => (long)Math.Round(Math.Max(0, share) * RowsUnit);

    internal int OffsetOf(int field) => _offsets[field];

    /// <summary>Returns the offset in the vector of a column's <see cref="Field.PeopleCounts"/>.</summary>
    internal int PeopleOffsetOf(int field) => _peopleOffsets[field];

    internal long[] ReadPeople(ReadOnlySpan<float> sums, int field) => Array.ConvertAll(
        sums.Slice(_peopleOffsets[field], Fields[field].PeopleCounts).ToArray(), share => (long)Math.Round(share * PeopleUnit));

    /// <summary>Returns the offset in the vector of a numeric column's moments for the given round.</summary>
    internal int MomentsOf(int field, int round) => _offsets[field] + ((round - 1) * Moments);

    internal int HistogramOf(int field) => _offsets[field] + (Rounds * Moments);

    /// <summary>Returns the centre and scale with which a numeric column is standardised in the given round.</summary>
    /// <param name="sums">The summed vector after the previous round.</param>
    /// <param name="round">The round number, 1 or 2.</param>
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

    /// <summary>Describes one column of the statistics vector.</summary>
    /// <param name="Words">The column's levels or classes; null for numbers.</param>
    /// <param name="Unit">An upper bound on the column's root mean square at every site.</param>
    /// <param name="Other">The catch-all level for unlisted values; null if there is no such level.</param>
    internal sealed record Field(string Name, IReadOnlyList<string>? Words, double Unit, string? Other = null)
    {
        /// <summary>People are counted for each level or class, or else beyond the lower and the upper clipping limit.</summary>
        public int PeopleCounts => Words?.Count ?? 2;
    }
}
