using System.Runtime.Intrinsics;

namespace FedActors.Learning.Kernels;

/// <summary>One 512-bit vector: 16 columns of a tile.</summary>
internal unsafe readonly struct Row512x1(Vector512<float> a) : ILane<Row512x1>
{
    private readonly Vector512<float> _a = a;

    public static int Width => 16;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row512x1 Load(float* source) =>
        new(Vector512.Load(source));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Store(Row512x1 row, float* destination)
    {
        row._a.Store(destination);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row512x1 Scale(Row512x1 row, float factor) =>
        new(row._a * factor);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row512x1 MultiplyAdd(float factor, Row512x1 row, Row512x1 sum)
    {
        Vector512<float> factors = Vector512.Create(factor);
        return new(
            Vector512.FusedMultiplyAdd(factors, row._a, sum._a));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row512x1 MultiplyAdd(Row512x1 x, Row512x1 y, Row512x1 sum) =>
        new(
            Vector512.FusedMultiplyAdd(x._a, y._a, sum._a));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<float> Fold(Row512x1 row) => row._a.GetLower() + row._a.GetUpper();
}

/// <summary>Two 512-bit vectors: 32 columns of a tile.</summary>
internal unsafe readonly struct Row512x2(Vector512<float> a, Vector512<float> b) : ITileRow<Row512x2>
{
    private readonly Vector512<float> _a = a, _b = b;

    public static int Width => 32;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row512x2 Load(float* source) =>
        new(Vector512.Load(source), Vector512.Load(source + 16));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Store(Row512x2 row, float* destination)
    {
        row._a.Store(destination);
        row._b.Store(destination + 16);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row512x2 Scale(Row512x2 row, float factor) =>
        new(row._a * factor, row._b * factor);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row512x2 MultiplyAdd(float factor, Row512x2 row, Row512x2 sum)
    {
        Vector512<float> factors = Vector512.Create(factor);
        return new(
            Vector512.FusedMultiplyAdd(factors, row._a, sum._a),
            Vector512.FusedMultiplyAdd(factors, row._b, sum._b));
    }
}

/// <summary>Three 512-bit vectors: 48 columns of a tile.</summary>
internal unsafe readonly struct Row512x3(Vector512<float> a, Vector512<float> b, Vector512<float> c) : ITileRow<Row512x3>
{
    private readonly Vector512<float> _a = a, _b = b, _c = c;

    public static int Width => 48;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row512x3 Load(float* source) =>
        new(Vector512.Load(source), Vector512.Load(source + 16), Vector512.Load(source + 32));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Store(Row512x3 row, float* destination)
    {
        row._a.Store(destination);
        row._b.Store(destination + 16);
        row._c.Store(destination + 32);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row512x3 Scale(Row512x3 row, float factor) =>
        new(row._a * factor, row._b * factor, row._c * factor);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row512x3 MultiplyAdd(float factor, Row512x3 row, Row512x3 sum)
    {
        Vector512<float> factors = Vector512.Create(factor);
        return new(
            Vector512.FusedMultiplyAdd(factors, row._a, sum._a),
            Vector512.FusedMultiplyAdd(factors, row._b, sum._b),
            Vector512.FusedMultiplyAdd(factors, row._c, sum._c));
    }
}

/// <summary>Four 512-bit vectors: 64 columns of a tile.</summary>
internal unsafe readonly struct Row512x4(Vector512<float> a, Vector512<float> b, Vector512<float> c, Vector512<float> d) : ITileRow<Row512x4>
{
    private readonly Vector512<float> _a = a, _b = b, _c = c, _d = d;

    public static int Width => 64;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row512x4 Load(float* source) =>
        new(Vector512.Load(source), Vector512.Load(source + 16), Vector512.Load(source + 32), Vector512.Load(source + 48));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Store(Row512x4 row, float* destination)
    {
        row._a.Store(destination);
        row._b.Store(destination + 16);
        row._c.Store(destination + 32);
        row._d.Store(destination + 48);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row512x4 Scale(Row512x4 row, float factor) =>
        new(row._a * factor, row._b * factor, row._c * factor, row._d * factor);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Row512x4 MultiplyAdd(float factor, Row512x4 row, Row512x4 sum)
    {
        Vector512<float> factors = Vector512.Create(factor);
        return new(
            Vector512.FusedMultiplyAdd(factors, row._a, sum._a),
            Vector512.FusedMultiplyAdd(factors, row._b, sum._b),
            Vector512.FusedMultiplyAdd(factors, row._c, sum._c),
            Vector512.FusedMultiplyAdd(factors, row._d, sum._d));
    }
}
