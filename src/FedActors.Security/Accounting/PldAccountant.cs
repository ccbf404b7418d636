using System.Numerics;

namespace FedActors.Security.Accounting;

/// <summary>
/// Accounts by the distribution of the privacy loss itself: the tightest answer for sampled Gaussian releases, never below the
/// true one but for rounding. Other kinds of events it refuses.
/// </summary>
/// <remarks>
/// S. Meiser, E. Mohammadi, "Tight on budget?", CCS 2018; A. Koskela, J. Jälkö, A. Honkela, AISTATS 2020. Where noise is so small
/// or releases so many that no grid of <see cref="CellsMax"/> cells is fine enough, the answer is that of the
/// <see cref="RdpAccountant"/>, which holds there too.
/// </remarks>
internal sealed class PldAccountant : IPrivacyAccountant
{
    /// <summary>The most cells of a grid: memory is about 64 bytes for each.</summary>
    public const int CellsMax = 1 << 20;

    /// <summary>The most different pairs of noise and rate: each costs a transform.</summary>
    public const int KindsMax = 256;

    public const double DeltaMin = 1e-30;

    /// <summary>Between two losses of the grid where it need not be finer or coarser.</summary>
    public const double UsualInterval = 1e-4;

    // A grid as coarse as this says less than Renyi divergences do.
    private const double IntervalMax = 0.05;

    // What is cut off at the ends may add this part of delta.
    private const double CutOff = 1e-7;

    // With fewer releases too many frequencies matter.
    private const int SharedMin = 9;

    private readonly RdpAccountant _rdp = new();
    private LossSpectra? _spectra;

    public string Name => "pld";

    public double Epsilon(IReadOnlyList<PrivacyEvent> events, double delta)
    {
        Check.Delta(delta);
        if (delta < DeltaMin)
        {
            throw new ArgumentOutOfRangeException(
                nameof(delta), delta,
                $"delta is {delta}; the pld accountant answers from {DeltaMin} on, the rdp accountant below too.");
        }

        IReadOnlyList<SampledReleases> releases = Releases(events);
        switch (releases)
        {
            case []:
                return 0;
            case [{ Rate: 1 } single]:
                return GaussianMechanism.Epsilon(single.Noise, delta);
            default:
                IReadOnlyList<SampledReleases> bounded = Bounded(releases, delta);
                double interval = Interval(releases);
                TiltedWindow remove = TiltedWindow.ForDelta(bounded, LossDirection.Remove, delta, interval);
                TiltedWindow add = TiltedWindow.ForDelta(bounded, LossDirection.Add, delta, interval);
                double epsilon = Grid(bounded, remove, add, interval) is not { } grid ? double.PositiveInfinity
                    : BySpectra(releases, bounded, delta, grid) ?? Epsilon(Compose(bounded, remove, add, grid), delta);
                return double.IsFinite(epsilon) ? epsilon : _rdp.Epsilon(events, delta);
        }
    }

    private static double Epsilon((ComposedLoss Remove, ComposedLoss Add) composed, double delta) =>
        Math.Max(composed.Remove.Epsilon(delta), composed.Add.Epsilon(delta));

    /// <summary>
    /// The same from what compositions of about as many releases share, which a ledger asks for round after round. The answer
    /// does not depend on what was asked before. Null if there is too little to share.
    /// </summary>
    private double? BySpectra(
        IReadOnlyList<SampledReleases> releases, IReadOnlyList<SampledReleases> bounded, double delta, double interval)
    {
        if (releases.Count > LossSpectra.KindsMax || releases.Min(release => release.Count) < SharedMin)
        {
            return null;
        }

        IReadOnlyList<SampledReleases> most = Bounded(LossSpectra.Most(releases), delta);
        LossSpectra? spectra = _spectra;
        if (spectra?.IsFor(most, delta, interval) != true)
        {
            TiltedWindow remove = TiltedWindow.ForDelta(most, LossDirection.Remove, delta, interval);
            TiltedWindow add = TiltedWindow.ForDelta(most, LossDirection.Add, delta, interval);
            _spectra = spectra = new LossSpectra(most, delta, interval, (remove, add), Length(remove, add, interval));
        }

        return spectra.Epsilon(bounded);
    }

    private static IReadOnlyList<SampledReleases> Releases(IReadOnlyList<PrivacyEvent> events)
    {
        IReadOnlyList<SampledReleases> releases = SampledReleases.Of(events);
        return releases.Count <= KindsMax ? releases : throw new NotSupportedException(
            $"{releases.Count} different pairs of noise multiplier and sampling rate; the pld accountant takes at most {KindsMax}. The rdp accountant takes any number.");
    }

    /// <summary>
    /// The grid resolves half a standard deviation of the least release, so that rounding adds little to many tiny losses.
    /// </summary>
    private static double Interval(IReadOnlyList<SampledReleases> releases) =>
        Math.Clamp(releases.Min(release => release.LossStddev) / 2, 1e-9, UsualInterval);

    /// <summary>Without the results that are too rare to matter for a delta.</summary>
    private static IReadOnlyList<SampledReleases> Bounded(IReadOnlyList<SampledReleases> releases, double delta)
    {
        double tail = Math.Max(1e-290, delta * CutOff / releases.Sum(release => (double)release.Count));
        return [.. releases.Select(release => release.Within(tail))];
    }

    /// <summary>Between two losses of the grid; null if none is fine enough.</summary>
    private static double? Grid(IReadOnlyList<SampledReleases> releases, TiltedWindow remove, TiltedWindow add, double interval)
    {
        double widest = Math.Max(remove.High - remove.Low, add.High - add.Low);
        foreach (SampledReleases release in releases)
        {
            (double low, double high) = SampledGaussianLoss.Span(release);
            widest = Math.Max(widest, high - low);
        }

        while (widest / interval > CellsMax - 2 && interval <= IntervalMax)
        {
            interval *= 2;
        }

        // Not a number where a moment is: then no window is known.
        return interval <= IntervalMax && widest >= 0 ? interval : null;
    }

    private static int Length(TiltedWindow remove, TiltedWindow add, double interval) =>
        (int)BitOperations.RoundUpToPowerOf2(
            (uint)Math.Max(16, (Math.Max(remove.High - remove.Low, add.High - add.Low) / interval) + 2));

    private static (ComposedLoss Remove, ComposedLoss Add) Compose(
        IReadOnlyList<SampledReleases> releases, TiltedWindow remove, TiltedWindow add, double interval)
    {
        var composition = new LossComposition(remove, add, interval, Length(remove, add, interval));
        foreach (SampledReleases release in releases)
        {
            composition.Add(release);
        }

        return composition.End();
    }
}
