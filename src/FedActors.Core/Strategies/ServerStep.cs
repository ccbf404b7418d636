using System.Numerics.Tensors;

namespace FedActors.Core.Strategies;

/// <summary>The server step that most strategies share. It is computed in float64 and rounded once.</summary>
internal static class ServerStep
{
    private const int Stretch = 1024;

    /// <summary>
    /// Computes next = float32(current + rate * aggregate) element by element. The product is rounded before the addition, so
    /// the result is the same on every machine.
    /// </summary>
    [SkipLocalsInit]
    public static void Apply(in ServerSlice slice, double rate)
    {
        double factor = rate * slice.Round.RateFactor;
        Span<double> buffer = stackalloc double[Stretch];
        for (int offset = 0; offset < slice.Aggregate.Length; offset += Stretch)
        {
            int length = Math.Min(Stretch, slice.Aggregate.Length - offset);
            Span<double> model = buffer[..length];
            TensorPrimitives.ConvertTruncating(slice.Current.Slice(offset, length), model);
            TensorPrimitives.MultiplyAdd(slice.Aggregate.Slice(offset, length), factor, model, model);
            TensorPrimitives.ConvertTruncating<double, float>(model, slice.Next.Slice(offset, length));
        }
    }
}
