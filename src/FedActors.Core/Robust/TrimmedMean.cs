namespace FedActors.Core.Robust;

/// <summary>The mean of each coordinate after discarding its floor(beta n) smallest and floor(beta n) largest values.</summary>
/// <remarks>
/// D. Yin, Y. Chen, K. Ramchandran, P. Bartlett, "Byzantine-robust distributed learning: towards optimal statistical rates", ICML 2018,
/// Algorithm 1, option II.
/// </remarks>
/// <param name="Trim">beta, in (0, 1/2): the fraction of attackers that the rule tolerates.</param>
internal sealed record TrimmedMean(double Trim) : IRobustRule
{
    // A tolerance that keeps floor(beta n) from being one too low when beta n is an integer.
    private const double Rounding = 1e-9;

    public string Name => "trimmed-mean";

    /// <remarks>With fewer updates than this, no values would be trimmed.</remarks>
    public int UpdatesMin => (int)Math.Ceiling((1 / Trim) - Rounding);

    public string UpdatesMinReason => $"with fewer updates, a trim fraction of {Trim} rounds down to zero updates, so nothing "
        + "would be trimmed";

    public int CutOf(int updates) => (int)Math.Floor((Trim * updates) + Rounding);

    public void Combine(KeptUpdates updates, double[] aggregate)
    {
        int cut = CutOf(updates.Count);
        updates.ByColumn(aggregate, (sorted, result) => sorted.MeanTo(result, cut, sorted.Count - cut));
    }
}

/// <summary>The median of each coordinate. With an even number of updates, it is the mean of the two middle values.</summary>
/// <remarks>
/// D. Yin, Y. Chen, K. Ramchandran, P. Bartlett, "Byzantine-robust distributed learning: towards optimal statistical rates", ICML 2018,
/// Algorithm 1, option I.
/// </remarks>
internal sealed record Median : IRobustRule
{
    public string Name => "median";

    /// <remarks>
    /// At least three updates are needed: the median of two is their mean, which either update can move arbitrarily far.
    /// </remarks>
    public int UpdatesMin => 3;

    public string UpdatesMinReason => "with two updates, either one can move the median arbitrarily";

    public void Combine(KeptUpdates updates, double[] aggregate) => updates.ByColumn(aggregate, (sorted, result) =>
    {
        sorted.AddTo(result, (sorted.Count - 1) / 2, 0.5);
        sorted.AddTo(result, sorted.Count / 2, 0.5);
    });
}
