using System.Numerics.Tensors;

namespace FedActors.Core.Aggregation;

/// <summary>
/// The limit on an update's values, for code that chooses its own scale. It follows the median site, so sound values of any size
/// count, and a minority with far larger ones is still refused.
/// </summary>
/// <param name="Usual">The size that most sites stay within.</param>
/// <param name="Max">The largest value that an update may have.</param>
internal sealed record ValueLimit(double Usual, double Max)
{
    /// <summary>An excess is counted in powers of this, so that it says little about a masked update.</summary>
    public const int Factor = 16;

    public const double Ceiling = 1e12;

    /// <summary>Returns how often a limit must grow by <see cref="Factor"/> to hold a value; 0 if that cannot help.</summary>
    public static int CountExcess(double largest, double limit)
    {
        int excess = 0;
        for (; largest > limit && largest <= Ceiling; limit *= Factor)
        {
            excess++;
        }

        return excess;
    }

    public static float FindLargest(ReadOnlySpan<float> values) =>
        values.IsEmpty ? 0 : Math.Abs(TensorPrimitives.MaxMagnitude(values));

    public static float FindLargest(IUpdateSource update)
    {
        var piece = new float[Math.Min(update.Length, 1 << 16)];
        float largest = 0;
        for (long at = 0; at < update.Length; at += piece.Length)
        {
            Span<float> values = piece.AsSpan(0, (int)Math.Min(piece.Length, update.Length - at));
            update.Read((int)at, values);
            largest = Math.Max(largest, FindLargest(values));
        }

        return largest;
    }

    /// <summary>Returns the limit with which to repeat an attempt, or null if it would admit no further update.</summary>
    /// <param name="counted">The number of updates within the limit.</param>
    /// <param name="excesses">The <see cref="CountExcess"/> of each other update.</param>
    public ValueLimit? Raise(int counted, IReadOnlyList<int> excesses)
    {
        double[] needs = [.. excesses.Select(excess => Max * Math.Pow(Factor, excess)).Order()];
        if (needs is [])
        {
            return null;
        }

        int median = (counted + needs.Length - 1) / 2;
        double usual = median < counted ? Usual : needs[median - counted];
        double raised = Math.Min(Ceiling, Factor * usual);
        return raised > Max && needs[0] <= Factor * usual ? new ValueLimit(usual, raised) : null;
    }
}
