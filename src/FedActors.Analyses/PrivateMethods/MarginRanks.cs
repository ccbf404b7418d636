namespace FedActors.Analyses.PrivateMethods;

/// <summary>
/// The rank of any margin among the test rows, from a noisy histogram. The AUC is a half plus the difference between the two
/// classes' mean ranks, so the few rows of a rare class need not be divided among cells.
/// </summary>
/// <param name="Ranks">The middle rank of each cell, from 0 to 1.</param>
/// <param name="Error">The relative standard error that the histogram's noise gives to a difference of ranks.</param>
internal sealed record MarginRanks(double[] Ranks, double Error)
{
    public const double Share = 0.2;

    // The cells are narrow near the constant's margin, where a weak model has all rows, and reach 9 to each side.
    private const int Cells = 28;
    private const double Knee = 0.6, Growth = 0.26;

    public static SumLayout Layout(double share) => NoisySums.Declare(SumTopic.NoisyChecks, Cells, norm: 1, share);

    /// <param name="lead">A margin minus the constant's.</param>
    public static int FindCell(double lead) => (int)Math.Clamp((Math.Asinh(lead / Knee) / Growth) + (Cells / 2), 0, Cells - 1);

    public static MarginRanks Read(NoisySums sums)
    {
        double noise = sums.Deviation * Math.Sqrt(Cells), rows = Math.Max(noise, sums.Values.Sum());
        double Rank(double count, int cell) => Math.Clamp((sums.Values[..cell].Sum() + (count / 2)) / rows, 0, 1);
        return new([.. sums.Values.Select(Rank)], noise / rows);
    }

    /// <summary>Widens the error for scoring other people. A rank can move by the part of them that has changed.</summary>
    public MarginRanks AllowFor(double changed) => this with { Error = double.Hypot(Error, changed) };
}
