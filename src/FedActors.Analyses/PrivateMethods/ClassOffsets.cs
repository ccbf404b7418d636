using System.Numerics.Tensors;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>
/// What some of the sites add to a model's margins while they train it, so that it keeps the class shares of all sites. Unlike
/// class weights, offsets need no more noise, and keep a class of which no row is left. They are never exported.
/// </summary>
/// <remarks>A. Menon et al., "Long-tail learning via logit adjustment", ICLR 2021.</remarks>
internal static class ClassOffsets
{
    /// <summary>Gives a class no probability, and so no gradient.</summary>
    public const double Absent = -30;

    /// <summary>Returns false for a stray row of an absent class, whose error no training could remove.</summary>
    public static bool TryApply(double[]? offsets, double[] margins, double label)
    {
        if (offsets is null)
        {
            return true;
        }

        TensorPrimitives.Add(margins, offsets, margins);
        return offsets.Length == 1 || offsets[(int)label] != Absent;
    }
}
