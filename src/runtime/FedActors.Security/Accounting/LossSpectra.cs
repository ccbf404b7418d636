using System.Numerics;

namespace FedActors.Security.Accounting;

/// <summary>
/// Caches the spectra of single-release losses at the few frequencies that remain significant after many compositions.
/// Computing epsilon after one more release then needs only powers of these values and no FFT.
/// </summary>
/// <remarks>
/// Equivalent to <see cref="LossComposition"/>, but uses Parseval's theorem: delta is the inner product of the loss spectrum
/// with the spectrum of 1 - exp(epsilon - loss), which is a geometric sum. A frequency is dropped only if its contribution is
/// below <see cref="Lost"/>.
/// </remarks>
internal sealed class LossSpectra
{
    // The threshold for dropping a frequency: a power of the spectrum with a smaller relative magnitude has no effect in double
    // precision.
    private const double Lost = 1e-20;

    private const int FrequenciesMax = 1 << 14;

    /// <summary>The maximum number of distinct kinds of release for which caching is worthwhile.</summary>
    public const int KindsMax = 4;

    private readonly SampledReleases[] _most;
    private readonly double _delta, _interval;
    private readonly LossSide? _remove, _add;

    /// <summary>Prepares spectra that are valid for release counts from half the given count up to the full count.</summary>
    /// <param name="most">The kinds of release, each with its count rounded up to a power of two and its tails truncated.</param>
    /// <param name="windows">The loss window of each direction for the given delta.</param>
    /// <param name="length">The FFT length; a power of two.</param>
    public LossSpectra(
        IReadOnlyList<SampledReleases> most, double delta, double interval, (TiltedWindow Remove, TiltedWindow Add) windows,
        int length)
    {
        (_most, _delta, _interval) = ([.. most], delta, interval);
        LossSide remove = new(windows.Remove, interval, length), add = new(windows.Add, interval, length);
        var fourier = new FastFourier(length);
        var spectra = new List<(double[] Real, double[] Imaginary)>();
        foreach (SampledReleases release in _most)
        {
            SampledGaussianLoss loss = SampledGaussianLoss.Of(release, interval);
            double[] real = new double[length], imaginary = new double[length];
            remove.Take(loss, release, real);
            add.Take(loss, release, imaginary);
            fourier.Forward(real, imaginary);
            spectra.Add((real, imaginary));
        }

        long[] least = [.. _most.Select(release => (release.Count / 2) + 1)];
        if (remove.Keep(spectra, least, Lost, FrequenciesMax) && add.Keep(spectra, least, Lost, FrequenciesMax))
        {
            (_remove, _add) = (remove, add);
        }
    }

    /// <summary>Returns the releases with each count rounded up to a power of two. The result serves as the cache key.</summary>
    public static IReadOnlyList<SampledReleases> Most(IReadOnlyList<SampledReleases> releases) =>
        [.. releases.Select(release => release with { Count = (long)BitOperations.RoundUpToPowerOf2((ulong)release.Count) })];

    public bool IsFor(IReadOnlyList<SampledReleases> most, double delta, double interval) =>
        _delta == delta && _interval == interval && _most.AsSpan().SequenceEqual(most.ToArray());

    /// <summary>Returns the smallest epsilon for the releases, or null if too many frequencies are significant.</summary>
    /// <param name="releases">
    /// The releases, which must be of the kinds that this instance was built for. Their tails must be truncated for their
    /// actual counts.
    /// </param>
    public double? Epsilon(IReadOnlyList<SampledReleases> releases) =>
        _remove is null || _add is null ? null : Math.Max(_remove.Epsilon(releases, _delta), _add.Epsilon(releases, _delta));
}
