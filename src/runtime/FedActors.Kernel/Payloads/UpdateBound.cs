using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Payloads;

/// <summary>Asks a site to compare its update with the recent ones, and to test the update if it is far larger.</summary>
public sealed record UpdateBound
{
    /// <summary>The <see cref="UpdateCheck.Size"/> of a typical recent update; null until it is known.</summary>
    [Range(-UpdateCheck.SizeMax, UpdateCheck.SizeMax)]
    public double? Usual { get; init; }

    /// <summary>The rows of a typical site, as a power of two; null if they are unknown.</summary>
    [Range(1, long.MaxValue)]
    public long? Rows { get; init; }

    /// <summary>Whether a faulty update is scaled down to the usual size instead of being replaced by zeros.</summary>
    [DefaultValue(false)]
    public bool Shrinks { get; init; }

    /// <summary>Whether the site is excluded. It then limits its updates tightly, and sends no validation loss.</summary>
    [DefaultValue(false)]
    public bool IsExcluded { get; init; }
}

/// <summary>A site's answer to an <see cref="UpdateBound"/>.</summary>
internal sealed record UpdateCheck
{
    internal const double SizeMax = 48;

    /// <summary>The base-2 logarithm of the update's norm, in sixteenths; null for zeros, and beside a masked update.</summary>
    [Range(-SizeMax, SizeMax)]
    public double? Size { get; init; }

    /// <summary>Whether the task had no usual size, so that nothing has limited the update.</summary>
    [DefaultValue(false)]
    public bool IsUnbounded { get; init; }

    /// <summary>Whether the trainer's update failed the test, and was replaced.</summary>
    [DefaultValue(false)]
    public bool IsFaulty { get; init; }
}

/// <summary>What an automatic run remembers of the sites' updates.</summary>
/// <param name="Usual">See <see cref="UpdateBound.Usual"/>.</param>
/// <param name="Rows">See <see cref="UpdateBound.Rows"/>.</param>
/// <param name="Suspects">The sites that have reported a faulty update, by number.</param>
internal sealed record UpdateHistory(IReadOnlyList<SuspectSite> Suspects, double? Usual = null, long? Rows = null);

/// <param name="FirstRound">The round of the site's first faulty update.</param>
/// <param name="Faults">The number of its faulty updates.</param>
/// <param name="Strikes">A count that each faulty update raises and each sound one lowers.</param>
internal sealed record SuspectSite(int Site, int FirstRound, int Faults, int Strikes, bool IsExcluded, bool WasExcluded);
