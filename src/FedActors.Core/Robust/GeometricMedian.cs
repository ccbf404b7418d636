namespace FedActors.Core.Robust;

/// <summary>The point that minimises the sum of distances to all updates, computed by the smoothed Weiszfeld algorithm.</summary>
/// <remarks>
/// K. Pillutla, S. Kakade, Z. Harchaoui, "Robust aggregation for federated learning", IEEE Transactions on Signal Processing
/// 2022, Algorithm 2, with equal weights alpha. Every iterate is a mean z = sum beta_k w_k with weights beta that sum to 1, so
/// ||z - w_k||^2 = sum_j beta_j d_jk^2 - 1/2 sum_ij beta_i beta_j d_ij^2. The iterations therefore need only the pairwise
/// distances, and the updates are read twice for any number of iterations.
/// </remarks>
/// <param name="Iterations">
/// The number of iterations; at least 1. The paper uses only 3 to 4 because each needs a round trip to the clients, but here
/// they cost almost nothing.
/// </param>
/// <param name="Smoothing">The smoothing parameter nu: a positive lower bound on distances.</param>
internal sealed record GeometricMedian(int Iterations, double Smoothing) : IRobustRule
{
    public string Name => "geometric-median";

    public int UpdatesMin => 3;

    public string UpdatesMinReason => "with two updates, either one can move the median arbitrarily";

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

        // Rounding can make the squared distance slightly negative for an update that lies at the weighted mean.
        return [.. squares.Select(square => Math.Sqrt(Math.Max(0, square - (spread / 2))))];
    }
}
