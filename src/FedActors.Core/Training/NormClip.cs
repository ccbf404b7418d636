using System.Numerics.Tensors;

namespace FedActors.Core.Training;

/// <summary>
/// Scales an update down to at most the clip bound in Euclidean norm: update / max(1, norm / bound), rounded down.
/// </summary>
/// <remarks>B. McMahan et al., "Learning differentially private recurrent language models", ICLR 2018, FlatClip.</remarks>
internal static class NormClip
{
    // Three half units in the last place of a float32.
    private const double RoundingRoom = 3 * 5.9604644775390625e-8;

    /// <returns>Whether the update was within the bound as it came.</returns>
    public static bool Clip(Span<float> update, double bound)
    {
        double norm = Math.Sqrt(Reductions.NormSquared(update));
        bool isWithin = norm <= bound;
        if (!isWithin)
        {
            // A little less than bound / norm, so that the rounding of the factor and of each product never leaves the norm above
            // the bound.
            TensorPrimitives.Multiply(update, (float)(bound / norm * (1 - RoundingRoom)), update);
        }

        return isWithin;
    }
}
