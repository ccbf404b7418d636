using System.Numerics.Tensors;

namespace FedActors.Analyses.PrivateMethods;

/// <summary>
/// Who is in a sum of a private fit whose sites may change. Each census is the noisy number of people who train, followed by
/// that of each class.
/// </summary>
/// <param name="Known">The census of all sites that were in an earlier sum.</param>
/// <param name="Present">The census of this sum, with the sites' weights.</param>
/// <param name="Weights">The weight of each known site in this sum; 0 if it is absent.</param>
/// <param name="Noise">The standard deviation of the noise in one site's counts.</param>
internal sealed record Turnout(double[] Known, double[] Present, double[] Weights, double Noise)
{
    // In standard deviations: the shortfall that is certain, and the count that may be nobody.
    private const double ShortfallMin = 3, TraceMax = 2;

    /// <summary>The sum of the censuses of the steps that the model averages; null before the first.</summary>
    public double[]? Averaged { get; init; }

    [JsonIgnore]
    public bool IsComplete => Weights.All(weight => weight == 1);

    [JsonIgnore]
    public double People => Math.Max(PresentNoise, Present[0]);

    [JsonIgnore]
    public double KnownPeople => Math.Max(KnownNoise, Known[0]);

    /// <summary>The part of the known people who are in this sum.</summary>
    [JsonIgnore]
    public double Coverage => Math.Min(1, People / KnownPeople);

    private double PresentNoise => Noise * Math.Sqrt(Weights.Sum(weight => weight * weight));

    private double KnownNoise => Noise * Math.Sqrt(Weights.Length);

    private double[] Evidence => Array.ConvertAll(Present, count => Math.Max(PresentNoise, count));

    private int Classes => Known.Length - 1;

    /// <summary>
    /// Adds a step to the model's mean, and returns the inverse of its part there. Steps count by their people, except that a
    /// new class outweighs the steps that lacked it.
    /// </summary>
    /// <param name="position">The step's place among those that are averaged; below 1 while the fit settles.</param>
    /// <param name="turnout">Null if the sites are fixed.</param>
    public static (Turnout? Turnout, double Divisor) Average(Turnout? turnout, int position)
    {
        if (turnout is null)
        {
            return (null, Math.Max(1, position));
        }

        if (position < 1)
        {
            // What earlier sites have taught is kept while the fit settles again.
            return (turnout, turnout.Averaged is null ? 1 : double.PositiveInfinity);
        }

        double[] own = turnout.Evidence, all = [.. turnout.Averaged ?? new double[own.Length]];
        TensorPrimitives.Add(all, own, all);
        return (turnout with { Averaged = all }, all.Zip(own, (total, part) => total / part).Min());
    }

    /// <summary>Returns the turnout that the next sum will have if these newcomers stay.</summary>
    public Turnout Add(double[] census, int sites) => this with
    {
        Known = [.. Known.Zip(census, (known, added) => known + added)],
        Present = [.. Present.Zip(census, (present, added) => present + added)],
        Weights = [.. Weights, .. Enumerable.Repeat(1.0, sites)],
    };

    /// <summary>Returns the largest part of the people, or of a class, that newcomers bring.</summary>
    public double MeasureNovelty(double[] census, int sites)
    {
        double noise = Noise * Math.Sqrt(sites);
        double Share(double added, double known) => added / (added + Math.Max(KnownNoise, known));
        return census.Zip(Known, (added, known) => Share(Math.Max(0, added - noise), known))
            .Append(Share(Math.Max(noise, census[0]), Known[0])).Max();
    }

    /// <summary>Estimates the part of the people who are in only one of two sums, from the counts and from the sites.</summary>
    public double MeasureChange(Turnout other) => Math.Max(
        Math.Abs(People - other.People) / Math.Max(People, other.People),
        Weights.Zip(other.Weights, (own, others) => Math.Abs(own - others)).Sum() / Weights.Zip(other.Weights, Math.Max).Sum());

    /// <summary>Returns the best constant margins for all known people; empty for a regression.</summary>
    public double[] FitKnownConstant() => LabelBalance.FitConstant(Known[1..], KnownNoise, KnownPeople);

    /// <summary>The same for the people in this sum.</summary>
    public double[] FitPresentConstant() => LabelBalance.FitConstant(Present[1..], PresentNoise, People);

    /// <summary>Returns the <see cref="ClassOffsets"/> of the people in this sum, or null if they need none.</summary>
    public double[]? FindOffsets()
    {
        if (Classes == 0 || PresentNoise == 0 || Weights.Distinct().Count() == 1)
        {
            return null;
        }

        double[] offsets = [.. Enumerable.Range(1, Classes).Select(FindOffset)];
        return offsets is [var no, var yes] ? [yes - no] : offsets;
    }

    /// <summary>A site repeats its counts, so only the noise of the sites that have changed is in the gap.</summary>
    private double FindOffset(int cell)
    {
        double coverage = Coverage, expected = coverage * Known[cell], gap = Present[cell] - expected;
        double variance = Noise * Noise * Weights.Sum(weight => Math.Pow(weight - coverage, 2));
        if (gap * gap <= variance)
        {
            return 0;
        }

        if (Classes > 2 && gap < -ShortfallMin * Math.Sqrt(variance) && Present[cell] < TraceMax * PresentNoise)
        {
            return ClassOffsets.Absent;
        }

        double shrunk = expected + gap - (variance / gap);
        return Math.Log(Math.Max(PresentNoise, shrunk) / Math.Max(PresentNoise, expected));
    }
}
