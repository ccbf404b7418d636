using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>Counts the people whose numeric label lies just beyond its bounds, and those whose label lies far beyond.</summary>
internal sealed class ClampedLabels(StudyColumn label, LabelBalance balance, NoisySums counts, double people)
{
    // The noise to aim for, as a part of the people.
    private const double NoiseWanted = 0.0005, ShareMin = 0.005, ShareMax = 0.1;

    // In standard deviations of the noise.
    private const double SignalMin = 2.5;

    // The parts of the labels that may lie just beyond the bounds, and that the noise may hide far beyond them.
    private const double NearShareMax = 0.01, HiddenShareMax = 0.015;

    // A mean this close to one bound implies a long tail at the other.
    private const double LongTailBalance = 0.1;

    /// <summary>Whether clamping has changed the label's mean or its errors, or the people are too few to tell.</summary>
    public bool MayDistort => counts.Values[1] > Math.Max(0.5, SignalMin * counts.Deviation)
        || counts.Values[0] > (NearShareMax * people) + (SignalMin * counts.Deviation)
        || SignalMin * counts.Deviation > HiddenShareMax * people
        || (HasLongTail && Count > Distributions.Normal95 * counts.Deviation);

    private bool HasLongTail => balance.Rarest < LongTailBalance;

    private double Count => Math.Max(0, counts.Values.Sum());

    private double CountMax => Count + (Distributions.Normal95 * Math.Sqrt(2) * counts.Deviation);

    /// <inheritdoc cref="MeanCorrection.ChooseShare"/>
    public static double ChooseShare(double signal) => Math.Clamp(Math.Pow(NoiseWanted * signal, -2), ShareMin, ShareMax);

    public static SumLayout Layout(double share) => NoisySums.Declare(SumTopic.NoisyChecks, 2, norm: 1, share);

    public static void Add(StudyColumn label, double value, PersonContribution sum)
    {
        double excess = Math.Abs(value - label.Clamp(value));
        int cell = excess > label.Radius() ? 1 : 0;
        sum.Add(cell, excess > 0 ? 1 : 0);
    }

    public Finding.LabelClamped Describe() =>
        new(label.Name, label.Bounds![0], label.Bounds[1], Math.Min(1, Count / people), Math.Min(1, CountMax / people));

    /// <summary>In a long tail, fewer people than the noise hides can cause most of the error.</summary>
    public Finding[] Find() => MayDistort || HasLongTail ? [Describe()] : [];
}
