namespace FedActors.Core.Robust;

/// <summary>The point whose distances to all updates have the least sum, found by the smoothed Weiszfeld algorithm.</summary>
/// <remarks>
/// K. Pillutla, S. Kakade, Z. Harchaoui, "Robust aggregation for federated learning", IEEE Transactions on Signal Processing 2022, Algorithm 2,
/// with equal weights alpha. Every iterate is a mean z = sum beta_k w_k with shares beta that add up to 1, and for these
/// ||z - w_k||^2 = sum_j beta_j d_jk^2 - 1/2 sum_ij beta_i beta_j d_ij^2: the iterations need the distances between updates only, and the
/// updates are read twice however many there are.
/// </remarks>
/// <param name="Iterations">How many steps, one or more; the paper's clients are asked 3 to 4 times, here a step costs next to nothing.</param>
/// <param name="Smoothing">nu, positive: a distance below it counts as nu.</param>
internal sealed record GeometricMedian(int Iterations, double Smoothing) : IRobustRule
{
    public string Name => "geometric-median";

    public int UpdatesMin => 3;

    public string UpdatesMinReason => "of two updates each moves their median as it likes";

    public void Combine(KeptUpdates updates, double[] aggregate)
    {
        double[,] distances = updates.SquaredDistances();
        double[] shares = [.. Enumerable.Repeat(1.0 / updates.Count, updates.Count)];
        for (int iteration = 0; iteration < Iterations; iteration++)
        {
            double[] inverses = [.. DistancesFromMean(distances, shares).Select(distance => 1 / Math.Max(Smoothing, distance))];
            double total = inverses.Sum();
            shares = [.. inverses.Select(inverse => inverse / total)];
        }

        updates.Mix(shares, aggregate);
    }

    private static double[] DistancesFromMean(double[,] distances, double[] shares)
    {
        var squares = new double[shares.Length];
        double spread = 0;
        for (int k = 0; k < shares.Length; k++)
        {
            for (int j = 0; j < shares.Length; j++)
            {
                squares[k] += shares[j] * distances[j, k];
            }

            spread += shares[k] * squares[k];
        }

        // Of an update that lies at the mean itself rounding may leave less than nothing.
        return [.. squares.Select(square => Math.Sqrt(Math.Max(0, square - (spread / 2))))];
    }
}
