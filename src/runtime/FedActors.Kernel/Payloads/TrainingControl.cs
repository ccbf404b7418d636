namespace FedActors.Core.Payloads;

/// <summary>
/// The decisions of automatic training for the next round, and all that later decisions depend on. Each round's record has
/// it, so that a new leader decides as the old one would have.
/// </summary>
/// <param name="Rows">The training rows of all sites, as far as they are known.</param>
/// <param name="SiteRows">The size of the site that holds a typical row.</param>
/// <param name="Seen">The sites that have been asked to train.</param>
internal sealed record TrainingControl(long Rows, long SiteRows, IReadOnlyList<int> Seen)
{
    /// <summary>The factor on the learning rates.</summary>
    public double Rate { get; init; } = 1;

    /// <summary>The factor on the weight decay.</summary>
    public double Decay { get; init; } = 1;

    /// <summary>The server's shortest step, as a multiple of the sites' mean update.</summary>
    public double Gain { get; init; } = 1;

    /// <summary>The largest gain; null unless a step has raised the validation loss of a user's network.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? GainLimit { get; init; }

    /// <summary>The round since which sites train on all rows and the rate falls to zero; null while the run validates.</summary>
    public int? AnnealsAfter { get; init; }

    /// <summary>
    /// Whether rounds wait for every responsive site. A slow site that counts only in some rounds biases the model, which
    /// matters once the loss no longer falls quickly.
    /// </summary>
    public bool AwaitsAll { get; init; }

    /// <summary>The last round with a validation loss; null while the run validates, and if it never has.</summary>
    [JsonIgnore]
    public int? ValidationEnd => LacksValidation ? null : AnnealsAfter;

    /// <summary>Whether the run asked for validation losses in vain.</summary>
    public bool LacksValidation { get; init; }

    /// <summary>The sites that are excluded as faulty; null if there are none.</summary>
    public IReadOnlyList<int>? Excluded { get; init; }

    /// <summary>The usual size of updates, and the sites that have exceeded it; null in a private run.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public UpdateHistory? Updates { get; init; }

    /// <summary>Whether the sites of a user's network or a linear model have shown different classes or updates.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool AreSitesUnlike { get; init; }

    /// <summary>What the first round has shown; null if its updates had nothing in common, or could not be compared.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SiteLikeness? Likeness { get; init; }

    /// <summary>The steps of a user's network at unlike sites; null if it trains all its epochs.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? OwnSteps { get; init; }

    /// <summary>The epochs of a user's network while they make up for few stated rounds; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? OwnEpochs { get; init; }

    /// <summary>Null unless the run has begun with quasi-Newton steps.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ConvexFit? Convex { get; init; }

    [JsonIgnore]
    public bool TakesConvexSteps => Convex is { Fallback: null };

    /// <summary>Null unless the sites' first updates have agreed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LongTasks? LongTasks { get; init; }

    [JsonIgnore]
    public bool TakesLongTasks => LongTasks is { End: null };

    /// <summary>The steps of the long tasks; null if the tasks are short.</summary>
    [JsonIgnore]
    public int? LongSteps => TakesLongTasks ? LongTasks!.Steps : null;

    /// <summary>Null unless the model has batch normalisation.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public StatisticsCheck? Statistics { get; init; }

    /// <summary>Null unless the run may fit the last layer to the sites' sums.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public LayerFitting? LastLayer { get; init; }

    /// <summary>
    /// Whether training continues from a fitted layer. Its large weights enlarge all gradients, so only an optimiser that
    /// normalises them can do that.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool TrainsOnFits { get; init; }

    /// <summary>The validation losses that are being collected; null if there are none.</summary>
    public ValidationSum? Pending { get; init; }

    /// <summary>Null until the first validation loss is complete.</summary>
    public ValidationHistory? History { get; init; }

    /// <summary>Null until a trained model has been scored, and once the sites train on all rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ValidationEvidence? Evidence { get; init; }

    /// <summary>The last return to an earlier model; null if there was none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ModelReturn? Return { get; init; }

    /// <summary>The last round in which the loss fell noticeably, the rates changed, or a site joined.</summary>
    public int WaitsSince { get; init; }

    /// <summary>The last round in which a site joined, first reported its loss or caught up; null if none has.</summary>
    public int? JoinedAt { get; init; }

    /// <summary>The last round that asked a site for the first time; null if the first round asked all.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? ArrivedAt { get; init; }

    /// <summary>How often the rates were lowered since the loss last fell noticeably.</summary>
    public int Plateaus { get; init; }

    /// <summary>The sites that did not count in the last round; null if there are none.</summary>
    public IReadOnlyList<MissingSite>? Missing { get; init; }

    [JsonIgnore]
    public IEnumerable<int> MissingSites => Missing?.Select(each => each.Site) ?? [];

    /// <summary>How often a returning site has prolonged the run; null if none has.</summary>
    public int? Returns { get; init; }

    /// <summary>How often one shift has taken over from another; null if none has.</summary>
    public int? Handovers { get; init; }

    /// <summary>The classes that the model has been taught, as far as the sites have listed theirs.</summary>
    public IReadOnlyList<int>? Classes { get; init; }

    /// <summary>The last round that taught a class for the first time; null if the first round taught all.</summary>
    public int? NewClassAt { get; init; }

    /// <summary>Null if no absent site needs protection.</summary>
    public Protection? Protection { get; init; }

    /// <summary>
    /// With fewer updates than this, the sum may lack a class, and the server follows only its momentum. A record keeps the
    /// number only if that has happened.
    /// </summary>
    public int? CoastsBelow { get; init; }
}

/// <param name="Cosine">The mean cosine between the updates of two of the sites.</param>
internal sealed record SiteLikeness(IReadOnlyList<int> Sites, double Cosine);

/// <param name="Since">The first of the consecutive rounds that the site has missed.</param>
internal sealed record MissingSite(int Site, int Since);

/// <summary>What release 0.6.0 recorded of a best model that absent sites had helped to validate.</summary>
/// <param name="Loss">The model's loss on those sites.</param>
/// <param name="Bar">The loss on the present sites below which another model replaces it.</param>
internal sealed record BestGuard(IReadOnlyList<int> Sites, double Loss, double Bar);

/// <summary>The weighted validation losses of some sites, added up over some rounds.</summary>
internal sealed record ValidationSum(IReadOnlyList<int> Sites, double Total, double Weight, int Rounds)
{
    [JsonIgnore]
    public double Loss => Total / Weight;
}

/// <summary>What a run remembers of its pooled validation losses.</summary>
/// <param name="Sites">The sites behind the last loss.</param>
/// <param name="Absent">The sites behind an earlier loss, but not the last.</param>
/// <param name="Mark">The loss at the last noticeable fall.</param>
internal sealed record ValidationHistory(
    IReadOnlyList<int> Sites, IReadOnlyList<int> Absent, double First, double Last, double Best, double Mark)
{
    // Only release 0.6.0 wrote these three. Its records need them to keep their hashes.
    public double? Weight { get; init; }

    public double? Margin { get; init; }

    public BestGuard? Guard { get; init; }
}
