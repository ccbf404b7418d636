using System.Runtime.CompilerServices;

namespace FedActors.Analyses.Primitive;

/// <summary>Divides a straggler's rows into as many samples as its stride.</summary>
internal static class StrideSample
{
    // Multiples of the golden ratio spread evenly, and follow no period of the table.
    private const uint Golden = 0x9E3779B9;

    /// <param name="turn">The number of the sample, below the stride.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool Contains(int row, int stride, int turn) => ((long)unchecked((uint)row * Golden) * stride) >> 32 == turn;
}
