namespace FedActors.Analyses.PrivateMethods;

/// <summary>What the best constant prediction says about how evenly a label is spread.</summary>
/// <param name="constant">The mean of a number, the log odds of the second of two classes, or each class's log share.</param>
internal sealed class LabelBalance(StudyColumn label, double[] constant)
{
    // A side is rare if it has less than this part of an equal share.
    private const double RarePart = 1.0 / 3;

    /// <summary>Each class's share. A number counts as a mixture of its two bounds.</summary>
    public double[] Shares { get; } = label.Levels is null
        ? [(1 - label.Scale(constant[0])) / 2, (1 + label.Scale(constant[0])) / 2]
        : ToProbabilities(constant);

    public double Rarest => Shares.Min();

    /// <summary>Whether a few rows carry a class or most of an amount. Their errors are the ones that clipping cuts.</summary>
    public bool IsLopsided => Evenness < 1;

    /// <summary>1 unless a side is rare, and then in proportion to its share.</summary>
    public double Evenness => Math.Min(1, Rarest * Shares.Length / RarePart);

    /// <summary>The distance from a number's mean to its farther bound.</summary>
    public double Reach => 2 * label.Radius() * (1 - Rarest);

    /// <summary>Returns the constant margins for the noisy sizes of classes.</summary>
    public static double[] FitConstant(IEnumerable<double> counts, double noise, double rows)
    {
        double[] logs = [.. counts.Select(count => Math.Log(Math.Max(noise, count) / rows))];
        return logs is [var no, var yes] ? [yes - no] : logs;
    }

    public static double[] ToProbabilities(double[] margins) => OutputLink.CreateSoftmax(margins.Length).Apply([.. margins]);
}
