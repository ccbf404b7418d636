namespace FedActors.Analyses.Smoothing;

/// <summary>Tells an amount with a few returns from a number that goes below zero, such as a temperature.</summary>
internal static class Signs
{
    private const double ShareMax = 0.05;
    private const int RunMax = 2;

    /// <summary>Whether a series' negative values are few and scattered, and it does not end in a run of them.</summary>
    /// <param name="values">In time order.</param>
    public static bool IsAmount(IEnumerable<double> values)
    {
        (int count, int negatives, int run) = (0, 0, 0);
        foreach (double value in values)
        {
            count++;
            (negatives, run) = value < 0 ? (negatives + 1, run + 1) : (negatives, 0);
            if (run > RunMax)
            {
                return false;
            }
        }

        return run < RunMax && negatives <= Math.Round(ShareMax * count);
    }
}
