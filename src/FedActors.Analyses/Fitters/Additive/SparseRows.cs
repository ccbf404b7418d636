using FedActors.Analyses.Features;

namespace FedActors.Analyses.Fitters.Additive;

/// <summary>
/// The terms of a linear model for some rows, without their zeros. Values are integers, so that sums over rows are exact in any
/// order.
/// </summary>
internal sealed class SparseRows
{
    /// <summary>The integer that stands for 1.</summary>
    public const int One = 1 << 12;

    /// <summary>The bound on a standardised number.</summary>
    public const double DeviationsMax = 5;

    // A text's values have a norm of 1, and would otherwise need a far weaker penalty than the other terms.
    private const double WordScale = 3;

    private readonly int[] _starts;
    private readonly List<int> _terms;
    private readonly List<short> _values;

    /// <param name="omitted">For each term, whether it is left out; null to keep all.</param>
    public SparseRows(AdditiveBasis basis, PlannedRows rows, bool[]? omitted = null)
    {
        (Width, Omitted) = (basis.Width, omitted);
        PlannedFeature[] features = [.. basis.Plan.Features];
        int capacity = checked(rows.Count * (1 + features.Sum(feature => feature.Knots is null ? 1 : 3)));
        (_starts, _terms, _values) = (new int[rows.Count + 1], new(capacity), new(capacity));
        int[] order = [.. Enumerable.Range(0, features.Length).OrderBy(feature => basis.Starts[feature])];
        for (int row = 0; row < rows.Count; row++)
        {
            Add(term: 0, value: 1);
            foreach (int feature in order)
            {
                AddFeature(features[feature], basis.Starts[feature], rows.Features[feature][row]);
            }

            for (int text = 0; text < basis.WordStarts.Length; text++)
            {
                WordList words = basis.Plan.Words[text];
                foreach ((int index, double value) in words.Weigh(rows.Texts[words.Column][row]))
                {
                    Add(basis.WordStarts[text] + index, WordScale * value);
                }
            }

            _starts[row + 1] = _terms.Count;
        }
    }

    public int Width { get; }

    private bool[]? Omitted { get; }

    /// <summary>Returns a row's terms in ascending order.</summary>
    public ReadOnlySpan<int> TermsOf(int row) => CollectionsMarshal.AsSpan(_terms)[_starts[row].._starts[row + 1]];

    public ReadOnlySpan<short> ValuesOf(int row) => CollectionsMarshal.AsSpan(_values)[_starts[row].._starts[row + 1]];

    /// <summary>Returns a row's weighted sum.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public double Multiply(int row, ReadOnlySpan<float> weights)
    {
        ReadOnlySpan<int> terms = TermsOf(row);
        ReadOnlySpan<short> values = ValuesOf(row);
        double sum = 0;
        for (int at = 0; at < terms.Length; at++)
        {
            sum += weights[terms[at]] * values[at];
        }

        return sum / One;
    }

    /// <summary>Adds a multiple of a row to the sum of each term.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddTo(int row, long factor, Span<long> sums)
    {
        ReadOnlySpan<int> terms = TermsOf(row);
        ReadOnlySpan<short> values = ValuesOf(row);
        for (int at = 0; at < terms.Length; at++)
        {
            sums[terms[at]] += factor * values[at];
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddFeature(PlannedFeature feature, int start, double value)
    {
        if (!double.IsFinite(value) || (feature.Levels > 0 && (value < 0 || value >= feature.Levels)))
        {
            Add(start, 1);
            return;
        }

        if (feature.Levels > 0)
        {
            Add(start + 1 + (int)value, 1);
            return;
        }

        if (feature.Deviation > 0)
        {
            Add(start + 1, Math.Clamp((value - feature.Mean) / feature.Deviation, -DeviationsMax, DeviationsMax));
        }

        if (feature.Knots is not [_, _, ..] knots)
        {
            return;
        }

        // Beyond the outer knots the spline is constant, so an outlier cannot dominate a prediction.
        int found = Array.BinarySearch(knots, (float)value);
        int lower = Math.Clamp(found >= 0 ? found : ~found - 1, 0, knots.Length - 2);
        double share = Math.Clamp((value - knots[lower]) / ((double)knots[lower + 1] - knots[lower]), 0, 1);
        Add(start + 2 + lower, 1 - share);
        Add(start + 3 + lower, share);
    }

    private void Add(int term, double value)
    {
        var scaled = (short)Math.Round(value * One);
        if (scaled != 0 && Omitted?[term] != true)
        {
            _terms.Add(term);
            _values.Add(scaled);
        }
    }
}
