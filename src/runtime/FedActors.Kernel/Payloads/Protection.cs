using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Payloads;

/// <summary>Asks a site to preserve what absent sites have taught.</summary>
/// <param name="Since">The site's teacher is the first model that it has received in or after this round.</param>
public sealed record Protection([property: Range(1, int.MaxValue)] int Since)
{
    internal const double ShareMin = 0.25;

    // As many as a site can list.
    private const int ClassesMax = 4096;

    /// <summary>The classes that only absent sites hold. The site trains towards the teacher's probabilities for them.</summary>
    [MaxLength(ClassesMax)]
    public IReadOnlyList<int>? Classes { get; init; }

    /// <summary>
    /// If set, the global model is a weighted mean of the teacher and the present sites' own model, which has this weight. The
    /// site trains the latter.
    /// </summary>
    [Range(ShareMin, 1)]
    public double? Share { get; init; }
}
