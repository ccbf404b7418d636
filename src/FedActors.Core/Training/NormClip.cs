using System.Numerics.Tensors;

namespace FedActors.Core.Training;

/// <summary>
/// Scales an update so that its Euclidean norm is at most the clip bound: update / max(1, norm / bound), with the factor
/// rounded down.
/// </summary>
/// <remarks>B. McMahan et al., "Learning differentially private recurrent language models", ICLR 2018, FlatClip.</remarks>
internal static class NormClip
{
    // Three times the unit roundoff of float32 (2^-24).
    private const double RoundingRoom = 3 * 5.9604644775390625e-8;

    /// <returns>Whether the update was within the bound before clipping.</returns>
    public static bool Clip(Span<float> update, double bound)
    {
        double norm = Math.Sqrt(Reductions.NormSquared(update));
        bool isWithin = norm <= bound;
        if (!isWithin)
        {
            // Use slightly less than bound / norm, so that rounding never leaves the norm above the bound.
            TensorPrimitives.Multiply(update, (float)(bound / norm * (1 - RoundingRoom)), update);
        }

        return isWithin;
    }
}
