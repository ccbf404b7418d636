namespace FedActors.Security.Accounting;

/// <summary>
/// A pessimistic discretisation of the privacy loss distribution of one release, both for adding and for removing a protected
/// record or site.
/// </summary>
/// <remarks>
/// V. Doroshenko, B. Ghazi, P. Kamath, R. Kumar, P. Manurangsi, "Connect the dots: tighter discrete approximations of privacy
/// loss distributions", PETS 2022. The mass of each cell is split between its two end points so that its probability is
/// preserved under both data sets. Delta is therefore exact at grid points and an upper bound between them. Mass outside the
/// grid is assigned to the lowest loss or to infinite loss.
/// </remarks>
internal sealed class SampledGaussianLoss
{
    // Limits that prevent overflow and loss of precision when exp(loss) is multiplied by a probability under the neighbouring
    // data set.
    private const double LossMax = 300, OtherMin = 1e-290;

    private SampledGaussianLoss(int first, int cells)
    {
        First = first;
        RemoveMass = new double[cells + 1];
        AddMass = new double[cells + 1];
    }

    /// <summary>The index of the first loss of <see cref="RemoveMass"/>: loss = index * interval.</summary>
    public int First { get; }

    /// <summary>
    /// The probability masses at grid indices First, First + 1, ... if the protected record or site is present, so that the
    /// output is a Gaussian mixture.
    /// </summary>
    public double[] RemoveMass { get; }

    /// <summary>
    /// The probability masses at grid indices -First, -First - 1, ... if the protected record or site is absent, so that the
    /// output is only noise.
    /// </summary>
    public double[] AddMass { get; }

    /// <summary>The probability mass that is treated as infinite loss when a protected record or site is removed.</summary>
    public double RemoveInfinite { get; private set; }

    /// <summary>The probability mass that is treated as infinite loss when a protected record or site is added.</summary>
    public double AddInfinite { get; private set; }

    /// <summary>Returns the range of losses after the tails are truncated.</summary>
    public static (double Low, double High) Span(SampledReleases release) =>
        (Loss(release, release.Noise * release.From), Loss(release, release.Noise * release.To));

    /// <summary>
    /// Returns the first and last grid indices that enclose the range of losses. The two indices differ by at least one.
    /// </summary>
    public static (int First, int Last) Cells(SampledReleases release, double interval)
    {
        (double low, double high) = Span(release);
        int first = (int)Math.Floor(low / interval);
        return (first, Math.Max(first + 1, (int)Math.Ceiling(high / interval)));
    }

    /// <summary>Discretises one release.</summary>
    /// <param name="release">Supplies the noise, the sampling rate and the truncation limits. Its count is ignored.</param>
    public static SampledGaussianLoss Of(SampledReleases release, double interval)
    {
        (int first, int last) = Cells(release, interval);
        var loss = new SampledGaussianLoss(first, last - first);
        Edge left = loss.Begin(release, Edge.At(release, first * interval));
        double widths = -Stable.ExpMinusOne(-interval), q = release.Rate;
        for (int cell = 0; cell < last - first; cell++)
        {
            double lower = (first + cell) * interval, upper = (first + cell + 1) * interval;
            Edge right = Edge.At(release, upper);
            double without = Edge.Between(left.Without, left.WithoutTail, right.Without, right.WithoutTail);
            double with = Edge.Between(left.With, left.WithTail, right.With, right.WithTail);
            double mixture = ((1 - q) * without) + (q * with);

            // The mass to move to the cell's upper end so that the probability under the neighbouring data set is preserved: (P
            // - exp(loss) Q) / (1 - exp(-interval)).
            double up = IsFar(lower, without)
                ? mixture
                : Math.Clamp(((q * with) - ((Stable.ExpMinusOne(lower) + q) * without)) / widths, 0, mixture);
            loss.RemoveMass[cell + 1] += up;
            loss.RemoveMass[cell] += mixture - up;
            double addUp = IsFar(-upper, mixture)
                ? without
                : Math.Clamp((without - (Math.Exp(-upper) * mixture)) / widths, 0, without);
            loss.AddMass[cell] += addUp;
            loss.AddMass[cell + 1] += without - addUp;
            left = right;
        }

        loss.End(release, left);
        return loss;
    }

    /// <summary>
    /// Whether the probability under the neighbouring data set is outside the range of a double. If so, the cell's whole mass
    /// is assigned to its upper end.
    /// </summary>
    private static bool IsFar(double loss, double other) => loss > LossMax || other < OtherMin;

    private Edge Begin(SampledReleases release, Edge edge)
    {
        double without = NormalTail.Below(edge.Without), with = NormalTail.Below(edge.With);
        RemoveMass[0] += ((1 - release.Rate) * without) + (release.Rate * with);
        AddInfinite = without;
        return edge;
    }

    private void End(SampledReleases release, Edge edge)
    {
        double without = NormalTail.Above(edge.Without), with = NormalTail.Above(edge.With);
        RemoveInfinite = ((1 - release.Rate) * without) + (release.Rate * with);
        AddMass[^1] += without;
    }

    private static double Loss(SampledReleases release, double x)
    {
        double t = ((2 * x) - 1) / (2 * release.Noise * release.Noise), q = release.Rate;
        return q == 1 ? t
            : t > 30 ? Math.Log(q) + t + Stable.LogOnePlus((1 - q) / q * Math.Exp(-t))
            : Stable.LogOnePlus(q * Stable.ExpMinusOne(t));
    }

    /// <summary>
    /// A boundary between grid cells. It stores the distance, in standard deviations, from the output's mean without and with
    /// the protected record or site, and the normal tail probability beyond each distance.
    /// </summary>
    private readonly record struct Edge(double Without, double WithoutTail, double With, double WithTail)
    {
        public static Edge At(SampledReleases release, double loss)
        {
            double q = release.Rate, grown = Stable.ExpMinusOne(loss) + q;
            double x = q == 1 ? loss : grown <= 0 ? double.NegativeInfinity : loss > 30 ? loss - Math.Log(q) + Stable.LogOneMinus((1 - q) * Math.Exp(-loss)) : Math.Log(grown / q);
            x = (release.Noise * release.Noise * x) + 0.5;
            double without = x / release.Noise, with = (x - 1) / release.Noise;
            return new Edge(without, NormalTail.Above(Math.Abs(without)), with, NormalTail.Above(Math.Abs(with)));
        }

        public static double Between(double a, double aTail, double b, double bTail) =>
            Math.Max(0, a >= 0 ? aTail - bTail : b <= 0 ? bTail - aTail : 1 - aTail - bTail);
    }
}

/// <summary>Which of two neighbouring data sets is the actual one. The guarantee must hold in both directions.</summary>
internal enum LossDirection
{
    /// <summary>
    /// The protected record or site is present in the actual data set. The loss is the log likelihood ratio, with outputs drawn
    /// from the sampled mixture.
    /// </summary>
    Remove = 0,

    /// <summary>
    /// The protected record or site is absent from the actual data set. The loss is the negative log likelihood ratio, with
    /// outputs drawn from the noise alone.
    /// </summary>
    Add,
}
