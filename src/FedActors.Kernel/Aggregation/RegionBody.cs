using System.Numerics.Tensors;

namespace FedActors.Core.Aggregation;

/// <summary>
/// A region's sum as it travels: count, total weight and ring, each int64 in the place of two float32, as hidden bodies travel too. What it means as floats
/// is of no interest.
/// </summary>
internal static class RegionBody
{
    /// <summary>Float32 places before the ring.</summary>
    public const int HeadLength = 2 * PerElement;

    /// <summary>Float32 places of an element of the ring.</summary>
    public const int PerElement = sizeof(long) / sizeof(float);

    /// <summary>How many float32 places the sum of so many elements takes.</summary>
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

    /// <summary>The elements of a written sum.</summary>
    public static ReadOnlySpan<long> RingOf(ReadOnlySpan<float> body) => Elements(body[HeadLength..]);

    /// <summary>What the body itself says that it consists of.</summary>
    public static RegionShare ShareOf(IUpdateSource body)
    {
        Span<long> head = stackalloc long[2];
        body.Read(0, MemoryMarshal.Cast<long, float>(head));
        return new RegionShare((int)Math.Clamp(head[0], 0, int.MaxValue), head[1]);
    }

    /// <summary>The last elements of the ring.</summary>
    public static long[] Last(IUpdateSource body, int count)
    {
        var last = new long[count];
        body.Read(body.Length - (PerElement * count), MemoryMarshal.Cast<long, float>(last.AsSpan()));
        return last;
    }

    public static ReadOnlySpan<long> Elements(ReadOnlySpan<float> places) => MemoryMarshal.Cast<float, long>(places);

    /// <summary>Adds terms to a ring or takes them out, and says whether all are within the bound.</summary>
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
