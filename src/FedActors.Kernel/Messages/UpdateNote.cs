using System.ComponentModel;
using System.ComponentModel.DataAnnotations;

namespace FedActors.Core.Protocol;

/// <summary>What a client says about its finished update on the control path; the body itself travels on the data path.</summary>
/// <param name="Body">SHA-256 of the update's little-endian float32[d].</param>
/// <param name="TrainLoss">Mean training loss per example, finite; null where nothing was trained.</param>
/// <param name="GlobalLoss">Loss of the received model on the local examples, where the task asked for it; else null.</param>
/// <param name="GlobalAccuracy">Accuracy of the received model on the local examples, where it was measured; else null.</param>
/// <param name="WithinClip">Whether the update was within the clip bound before it was clipped, where the task asked for it; else null.</param>
/// <param name="Seal">What makes the offer a receipt; null where the site signs none.</param>
/// <param name="Score">How the received model does on the examples that the site keeps for testing, where the task asked for it; else null.</param>
public sealed record UpdateNote(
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
    /// What a site announces if it counts its examples only while it trains. An announcement is an upper bound that the sum leaves
    /// room for; the weight is the count in the update.
    /// </summary>
    internal const long ExamplesOpen = (1 << 20) - 1;

    /// <summary>What a region's sum consists of; null for the update of a centre.</summary>
    public RegionShare? Region { get; init; }

    /// <summary>A script's metrics of its training and of the received model; null for none. Beside a masked update, only their names.</summary>
    [MaxLength(SecAggSetting.MetricSlotsMax)]
    public IReadOnlyList<NamedMetric>? Metrics { get; init; }

    /// <summary>Whether the evaluation failed or a metric was not a number. The reason stays at the site.</summary>
    [DefaultValue(false)]
    public bool HasMetricProblem { get; init; }

    /// <summary>Why this note cannot be admitted, as a sentence; null where it can.</summary>
    /// <param name="examplesMax">The examples its centre announced.</param>
    public string? Validate(long examplesMax)
    {
        if (Examples < 1 || Examples > examplesMax)
        {
            return $"the update claims {Examples} examples; this centre announced {examplesMax}, so 1 to {examplesMax} are allowed";
        }

        // One infinite number would be the whole round's mean.
        return TrainLoss is { } train && !double.IsFinite(train) ? $"the update's training loss is {train}; it must be finite"
            : GlobalLoss is { } global && !double.IsFinite(global) ? $"the loss of the received model is {global}; it must be finite"
            : GlobalAccuracy is { } accuracy && accuracy is not (>= 0 and <= 1) ? $"the accuracy of the received model is {accuracy}; it must lie in 0 to 1"
            : Score is { } score && !double.IsFinite(score.Value) ? $"the {score.By.Name()} of the received model is {score.Value}; it must be finite"
            : NamedMetrics.Validate(Metrics);
    }
}

/// <summary>What became of an update. Every update gets an answer; the sender repeats itself until it has one.</summary>
public enum UpdateAnswer
{
    Counted,

    /// <summary>Its round had closed; folded into the open round at a discounted weight.</summary>
    CountedLate,

    /// <summary>Its round had closed and policy refuses late updates.</summary>
    RefusedLate,

    /// <summary>Another update of this client for the same task was already taken.</summary>
    RefusedSecond,

    /// <summary>The client was not asked for this task, or is an older incarnation.</summary>
    RefusedUnknownTask,

    /// <summary>The body failed admission: wrong shape, NaN, out of range, or more examples claimed than announced.</summary>
    RefusedInvalid,

    /// <summary>The body is not here (any more); send it again.</summary>
    BodyMissing,
}

/// <summary>What a centre has trained before and is asked for now, so that it can be masked together with the work of others.</summary>
/// <param name="Weight">What it weighs in the sum, 1 or more.</param>
public sealed record DeferredUpdate(
    [property: Range(1, int.MaxValue)] RoundNumber Round, Sha256Digest Model, [property: Range(1, long.MaxValue)] long Weight);
