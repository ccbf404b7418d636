using System.Numerics;

namespace FedActors.Security.Accounting;

/// <summary>
/// A privacy accountant based on the privacy loss distribution (PLD). It gives the tightest bound for sampled Gaussian releases
/// and never underestimates except for rounding error. It rejects other kinds of event.
/// </summary>
/// <remarks>
/// S. Meiser, E. Mohammadi, "Tight on budget?", CCS 2018; A. Koskela, J. Jälkö, A. Honkela, AISTATS 2020. If the noise is so
/// small or the releases so many that no grid of <see cref="CellsMax"/> cells is fine enough, it falls back to the
/// <see cref="RdpAccountant"/>, whose bound is also valid.
/// </remarks>
internal sealed class PldAccountant : IPrivacyAccountant
{
    /// <summary>The maximum number of grid cells. Each cell needs about 64 bytes.</summary>
    public const int CellsMax = 1 << 20;

    /// <summary>The maximum number of distinct pairs of noise multiplier and sampling rate. Each pair costs one FFT.</summary>
    public const int KindsMax = 256;

    public const double DeltaMin = 1e-30;

    /// <summary>The default grid spacing.</summary>
    public const double UsualInterval = 1e-4;

    // The maximum grid spacing. With a coarser grid, the bound is looser than the Renyi DP bound.
    private const double IntervalMax = 0.05;

    // The maximum increase in delta from truncating the tails, as a fraction of delta.
    private const double CutOff = 1e-7;

    // The minimum release count for cached spectra. With fewer releases, too many frequencies are significant.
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
                $"delta is {delta}, but the pld accountant requires at least {DeltaMin}. Use the rdp accountant for smaller "
                + "values.");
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
    /// Computes epsilon from cached spectra, which speeds up a ledger's repeated queries for similar counts. The result does
    /// not depend on earlier queries. Returns null if caching does not apply.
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
            $"Found {releases.Count} different pairs of noise multiplier and sampling rate; the pld accountant supports at most "
            + $"{KindsMax}. The rdp accountant has no such limit.");
    }

    /// <summary>
    /// Chooses a grid spacing of half the smallest standard deviation of any loss, so that the discretisation error stays small
    /// when many small losses are composed.
    /// </summary>
    private static double Interval(IReadOnlyList<SampledReleases> releases) =>
        Math.Clamp(releases.Min(release => release.LossStddev) / 2, 1e-9, UsualInterval);

    /// <summary>Truncates the tails whose probability is negligible compared with delta.</summary>
    private static IReadOnlyList<SampledReleases> Bounded(IReadOnlyList<SampledReleases> releases, double delta)
    {
        double tail = Math.Max(1e-290, delta * CutOff / releases.Sum(release => (double)release.Count));
        return [.. releases.Select(release => release.Within(tail))];
    }

    /// <summary>Returns the grid spacing, or null if no grid within the cell limit is fine enough.</summary>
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

        // A NaN moment makes the window's width NaN, in which case no grid can be chosen.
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
