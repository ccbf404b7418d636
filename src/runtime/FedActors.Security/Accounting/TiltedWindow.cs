namespace FedActors.Security.Accounting;

/// <summary>
/// The range that contains the total privacy loss after exponential tilting. Weighting by exp(tilt * loss) concentrates the
/// distribution near the losses that determine epsilon, which keeps the relative rounding error small for any delta.
/// </summary>
internal sealed record TiltedWindow(LossDirection Direction, double Tilt, double LogMoment, double Low, double High)
{
    // At most exp(-36) of the tilted mass lies beyond each end of the window, which is below double precision.
    public const double LogOutside = 36;

    private const int GoldenSteps = 24, Shifts = 44;

    // The maximum tilt, as a multiple of the noise multiplier. Higher moments do not improve the bound and are slow to
    // integrate.
    private const double TiltPerNoiseMax = 400;

    public static TiltedWindow ForDelta(
        IReadOnlyList<SampledReleases> releases, LossDirection direction, double delta, double interval) =>
        At(
            releases, direction,
            Best(tilt => (Moment(releases, direction, tilt) - Math.Log(delta)) / tilt, Most(releases, interval)));

    /// <summary>An upper bound on the probability, without tilting, that the loss lies above the window.</summary>
    public double Above => Math.Exp(LogMoment - (Tilt * High) - LogOutside);

    public static TiltedWindow At(IReadOnlyList<SampledReleases> releases, LossDirection direction, double tilt)
    {
        double moment = Moment(releases, direction, tilt), high = double.PositiveInfinity, low = double.NegativeInfinity;

        // Evaluate the Chernoff bound for both tails at many offsets from the tilt. Every offset gives a valid bound, so keep
        // the tightest.
        double shift = 1.0 / 128;
        double most = TiltPerNoiseMax * releases.Min(release => release.Noise);
        for (int i = 0; i < Shifts && shift <= most; i++, shift *= 1.5)
        {
            double up = (Moment(releases, direction, tilt + shift) - moment + LogOutside) / shift;
            double down = (moment - Moment(releases, direction, tilt - shift) - LogOutside) / shift;
            bool isWorse = up > high && down < low;
            high = Math.Min(high, up);
            low = Math.Max(low, down);
            if (isWorse)
            {
                break;
            }
        }

        // Add a margin, because the bounds above apply to the exact loss and the discretised loss is slightly wider.
        double room = 0.02 * (high - low);
        return new TiltedWindow(direction, tilt, moment, low - room, high + room);
    }

    /// <summary>Returns the largest tilt for which the weight exp(tilt * loss) changes little within one grid cell.</summary>
    private static double Most(IReadOnlyList<SampledReleases> releases, double interval) =>
        Math.Min(0.2 / interval, TiltPerNoiseMax * releases.Min(release => release.Noise));

    private static double Moment(IReadOnlyList<SampledReleases> releases, LossDirection direction, double tilt)
    {
        double sum = 0;
        foreach (SampledReleases release in releases)
        {
            sum += release.LogMoment(direction, tilt);
        }

        return sum;
    }

    /// <summary>
    /// Minimises a unimodal function: brackets the minimum by doubling, then runs a golden-section search on a log scale.
    /// </summary>
    private static double Best(Func<double, double> value, double max)
    {
        double at = Math.Min(1, max), there = value(at);
        while (at * 2 <= max && value(at * 2) is var further && further < there)
        {
            (at, there) = (at * 2, further);
        }

        while (at > 1e-6 && value(at / 2) is var nearer && nearer < there)
        {
            (at, there) = (at / 2, nearer);
        }

        const double golden = 0.6180339887498949;
        double low = Math.Log(at / 2), high = Math.Log(Math.Min(max, at * 2));
        double left = high - (golden * (high - low)), right = low + (golden * (high - low));
        double atLeft = value(Math.Exp(left)), atRight = value(Math.Exp(right));
        for (int i = 0; i < GoldenSteps && high - low > 0.02; i++)
        {
            if (atLeft < atRight)
            {
                (high, right, atRight) = (right, left, atLeft);
                left = high - (golden * (high - low));
                atLeft = value(Math.Exp(left));
            }
            else
            {
                (low, left, atLeft) = (left, right, atRight);
                right = low + (golden * (high - low));
                atRight = value(Math.Exp(right));
            }
        }

        return Math.Exp((low + high) / 2);
    }
}
