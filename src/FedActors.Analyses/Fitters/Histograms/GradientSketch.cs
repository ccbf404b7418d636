using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.Fitters.Histograms;

/// <summary>
/// Reduces the gradients of many classes to three random projections, which choose the splits that the classes share. Their gain
/// estimates the sum of the classes' gains, as in SketchBoost (Iosipoi and Vakhrushev, 2022). Each iteration draws new signs.
/// </summary>
internal static class GradientSketch
{
    public const int Projections = 3;

    /// <summary>Returns the number of gradients from which a row's histograms are built.</summary>
    public static int CountGradients(TreeProblem problem) => problem.Options.SharesSplits ? Projections : problem.Outputs;

    /// <param name="classes">The words of <see cref="Gradients.Compute"/>.</param>
    /// <param name="projections">Receives words of the same form, which all have the same Hessian.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void Project(ulong seed, int iteration, ulong[][] classes, ulong[][] projections)
    {
        ulong salt = ContentHash.Mix(ContentHash.Mix(seed + 6) + (ulong)iteration);
        (int[] first, int[] second, int[] third) =
            (DrawSigns(salt, classes.Length), DrawSigns(salt + 1, classes.Length), DrawSigns(salt + 2, classes.Length));
        for (int row = 0; row < projections[0].Length; row++)
        {
            long a = 0, b = 0, c = 0, hessian = 0;
            for (int output = 0; output < classes.Length; output++)
            {
                long pair = (long)classes[output][row], gradient = (int)pair;
                (a, b, c) = (a + (first[output] * gradient), b + (second[output] * gradient), c + (third[output] * gradient));
                hessian += pair >> 32;
            }

            projections[0][row] = Join(a, hessian);
            projections[1][row] = Join(b, hessian);
            projections[2][row] = Join(c, hessian);
        }
    }

    /// <summary>A row's gradients add up to 0, so half of the classes get each sign.</summary>
    private static int[] DrawSigns(ulong salt, int classes)
    {
        var signs = new int[classes];
        ulong start = ContentHash.Mix(salt);
        IEnumerable<int> shuffled = Enumerable.Range(0, classes).OrderBy(output => ContentHash.Mix(start + (ulong)output));
        foreach ((int rank, int output) in shuffled.Index())
        {
            signs[output] = 1 - (2 * (rank % 2));
        }

        return signs;
    }

    /// <summary>The gradients' magnitudes add up to at most twice their bound, and the Hessians to four times theirs.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ulong Join(long gradient, long hessian)
    {
        const long GradientMax = 1 << BoostSetup.GradientBits, HessianMax = 1 << BoostSetup.HessianBits;
        return (uint)Math.Clamp(gradient / 2, -GradientMax, GradientMax) | ((ulong)Math.Clamp(hessian / 4, 1, HessianMax) << 32);
    }
}
