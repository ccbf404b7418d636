using System.Numerics.Tensors;
using System.Runtime.Intrinsics;

namespace FedActors.Core.Aggregation;

/// <summary>Turns the exact sum of a round into the next model: read the ring, take the strategy's step, stretch by stretch.</summary>
internal static class RoundClose
{
    private const int Stretch = 4096, Lanes = 8;

    /// <summary>Writes the next model, and what travels with it.</summary>
    /// <param name="strategy">FedAvg, FedSGD or another.</param>
    /// <param name="sum">The ring sum of the accepted updates, with at least one in it or with noise.</param>
    /// <param name="current">What the round started from: the model, float32[d], and what the strategy shares beside it.</param>
    /// <param name="next">
    /// As long, receives what the next round starts from. May be <paramref name="current"/> itself, so that a round needs no memory beyond model and sum.
    /// </param>
    /// <param name="denominator">What the sum is divided by whoever is in it, for private averaging; null for what the strategy says.</param>
    /// <param name="round">What the step may depend on beside; null where it does not matter.</param>
    /// <param name="own">The server's own vectors, float32[d] each, changed in place; empty where the strategy has none.</param>
    /// <param name="isOfModels">
    /// Whether the sum is one of models and not of what has changed: the step then leads from the current model towards them, by their weight over
    /// the denominator.
    /// </param>
    /// <param name="shape">Says which tensors are buffers; null if none is.</param>
    /// <returns>Euclidean norm of next minus current model, summed in index order: the same bits at any thread count.</returns>
    public static double Run(
        Strategy strategy, IClosedSum sum, ReadOnlySpan<float> current, Span<float> next, double? denominator = null, ServerRound? round = null, Span<float> own = default,
        bool isOfModels = false, ModelShape? shape = null)
    {
        Invariant.Require(sum.Count > 0 || denominator is not null);
        if (current.Length != sum.Dimension || next.Length != sum.Dimension)
        {
            throw new ArgumentException($"The sum has {sum.Dimension} elements; current has {current.Length}, next {next.Length}.");
        }

        double divisor = denominator ?? strategy.DivisorOf(sum.TotalWeight);
        int length = SharedLayout.ModelLength(sum.Dimension, strategy), vectors = 1 + strategy.SharedVectors.Count;
        Span<double> numbers = new double[strategy.SharedNumbers.Count];
        sum.MeanInto(numbers, vectors * length, divisor);
        double normSquared = 0, toMean = divisor / (denominator ?? sum.TotalWeight);
        for (int vector = 0; vector < vectors; vector++)
        {
            var whole = new ServerSlice
            {
                Vector = vector,
                Current = current.Slice(vector * length, length),
                Aggregate = default,
                Next = next.Slice(vector * length, length),
                Numbers = numbers,
                Round = round ?? ServerRound.Plain,
                Own = own,
            };
            normSquared += Step(strategy, sum, whole, divisor, isOfModels ? sum.TotalWeight / divisor : 0, vector == 0 ? shape : null, toMean);
        }

        TensorPrimitives.ConvertTruncating<double, float>(numbers, next[(vectors * length)..]);
        return Math.Sqrt(normSquared);
    }

    /// <summary>Takes the strategy's step on one vector, stretch by stretch; returns the square of how far the model moved, 0 for another vector.</summary>
    [SkipLocalsInit]
    private static double Step(
        Strategy strategy, IClosedSum sum, in ServerSlice whole, double divisor, double modelShare, ModelShape? shape, double toMean)
    {
        double normSquared = 0;
        Span<double> aggregate = stackalloc double[Stretch];
        Span<float> before = stackalloc float[Stretch];
        for (int offset = 0; offset < whole.Next.Length; offset += Stretch)
        {
            int length = Math.Min(Stretch, whole.Next.Length - offset);
            whole.Current.Slice(offset, length).CopyTo(before);
            sum.MeanInto(aggregate[..length], (whole.Vector * whole.Next.Length) + offset, divisor);
            if (modelShare != 0)
            {
                // What is left of weighted models is the way from the current one to them.
                Widened.AddScaled(before[..length], -modelShare, aggregate[..length]);
            }

            strategy.Step(new ServerSlice
            {
                Vector = whole.Vector,
                Current = before[..length],
                Aggregate = aggregate[..length],
                Next = whole.Next.Slice(offset, length),
                Numbers = whole.Numbers,
                Round = whole.Round,
                Own = whole.Own,
                Place = (offset, whole.Next.Length),
            });
            if (shape is { Buffers.Count: > 0 })
            {
                BufferStep.Apply(shape, offset, before[..length], aggregate[..length], toMean, whole.Next.Slice(offset, length));
            }

            normSquared += whole.Vector == 0 ? ChangeSquared(before[..length], whole.Next.Slice(offset, length)) : 0;
        }

        return normSquared;
    }

    /// <summary>Eight running totals, added up in a fixed order: the same bits on every machine, and as fast as memory gives the values.</summary>
    internal static double ChangeSquared(ReadOnlySpan<float> before, ReadOnlySpan<float> after)
    {
        Vector512<double> totals = Vector512<double>.Zero;
        int i = 0;
        for (; i <= before.Length - Lanes; i += Lanes)
        {
            Vector512<double> change = Widen(after[i..]) - Widen(before[i..]);
            totals += change * change;
        }

        double total = 0;
        for (int lane = 0; lane < Lanes; lane++)
        {
            total += totals[lane];
        }

        for (; i < before.Length; i++)
        {
            double change = (double)after[i] - before[i];
            total += change * change;
        }

        return total;
    }

    private static Vector512<double> Widen(ReadOnlySpan<float> values)
    {
        (Vector256<double> low, Vector256<double> high) = Vector256.Widen(Vector256.Create(values[..Lanes]));
        return Vector512.Create(low, high);
    }
}

/// <summary>The step that most strategies share, in float64 and rounded once.</summary>
internal static class ServerStep
{
    private const int Stretch = 1024;

    /// <summary>next = float32(current + rate * aggregate), element by element; the product is rounded before the sum, on every machine.</summary>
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

/// <summary>The exact weighted sum of a round's updates, read out when the round closes.</summary>
internal interface IClosedSum
{
    int Dimension { get; }

    int Count { get; }

    long TotalWeight { get; }

    /// <summary>Writes a stretch of the sum over a divisor.</summary>
    /// <param name="destination">float64: element i receives sum[offset + i] / divisor.</param>
    void MeanInto(Span<double> destination, int offset, double divisor);

    /// <summary>SHA-256 of its content: what a checker recomputes.</summary>
    Sha256Digest Digest();
}
