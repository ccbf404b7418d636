using System.Runtime.Intrinsics;

namespace FedActors.Learning.Kernels;

/// <summary>
/// One row of a register tile: a few adjacent vectors that the micro-kernel keeps in registers. All implementations use one
/// fused multiply-add per term, so results do not depend on the vector width.
/// </summary>
internal unsafe interface ITileRow<TSelf>
    where TSelf : unmanaged, ITileRow<TSelf>
{
    /// <summary>The number of float32 elements in the tile row; a multiple of <see cref="PanelLayout.Lane"/>.</summary>
    static abstract int Width { get; }

    static abstract TSelf Load(float* source);

    static abstract void Store(TSelf row, float* destination);

    static abstract TSelf Scale(TSelf row, float factor);

    /// <summary>Returns sum + factor * row, rounded once per element.</summary>
    static abstract TSelf MultiplyAdd(float factor, TSelf row, TSelf sum);
}

/// <summary>
/// A tile row of exactly 16 elements (one lane). It also supports element-wise products and adding the row's upper half to its
/// lower half.
/// </summary>
internal interface ILane<TSelf> : ITileRow<TSelf>
    where TSelf : unmanaged, ILane<TSelf>
{
    /// <summary>Returns sum + x * y for each element, rounded once.</summary>
    static abstract TSelf MultiplyAdd(TSelf x, TSelf y, TSelf sum);

    /// <summary>Adds the upper eight elements to the lower eight, for <see cref="LaneSum"/>.</summary>
    static abstract Vector256<float> Fold(TSelf row);
}

/// <summary>Four 128-bit vectors: 16 columns of a tile on any machine, emulated if there is no SIMD.</summary>
internal unsafe readonly struct Row128x4(Vector128<float> a, Vector128<float> b, Vector128<float> c, Vector128<float> d) : ILane<Row128x4>
{
    private readonly Vector128<float> _a = a, _b = b, _c = c, _d = d;

    public static int Width => 16;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row128x4 Load(float* source) =>
        new(Vector128.Load(source), Vector128.Load(source + 4), Vector128.Load(source + 8), Vector128.Load(source + 12));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Store(Row128x4 row, float* destination)
    {
        row._a.Store(destination);
        row._b.Store(destination + 4);
        row._c.Store(destination + 8);
        row._d.Store(destination + 12);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row128x4 Scale(Row128x4 row, float factor) =>
        new(row._a * factor, row._b * factor, row._c * factor, row._d * factor);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row128x4 MultiplyAdd(float factor, Row128x4 row, Row128x4 sum)
    {
        Vector128<float> factors = Vector128.Create(factor);
        return new(
            Vector128.FusedMultiplyAdd(factors, row._a, sum._a),
            Vector128.FusedMultiplyAdd(factors, row._b, sum._b),
            Vector128.FusedMultiplyAdd(factors, row._c, sum._c),
            Vector128.FusedMultiplyAdd(factors, row._d, sum._d));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row128x4 MultiplyAdd(Row128x4 x, Row128x4 y, Row128x4 sum) =>
        new(
            Vector128.FusedMultiplyAdd(x._a, y._a, sum._a),
            Vector128.FusedMultiplyAdd(x._b, y._b, sum._b),
            Vector128.FusedMultiplyAdd(x._c, y._c, sum._c),
            Vector128.FusedMultiplyAdd(x._d, y._d, sum._d));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<float> Fold(Row128x4 row) => Vector256.Create(row._a + row._c, row._b + row._d);
}

/// <summary>Two 256-bit vectors: 16 columns of a tile on machines with AVX2.</summary>
internal unsafe readonly struct Row256x2(Vector256<float> a, Vector256<float> b) : ILane<Row256x2>
{
    private readonly Vector256<float> _a = a, _b = b;

    public static int Width => 16;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row256x2 Load(float* source) =>
        new(Vector256.Load(source), Vector256.Load(source + 8));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Store(Row256x2 row, float* destination)
    {
        row._a.Store(destination);
        row._b.Store(destination + 8);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row256x2 Scale(Row256x2 row, float factor) =>
        new(row._a * factor, row._b * factor);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row256x2 MultiplyAdd(float factor, Row256x2 row, Row256x2 sum)
    {
        Vector256<float> factors = Vector256.Create(factor);
        return new(
            Vector256.FusedMultiplyAdd(factors, row._a, sum._a),
            Vector256.FusedMultiplyAdd(factors, row._b, sum._b));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row256x2 MultiplyAdd(Row256x2 x, Row256x2 y, Row256x2 sum) =>
        new(
            Vector256.FusedMultiplyAdd(x._a, y._a, sum._a),
            Vector256.FusedMultiplyAdd(x._b, y._b, sum._b));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<float> Fold(Row256x2 row) => row._a + row._b;
}
