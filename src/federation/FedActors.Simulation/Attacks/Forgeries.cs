using System.Numerics.Tensors;

namespace FedActors.Simulation.Attacks;

/// <summary>
/// Computes malicious updates, with one function per attack. Each function returns a float32 vector of the model's length.
/// </summary>
internal static class Forgeries
{
    /// <summary>
    /// Returns -c x, where x is the real update and c the attack's strength. If c exceeds (1 - a) / a, where a is the fraction
    /// of attackers, the overall mean points in the wrong direction.
    /// </summary>
    public static float[] SignFlip(float[] own, double strength) => Scaled(own, -strength);

    /// <summary>
    /// Returns Gaussian noise with an expected norm of c ||x||, where x is the real update and c the attack's strength.
    /// </summary>
    public static float[] Gaussian(float[] own, double strength, SeededRandom random)
    {
        double deviation = strength * Math.Sqrt(Reductions.NormSquared(own) / own.Length);
        return [.. own.Select(_ => (float)(deviation * random.NextGaussian()))];
    }

    /// <summary>Returns the honest updates' mean minus z standard deviations, per parameter.</summary>
    /// <remarks>G. Baruch, M. Baruch, Y. Goldberg, "A little is enough: circumventing defenses for distributed learning", NeurIPS 2019, Algorithm 3.</remarks>
    public static float[] Alie(IReadOnlyList<float[]> honest, double z)
    {
        var forged = new float[honest[0].Length];
        for (int i = 0; i < forged.Length; i++)
        {
            double sum = 0, squares = 0;
            foreach (float[] update in honest)
            {
                sum += update[i];
                squares += (double)update[i] * update[i];
            }

            double mean = sum / honest.Count;
            forged[i] = (float)(mean - (z * Math.Sqrt(Math.Max(0, (squares / honest.Count) - (mean * mean)))));
        }

        return forged;
    }

    /// <summary>
    /// Returns the largest shift z, in standard deviations, for which the attackers' updates are closer to the mean than s
    /// honest updates are. With n updates and m attackers, s = floor(n / 2 + 1) - m and Phi(z) = (n - m - s) / (n - m), where
    /// Phi is the standard normal distribution function.
    /// </summary>
    public static double AlieDistance(int updates, int attackers)
    {
        int honest = updates - attackers, supporters = (updates / 2) + 1 - attackers;
        double below = (double)(honest - supporters) / honest;
        double low = -10, high = 10;
        while (high - low > 1e-9)
        {
            double middle = (low + high) / 2;
            (low, high) = NormalTail.Below(middle) < below ? (middle, high) : (low, middle);
        }

        return high;
    }

    /// <summary>Returns -epsilon times the mean of the honest updates.</summary>
    /// <remarks>C. Xie, O. Koyejo, I. Gupta, "Fall of empires: breaking Byzantine-tolerant SGD by inner product manipulation", UAI 2019.</remarks>
    public static float[] Ipm(IReadOnlyList<float[]> honest, double epsilon)
    {
        var sum = new float[honest[0].Length];
        foreach (float[] update in honest)
        {
            TensorPrimitives.Add(sum, update, sum);
        }

        return Scaled(sum, -epsilon / honest.Count);
    }

    /// <summary>
    /// Returns the poisoned update multiplied by gamma. With gamma = n / m, m attackers among n sites replace the global model
    /// with the one that they trained.
    /// </summary>
    /// <remarks>E. Bagdasaryan, A. Veit, Y. Hua, D. Estrin, V. Shmatikov, "How to backdoor federated learning", AISTATS 2020, section 3.</remarks>
    public static float[] Replacement(float[] poisoned, double gamma) => Scaled(poisoned, gamma);

    private static float[] Scaled(float[] values, double factor)
    {
        var scaled = new float[values.Length];
        TensorPrimitives.Multiply(values, (float)factor, scaled);
        return scaled;
    }
}
