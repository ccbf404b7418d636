using System.Numerics.Tensors;

namespace FedActors.Core.Aggregation;

/// <summary>
/// The wire layout of a region's sum: the site count, the total weight and the int64 sums (the ring). As in a masked update,
/// each int64 is stored in two float32 slots, whose floating-point values are meaningless.
/// </summary>
internal static class RegionBody
{
    /// <summary>The length of the header that precedes the int64 sums, in float32 slots.</summary>
    public const int HeadLength = 2 * PerElement;

    /// <summary>The number of float32 slots that one int64 sum occupies.</summary>
    public const int PerElement = sizeof(long) / sizeof(float);

    /// <summary>Returns the number of float32 slots needed for a sum of the given dimension.</summary>
    public static long LengthFor(int dimension) => HeadLength + ((long)PerElement * dimension);

    public static float[] Write(IClosedSum sum)
    {
        var body = GC.AllocateUninitializedArray<float>(checked((int)LengthFor(sum.Dimension)));
        Span<long> whole = MemoryMarshal.Cast<float, long>(body.AsSpan());
        (whole[0], whole[1]) = (sum.Count, sum.TotalWeight);
        if (sum is IOpenedSum opened)
        {
            opened.Read(0, whole[2..]);
        }
        else
        {
            ((ModelSum)sum).Ring.CopyTo(whole[2..]);
        }

        return body;
    }

    /// <summary>Returns the int64 sums that follow the header of a serialised body.</summary>
    public static ReadOnlySpan<long> RingOf(ReadOnlySpan<float> body) => Elements(body[HeadLength..]);

    /// <summary>Reads the site count and the total weight from the body's header.</summary>
    public static RegionShare ShareOf(IUpdateSource body)
    {
        Span<long> head = stackalloc long[2];
        body.Read(0, MemoryMarshal.Cast<long, float>(head));
        return new RegionShare((int)Math.Clamp(head[0], 0, int.MaxValue), head[1]);
    }

    /// <summary>Reads the last <paramref name="count"/> int64 sums in the body.</summary>
    public static long[] Last(IUpdateSource body, int count)
    {
        var last = new long[count];
        body.Read(body.Length - (PerElement * count), MemoryMarshal.Cast<long, float>(last.AsSpan()));
        return last;
    }

    public static ReadOnlySpan<long> Elements(ReadOnlySpan<float> places) => MemoryMarshal.Cast<float, long>(places);

    /// <summary>
    /// Adds terms to the accumulators or subtracts them. Returns whether all terms are within the magnitude limit.
    /// </summary>
    public static bool Add(ReadOnlySpan<long> terms, Span<long> ring, bool takesOut, long sizeMax)
    {
        if (takesOut)
        {
            TensorPrimitives.Subtract(ring, terms, ring);
        }
        else
        {
            TensorPrimitives.Add(ring, terms, ring);
        }

        return !terms.ContainsAnyExceptInRange(-sizeMax, sizeMax);
    }

    public static int CountOutside(ReadOnlySpan<long> terms, long sizeMax, out int first)
    {
        first = terms.IndexOfAnyExceptInRange(-sizeMax, sizeMax);
        int count = 0;
        for (int i = Math.Max(first, 0); first >= 0 && i < terms.Length; i++)
        {
            count += terms[i] < -sizeMax || terms[i] > sizeMax ? 1 : 0;
        }

        return count;
    }
}
