using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>Counts the people whose numeric label lies just beyond its bounds, and those whose label lies far beyond.</summary>
internal sealed class ClampedLabels(StudyColumn label, NoisySums counts, double people)
{
    public const double Share = 0.04;

    // In standard deviations of the noise.
    private const double SignalMin = 2.5;

    // Fewer labels just beyond the bounds change little. A mean this close to one bound implies a long tail at the other.
    private const double NearShareMax = 0.01, LongTailBalance = 0.1;

    /// <summary>Whether the counts show that clamping has changed the label's mean or its errors.</summary>
    public bool Distorts => counts.Values[1] > Math.Max(0.5, SignalMin * counts.Deviation)
        || counts.Values[0] > (NearShareMax * people) + (SignalMin * counts.Deviation);

    private double Count => Math.Max(0, counts.Values.Sum());

    private double CountMax => Count + (Distributions.Normal95 * Math.Sqrt(2) * counts.Deviation);

    public static SumLayout Layout(double share) => NoisySums.Declare(2, norm: 1, share);

    public static void Add(StudyColumn label, double value, PersonContribution sum)
    {
        double excess = Math.Abs(value - label.Clamp(value));
        sum.Add(excess > label.Radius() ? 1 : 0, excess > 0 ? 1 : 0);
    }

    public Finding.LabelClamped Describe() =>
        new(label.Name, label.Bounds![0], label.Bounds[1], Math.Min(1, Count / people), Math.Min(1, CountMax / people));

    /// <summary>In a long tail, fewer people than the noise hides can cause most of the error.</summary>
    public Finding[] Find(LabelBalance balance) => Distorts || balance.Rarest < LongTailBalance ? [Describe()] : [];
}
