using System.Numerics;
using System.Numerics.Tensors;

namespace FedActors.Analyses.Primitive;

/// <summary>One person's part of an answer, as a sparse or a dense vector. This class enforces the sensitivity.</summary>
internal sealed class PersonContribution(int length)
{
    private readonly double[] _values = new double[length];
    private readonly bool[] _isUsed = new bool[length];
    private readonly int[] _used = new int[length];
    private readonly int[] _pairs = new int[length / 2];
    private int _count, _pairCount;
    private double _first, _second;
    private bool _isDense;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(int position, double value)
    {
        _values[position] += value;
        if (!_isUsed[position])
        {
            _isUsed[position] = true;
            _used[_count++] = position;
        }
    }

    /// <summary>Adds a multiple of some values, from a position onwards.</summary>
    public void AddScaled(int position, ReadOnlySpan<double> values, double factor)
    {
        _isDense = true;
        Span<double> own = _values.AsSpan(position, values.Length);
        TensorPrimitives.MultiplyAdd(values, factor, own, own);
    }

    /// <summary>
    /// Adds the same two values at the positions 2i and 2i + 1, for each i = pair + offset. If the pairs ascend and the person
    /// adds nothing else, the values are clipped and rounded only once.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void AddToPairs(ReadOnlySpan<int> pairs, int offset, double first, double second)
    {
        Expand();
        (int[] held, int last, int count) = (_pairs, -1, 0);
        foreach (int each in pairs)
        {
            // A query chooses the pairs, so they may repeat or lie outside the vector.
            int pair = each + offset;
            if (pair > last && pair < held.Length)
            {
                held[count++] = last = pair;
            }
            else
            {
                AddToPair(pair, first, second);
            }
        }

        (_pairCount, _first, _second) = (count, first, second);
    }

    /// <summary>
    /// Clips the vector to the norm, adds it to the total and clears it. A vector that is not finite adds nothing.
    /// </summary>
    /// <param name="steps">The integer that the norm maps to. Rounding is towards zero, so it never lengthens the vector.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public void MoveTo(long[] total, double norm, double steps)
    {
        if (_isDense)
        {
            MoveAllTo(total, norm, steps);
            return;
        }

        if (_count > 0)
        {
            Expand();
        }

        double squares = _pairCount == 0 ? 0 : _pairCount * ((_first * _first) + (_second * _second));
        foreach (int position in _used.AsSpan(0, _count))
        {
            squares += _values[position] * _values[position];
        }

        (bool isFinite, double scale) = (double.IsFinite(squares), steps / Math.Max(norm, Math.Sqrt(squares)));
        foreach (int position in _used.AsSpan(0, _count))
        {
            total[position] += isFinite ? double.ConvertToIntegerNative<long>(_values[position] * scale) : 0;
            (_values[position], _isUsed[position]) = (0, false);
        }

        long first = double.ConvertToIntegerNative<long>(_first * scale);
        long second = double.ConvertToIntegerNative<long>(_second * scale);
        foreach (int pair in _pairs.AsSpan(0, isFinite ? _pairCount : 0))
        {
            total[2 * pair] += first;
            total[(2 * pair) + 1] += second;
        }

        (_count, _pairCount) = (0, 0);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void MoveAllTo(long[] total, double norm, double steps)
    {
        Expand();
        double squares = TensorPrimitives.SumOfSquares<double>(_values), scale = steps / Math.Max(norm, Math.Sqrt(squares));
        if (double.IsFinite(squares))
        {
            Span<Vector<double>> values = MemoryMarshal.Cast<double, Vector<double>>(_values.AsSpan());
            Span<Vector<long>> totals = MemoryMarshal.Cast<long, Vector<long>>(total.AsSpan())[..values.Length];
            for (int at = 0; at < values.Length; at++)
            {
                totals[at] += Vector.ConvertToInt64Native(values[at] * scale);
            }

            for (int at = values.Length * Vector<double>.Count; at < _values.Length; at++)
            {
                total[at] += double.ConvertToIntegerNative<long>(_values[at] * scale);
            }
        }

        Array.Clear(_values);
        Array.Clear(_isUsed);
        (_count, _isDense) = (0, false);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Expand()
    {
        while (_pairCount > 0)
        {
            AddToPair(_pairs[--_pairCount], _first, _second);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddToPair(int pair, double first, double second)
    {
        Add(2 * pair, first);
        Add((2 * pair) + 1, second);
    }
}
