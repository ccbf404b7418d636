using System.Numerics.Tensors;

namespace FedActors.Core.Strategies;

/// <summary>Turns the exact sum of a round into the next model: read the ring, take the strategy's step, stretch by stretch.</summary>
internal static class RoundClose
{
    private const int Stretch = 4096;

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

            normSquared += whole.Vector == 0 ? Reductions.ChangeSquared(before[..length], whole.Next.Slice(offset, length)) : 0;
        }

        return normSquared;
    }
}
