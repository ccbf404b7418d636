using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace FedActors.Learning.Kernels;

/// <summary>
/// Computes horizontal sums of vectors that were already reduced to eight elements, always in the order ((0 + 1) + (2 + 3)) +
/// ((4 + 5) + (6 + 7)). Eight sums are computed at once so that they share shuffle instructions, which would otherwise cost as
/// much as the multiplications in a layer with 100 outputs.
/// </summary>
internal static unsafe class LaneSum
{
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static float Of(Vector256<float> v) => ((v[0] + v[1]) + (v[2] + v[3])) + ((v[4] + v[5]) + (v[6] + v[7]));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Store(
        Vector256<float> a, Vector256<float> b, Vector256<float> c, Vector256<float> d,
        Vector256<float> e, Vector256<float> f, Vector256<float> g, Vector256<float> h, float* destination)
    {
        if (Avx.IsSupported)
        {
            Vector256<float> first = Avx.HorizontalAdd(Avx.HorizontalAdd(a, b), Avx.HorizontalAdd(c, d));
            Vector256<float> second = Avx.HorizontalAdd(Avx.HorizontalAdd(e, f), Avx.HorizontalAdd(g, h));
            (Avx.Permute2x128(first, second, 0x20) + Avx.Permute2x128(first, second, 0x31)).Store(destination);
            return;
        }

        (destination[0], destination[1], destination[2], destination[3]) = (Of(a), Of(b), Of(c), Of(d));
        (destination[4], destination[5], destination[6], destination[7]) = (Of(e), Of(f), Of(g), Of(h));
    }
}
