using System.Numerics;

namespace FedActors.Security.Accounting;

/// <summary>
/// What many compositions of the same kinds of releases have in common: the spectra of single losses, at the few frequencies that
/// outlast that many releases. Epsilon after one more of them then costs powers of those, and no transform.
/// </summary>
/// <remarks>
/// As <see cref="LossComposition"/>, but by Parseval's theorem: delta is the product of the loss's spectrum with that of 1 -
/// exp(epsilon - loss), which is a geometric sum. Frequencies are left out only where all that they could add is below
/// <see cref="Lost"/>.
/// </remarks>
internal sealed class LossSpectra
{
    // A spectrum's power below this, of 1, changes nothing that a double could show.
    private const double Lost = 1e-20;

    private const int FrequenciesMax = 1 << 14;

    /// <summary>More kinds have too little in common to be worth it.</summary>
    public const int KindsMax = 4;

    private readonly SampledReleases[] _most;
    private readonly double _delta, _interval;
    private readonly LossSide? _remove, _add;

    /// <summary>For as many releases as these, and down to half as many of each kind.</summary>
    /// <param name="most">Kinds with counts that are powers of two, without the results that are too rare.</param>
    /// <param name="windows">Where their losses lie for that delta, in either direction.</param>
    /// <param name="length">Of the transform, a power of two.</param>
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

    /// <summary>The counts that stand for these: each rounded up to a power of two.</summary>
    public static IReadOnlyList<SampledReleases> Most(IReadOnlyList<SampledReleases> releases) =>
        [.. releases.Select(release => release with { Count = (long)BitOperations.RoundUpToPowerOf2((ulong)release.Count) })];

    public bool IsFor(IReadOnlyList<SampledReleases> most, double delta, double interval) =>
        _delta == delta && _interval == interval && _most.AsSpan().SequenceEqual(most.ToArray());

    /// <summary>The least epsilon of so many releases; null if too many frequencies matter.</summary>
    /// <param name="releases">Of the kinds this was made for, without the results that are too rare for their own number.</param>
    public double? Epsilon(IReadOnlyList<SampledReleases> releases) =>
        _remove is null || _add is null ? null : Math.Max(_remove.Epsilon(releases, _delta), _add.Epsilon(releases, _delta));
}
