using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Protocol;

/// <summary>The metadata of a finished update. It is sent as a control message; the update body is uploaded separately.</summary>
/// <param name="Body">The SHA-256 digest of the update's values as little-endian float32.</param>
/// <param name="TrainLoss">The finite mean training loss per example; null if nothing was trained.</param>
/// <param name="GlobalLoss">The loss of the received model on the local examples; null unless the task requested it.</param>
/// <param name="GlobalAccuracy">The accuracy of the received model on the local examples; null if it was not measured.</param>
/// <param name="WithinClip">
/// Whether the update was within the clip bound before clipping; null unless the task requested it.
/// </param>
/// <param name="Seal">The receipt's signature data; null if the site signs no receipts.</param>
/// <param name="Score">
/// The score of the received model on the site's held-out examples; null unless the task requested it.
/// </param>
internal sealed record UpdateNote(
    Sha256Digest Body,
    long Examples,
    int Steps,
    double? TrainLoss,
    double? GlobalLoss,
    double? GlobalAccuracy,
    bool? WithinClip = null,
    ReceiptSeal? Seal = null,
    SiteScore? Score = null)
{
    /// <summary>
    /// The example count that a site reports if it cannot count its examples before training. This value is an upper bound for
    /// sizing the sum; the actual weight is the count reported with the update.
    /// </summary>
    internal const long ExamplesOpen = (1 << 20) - 1;

    /// <summary>The site count and weight of a region's sum; null for a single site's update.</summary>
    public RegionShare? Region { get; init; }

    /// <summary>
    /// The metrics that a training script reported for training and for the received model; null if there are none. With a
    /// masked update, only the names are sent.
    /// </summary>
    [MaxLength(SecAggSetting.MetricSlotsMax)]
    public IReadOnlyList<NamedMetric>? Metrics { get; init; }

    /// <summary>Whether the evaluation failed or a metric was not a number. The details are not sent to the aggregator.</summary>
    [DefaultValue(false)]
    public bool HasMetricProblem { get; init; }

    /// <summary>
    /// A signed tag of a masked update, by which the other sites recognise a sum that they have unmasked before; otherwise null.
    /// </summary>
    [MaxLength(OpenedSum.TagBytesMax)]
    public byte[]? InputTag { get; init; }

    /// <summary>The answer to the task's <see cref="AutomaticTask.Bound"/>; null if there is none.</summary>
    public UpdateCheck? Check { get; init; }

    /// <summary>Whether the body answers <see cref="AutomaticTask.Sums"/>. A masked update does not say so.</summary>
    [DefaultValue(false)]
    public bool HoldsSums { get; init; }

    /// <summary>Whether a user's optimiser normalises its gradients, like Adam. Only a reweighted task measures that.</summary>
    [DefaultValue(false)]
    public bool IsAdaptive { get; init; }

    /// <summary>How the site has reduced its task to fit its memory; null if it has not.</summary>
    public MemoryLimit? Limit { get; init; }

    /// <summary>Returns the reason why this update metadata is invalid, or null if it is valid.</summary>
    /// <param name="examplesMax">The number of examples that the site announced.</param>
    public string? Validate(long examplesMax)
    {
        if (Examples < 1 || Examples > examplesMax)
        {
            return $"the update claims {Examples} examples; expected 1 to {examplesMax}, the number that the site announced";
        }

        // A single infinite value would make the whole round's mean infinite.
        return TrainLoss is { } train && !double.IsFinite(train) ? $"the update's training loss is {train}; it must be finite"
            : GlobalLoss is { } global && !double.IsFinite(global) ? $"the loss of the received model is {global}; it must be finite"
            : GlobalAccuracy is { } accuracy && accuracy is not (>= 0 and <= 1) ? "the accuracy of the received model is "
                + $"{accuracy}; it must be from 0 to 1"
            : Score is { } score && !double.IsFinite(score.Value) ? $"the {score.By.Name()} of the received model is {score.Value}; it must be finite"
            : NamedMetrics.Validate(Metrics);
    }
}

/// <summary>
/// The aggregator's answer to an offered update. Every update is answered, and the client repeats its offer until the answer
/// arrives.
/// </summary>
internal enum UpdateAnswer
{
    Counted,

    /// <summary>The update's round had closed, so it was added to the open round at a discounted weight.</summary>
    CountedLate,

    /// <summary>The update's round had closed, and the run refuses late updates.</summary>
    RefusedLate,

    /// <summary>A different update from this client has already been accepted for the same task.</summary>
    RefusedSecond,

    /// <summary>The client was not given this task, or the update comes from a superseded process of the site.</summary>
    RefusedUnknownTask,

    /// <summary>
    /// The update failed validation: it has the wrong shape, contains NaN or out-of-range values, or claims more examples than
    /// the site announced.
    /// </summary>
    RefusedInvalid,

    /// <summary>The aggregator does not have the update body, so the client must upload the body again.</summary>
    BodyMissing,
}

/// <summary>
/// Identifies an update that a site trained earlier but has not sent yet. The site must now mask and send the update, so that
/// it can be summed with other sites' updates.
/// </summary>
/// <param name="Weight">The update's weight in the sum; at least 1.</param>
internal sealed record DeferredUpdate(
    [property: Range(1, int.MaxValue)] RoundNumber Round, Sha256Digest Model, [property: Range(1, long.MaxValue)] long Weight);
