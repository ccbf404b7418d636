using System.Numerics.Tensors;

namespace FedActors.Core.Strategies;

/// <summary>Computes the next model from a round's exact sum by applying the strategy's server step, chunk by chunk.</summary>
internal static class RoundClose
{
    private const int Stretch = 4096;

    /// <summary>Writes the next model, followed by the strategy's shared vectors and scalars.</summary>
    /// <param name="strategy">The strategy whose server step is applied.</param>
    /// <param name="sum">
    /// The exact integer sum of the accepted updates. It must contain at least one update or privacy noise.
    /// </param>
    /// <param name="current">The round's starting vector: the model, float32[d], followed by the strategy's shared data.</param>
    /// <param name="next">
    /// Receives the next round's starting vector. It may be <paramref name="current"/> itself, so that a round needs no memory
    /// beyond the model and the sum.
    /// </param>
    /// <param name="denominator">
    /// A fixed divisor for the sum, as differentially private averaging requires; null lets the strategy choose.
    /// </param>
    /// <param name="round">The round information that is passed to the server step; null for the defaults.</param>
    /// <param name="own">
    /// The strategy's server-only vectors, float32[d] each, which are updated in place; empty if it has none.
    /// </param>
    /// <param name="isOfModels">
    /// Whether the sum contains whole models instead of differences. If so, the step moves the current model towards the mean
    /// of those models, by a fraction equal to their total weight divided by the denominator.
    /// </param>
    /// <param name="shape">
    /// The tensor layout, which identifies the buffers (non-trainable tensors); null if there are no buffers.
    /// </param>
    /// <returns>
    /// The Euclidean norm of the change to the model. Its terms are summed in index order, so the result does not depend on the
    /// thread count.
    /// </returns>
    public static double Run(
        Strategy strategy, IClosedSum sum, ReadOnlySpan<float> current, Span<float> next, double? denominator = null, ServerRound? round = null, Span<float> own = default,
        bool isOfModels = false, ModelShape? shape = null)
    {
        Invariant.Require(sum.Count > 0 || denominator is not null);
        if (current.Length != sum.Dimension || next.Length != sum.Dimension)
        {
            throw new ArgumentException($"The sum has {sum.Dimension} elements, but the current model has {current.Length} and "
                + $"the next model has {next.Length}.");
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

    /// <summary>
    /// Applies the strategy's step to one vector, chunk by chunk. Returns the squared norm of the model's change, or 0 for
    /// other vectors.
    /// </summary>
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
                // Subtract the weighted current model to convert the weighted sum of models into a difference.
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
