namespace FedActors.Core.Robust;

/// <summary>The mean of each coordinate without its floor(beta n) smallest and its floor(beta n) greatest values.</summary>
/// <remarks>
/// D. Yin, Y. Chen, K. Ramchandran, P. Bartlett, "Byzantine-robust distributed learning: towards optimal statistical rates", ICML 2018,
/// Algorithm 1, option II.
/// </remarks>
/// <param name="Trim">beta, above 0 and below 1/2: the share of attackers that it bears.</param>
internal sealed record TrimmedMean(double Trim) : IRobustRule
{
    // Where beta n is a whole number, its rounding must not make it one less.
    private const double Rounding = 1e-9;

    public string Name => "trimmed-mean";

    /// <remarks>Of fewer updates nothing would be cut off.</remarks>
    public int UpdatesMin => (int)Math.Ceiling((1 / Trim) - Rounding);

    public string UpdatesMinReason => $"of fewer a share of {Trim} is not one update, and nothing would be cut off";

    public int CutOf(int updates) => (int)Math.Floor((Trim * updates) + Rounding);

    public void Combine(KeptUpdates updates, double[] aggregate)
    {
        int cut = CutOf(updates.Count);
        updates.ByColumn(aggregate, (sorted, result) => sorted.MeanTo(result, cut, sorted.Count - cut));
    }
}

/// <summary>The median of each coordinate; of an even number of updates the mean of the two in the middle.</summary>
/// <remarks>
/// D. Yin, Y. Chen, K. Ramchandran, P. Bartlett, "Byzantine-robust distributed learning: towards optimal statistical rates", ICML 2018,
/// Algorithm 1, option I.
/// </remarks>
internal sealed record Median : IRobustRule
{
    public string Name => "median";

    /// <remarks>The median of two is their mean, which one of them can put anywhere.</remarks>
    public int UpdatesMin => 3;

    public string UpdatesMinReason => "of two updates each moves their median as it likes";

    public void Combine(KeptUpdates updates, double[] aggregate) => updates.ByColumn(aggregate, (sorted, result) =>
    {
        sorted.AddTo(result, (sorted.Count - 1) / 2, 0.5);
        sorted.AddTo(result, sorted.Count / 2, 0.5);
    });
}
