using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Protocol;

/// <summary>
/// A site's self-reported hardware, used for display, selection and task sizing. The values are unverified, so no weight
/// depends on them.
/// </summary>
/// <param name="ExamplesPerClass">The site's example count per class, or null if the site's policy withholds the counts.</param>
/// <param name="DownloadBytesPerSecond">The speed of the last download; null until a download has been measured.</param>
/// <param name="UploadBytesPerSecond">The speed of the last upload; null until an upload has been measured.</param>
internal sealed record Capabilities(
    int Cores,
    long MemoryBytes,
    [property: MaxLength(Capabilities.TrainersMax)] IReadOnlyList<string> Trainers,
    [property: MaxLength(Capabilities.ClassesMax)] IReadOnlyList<long>? ExamplesPerClass = null,
    double? DownloadBytesPerSecond = null,
    double? UploadBytesPerSecond = null)
{
    /// <summary>The maximum number of classes for which a site reports per-class example counts.</summary>
    public const int ClassesMax = 4096;

    private const int CoresMax = 1 << 16, TrainersMax = 16, TrainerNameMax = 64;

    internal const int CodeLengthMax = 200, VersionsLengthMax = 1000;

    /// <summary>The lowest quorum that the site's policy or its approval of the run allows; null if it is not stated.</summary>
    public int? UploadsMin { get; init; }

    /// <summary>Whether the site's policy would refuse to repeat this analysis with other sites.</summary>
    [DefaultValue(false)]
    public bool RefusesChangedSites { get; init; }

    /// <summary>Whether the site consents in advance to repeating this analysis with other sites, or without itself.</summary>
    [DefaultValue(false)]
    public bool PermitsChangedSites { get; init; }

    /// <summary>Whether the site consents that an automatic run under masks scores one model with and without it.</summary>
    [DefaultValue(false)]
    public bool PermitsOwnSums { get; init; }

    /// <summary>Whether the site's policy lets it send the class sums to which a last layer is fitted.</summary>
    [DefaultValue(false)]
    public bool SendsClassSums { get; init; }

    /// <summary>Whether the site's steward has approved the run's epochs, so that no task may have more.</summary>
    [DefaultValue(false)]
    public bool HasApprovedEpochs { get; init; }

    /// <summary>The start of the digest of the site's script or assembly, and any class; null if it has no such code.</summary>
    [MaxLength(CodeLengthMax)]
    public string? Code { get; init; }

    /// <summary>The packages that the site has in other versions than the run's code states; null if there are none.</summary>
    [MaxLength(VersionsLengthMax)]
    public string? OtherVersions { get; init; }

    /// <summary>The classes that reach the site's disclosure threshold; null if the site does not list them.</summary>
    [MaxLength(ClassesMax)]
    public IReadOnlyList<int>? Classes { get; init; }

    /// <summary>Returns the value of <see cref="Classes"/> for a site with these counts, which may be null.</summary>
    internal static int[]? ListClasses(IReadOnlyList<long>? counts, int rowsMin) => counts is { Count: <= ClassesMax }
        ? [.. Enumerable.Range(0, counts.Count).Where(label => counts[label] >= rowsMin)] : null;

    /// <summary>Returns the reason why these values are invalid, or null if they are valid.</summary>
    public string? Validate() =>
        Cores is < 1 or > CoresMax ? $"{Cores} cores were reported; 1 to {CoresMax} are allowed"
        : MemoryBytes < 0 ? $"{MemoryBytes} bytes of memory were reported; the value must not be negative"
        : Trainers.Count > TrainersMax ? $"{Trainers.Count} trainers were reported; at most {TrainersMax} are allowed"
        : Trainers.Any(name => name is null || name.Length is 0 or > TrainerNameMax) ? "a trainer name must be 1 to "
            + $"{TrainerNameMax} characters long"
        : ExamplesPerClass is { Count: > ClassesMax } classes ? $"{classes.Count} classes were reported; at most {ClassesMax} "
            + "are allowed"
        : ExamplesPerClass is { } counts && counts.Any(count => count < 0) ? "a class has a negative number of examples"
        : IsNoSpeed(DownloadBytesPerSecond) || IsNoSpeed(UploadBytesPerSecond) ? "a link's speed must be finite and above zero"
        : null;

    private static bool IsNoSpeed(double? speed) => speed is { } value && !(double.IsFinite(value) && value > 0);
}
