using FedActors.Analyses.Features;

namespace FedActors.Analyses.Fitters.Additive;

/// <summary>
/// The terms of a linear model for some rows. Values are integers, so that sums over rows are exact in any order. A feature's
/// up to three terms take six bytes, and are expanded for one row at a time.
/// </summary>
internal sealed class SparseRows
{
    /// <summary>The integer that stands for 1.</summary>
    public const int One = 1 << 12;

    /// <summary>The bound on a standardised number.</summary>
    public const double DeviationsMax = 5;

    // A text's values have a norm of 1, and would otherwise need a far weaker penalty than the other terms.
    private const double WordScale = 3;

    private const int BlockCells = 1 << 15;

    // The features in the order of their terms.
    private readonly (int Start, bool HasSpline)[] _features;
    private readonly Cell[][] _blocks;
    private readonly int _blockRows;
    private readonly Word[][]? _words;

    public SparseRows(AdditiveBasis basis, PlannedRows rows)
        : this(basis, rows, offset: 0, rows.Count)
    {
    }

    /// <summary>Takes some consecutive rows, and numbers them from 0.</summary>
    /// <param name="moves">For a fit, each feature's result of <see cref="ScarceSlots.ChooseMove"/>.</param>
    public SparseRows(AdditiveBasis basis, PlannedRows rows, int offset, int length, int[][]? moves = null)
    {
        IReadOnlyList<PlannedFeature> features = basis.Plan.Features;
        int[] order = [.. Enumerable.Range(0, features.Count).OrderBy(feature => basis.Starts[feature])];
        (Width, _blockRows) = (basis.Width, Math.Max(1, BlockCells / Math.Max(1, order.Length)));
        _features = Array.ConvertAll(order, at => (basis.Starts[at], features[at] is { Levels: 0, Knots: [_, _, ..] }));
        _blocks = new Cell[(length + _blockRows - 1) / _blockRows][];
        var buffer = new double[Math.Min(_blockRows, length)];
        for (int block = 0; block < _blocks.Length; block++)
        {
            int first = block * _blockRows, count = Math.Min(_blockRows, length - first);
            _blocks[block] = new Cell[count * order.Length];
            for (int at = 0; at < order.Length; at++)
            {
                Span<double> values = buffer.AsSpan(0, count);
                rows.Features[order[at]].CopyTo(offset + first, values);
                ScarceSlots.Move(features[order[at]], moves?.ElementAtOrDefault(order[at]) ?? [], values);
                Encode(features[order[at]], values, _blocks[block].AsSpan(at), order.Length);
            }
        }

        _words = basis.WordStarts is [] ? null : [.. Enumerable.Range(offset, length).Select(row => ListWords(basis, rows, row))];
    }

    public int Width { get; }

    /// <summary>For each term, whether it is left out; null to keep all.</summary>
    public bool[]? Omitted { get; set; }

    /// <summary>Returns a buffer that can hold any of the rows.</summary>
    public TermRow CreateRow() => new(
        1 + _features.Sum(feature => feature.HasSpline ? 3 : 1) + (_words?.Max(words => (int?)words.Length) ?? 0));

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void Read(int row, TermRow into)
    {
        (int block, int place) = Math.DivRem(row, _blockRows);
        ReadOnlySpan<Cell> cells = _blocks[block].AsSpan(place * _features.Length, _features.Length);
        (int[] terms, float[] values, int count) = (into.Terms, into.Values, 1);
        (terms[0], values[0]) = (0, One);
        for (int at = 0; at < cells.Length; at++)
        {
            (Cell cell, (int start, bool hasSpline)) = (cells[at], _features[at]);
            values[count] = cell.Value;
            if (!hasSpline)
            {
                terms[count++] = start + cell.Slot;
                continue;
            }

            int present = cell.Slot > 0 ? 1 : 0, lower = start + 2 + cell.Slot - present;
            (terms[count], terms[count + 1], terms[count + 2]) = (start + present, lower, lower + 1);
            (values[count + 1], values[count + 2]) = ((present * One) - cell.Share, cell.Share);
            count += 3;
        }

        foreach (Word word in _words?[row] ?? [])
        {
            (terms[count], values[count]) = (word.Term, word.Value);
            count++;
        }

        for (int at = 0; Omitted is { } omitted && at < count; at++)
        {
            values[at] = omitted[terms[at]] ? 0 : values[at];
        }

        into.Count = count;
    }

    private static Word[] ListWords(AdditiveBasis basis, PlannedRows rows, int row) =>
    [
        .. from text in basis.Plan.Words.Zip(basis.WordStarts, (words, start) => (Words: words, Start: start))
           from word in text.Words.Weigh(rows.Texts[text.Words.Column][row])
           select new Word(text.Start + word.Index, Scale(WordScale * word.Value)),
    ];

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Encode(PlannedFeature feature, ReadOnlySpan<double> values, Span<Cell> cells, int stride)
    {
        for (int row = 0; row < values.Length; row++)
        {
            cells[row * stride] = Encode(feature, values[row]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Cell Encode(PlannedFeature feature, double value)
    {
        if (!double.IsFinite(value) || (feature.Levels > 0 && (value < 0 || value >= feature.Levels)))
        {
            return new(Slot: 0, One, Share: 0);
        }

        if (feature.Levels > 0)
        {
            return new((ushort)(1 + (int)value), One, Share: 0);
        }

        double standard = feature.Deviation > 0 ? (value - feature.Mean) / feature.Deviation : 0;
        short scaled = Scale(Math.Clamp(standard, -DeviationsMax, DeviationsMax));
        if (feature.Knots is not [_, _, ..] knots)
        {
            return new(Slot: 1, scaled, Share: 0);
        }

        int lower = 0;
        for (int knot = 1; knot < knots.Length - 1; knot++)
        {
            lower += knots[knot] <= (float)value ? 1 : 0;
        }

        // Beyond the outer knots the spline is constant, so an outlier cannot dominate a prediction.
        double share = Math.Clamp((value - knots[lower]) / ((double)knots[lower + 1] - knots[lower]), 0, 1);
        return new((ushort)(1 + lower), scaled, Scale(share));
    }

    private static short Scale(double value) => (short)Math.Round(value * One);

    /// <param name="Slot">0 for a missing value; otherwise 1 plus the index of the level, or of the lower knot.</param>
    /// <param name="Value">That of the flag, or the standardised number.</param>
    /// <param name="Share">That of the upper knot.</param>
    private readonly record struct Cell(ushort Slot, short Value, short Share);

    private readonly record struct Word(int Term, short Value);
}

/// <summary>One row of <see cref="SparseRows"/>. Its terms ascend, and some of its values can be 0.</summary>
internal sealed class TermRow(int capacity)
{
    public int[] Terms { get; } = new int[capacity];

    /// <summary>Whole numbers, in units of <see cref="SparseRows.One"/>.</summary>
    public float[] Values { get; } = new float[capacity];

    public int Count { get; set; }
}
