namespace FedActors.Core.Rounds;

/// <summary>The run-level state and settings that a round needs.</summary>
/// <param name="Strategy">Determines the weight of each update.</param>
/// <param name="Epoch">This aggregator's fencing token.</param>
/// <param name="Previous">Hash of the last committed record.</param>
internal sealed record RoundSetting(
    RoundOptions Options,
    IUpdateWeighting Strategy,
    Epoch Epoch,
    Sha256Digest Configuration,
    Sha256Digest Previous)
{
    /// <summary>The last committed round.</summary>
    public RoundNumber Committed { get; init; }

    /// <summary>
    /// The digests that are sent to nodes so that they can compute the last committed record's hash; null before the first
    /// round and for records in format 1.
    /// </summary>
    public RecordLink? Link { get; init; }

    /// <summary>The best committed model; null if there is none yet or the run does not track one.</summary>
    public BestModel? Best { get; init; }

    /// <summary>The last committed record, if it has a <see cref="RoundEncoding"/>.</summary>
    internal RoundRecord? Encoded { get; init; }

    /// <summary>The last committed decisions of automatic training.</summary>
    internal TrainingControl? Control { get; init; }

    /// <inheritdoc cref="RoundRecord.Added"/>
    internal IReadOnlyList<AddedWord>? Added { get; init; }

    /// <summary>The bound on an update's norm in this round; the sum protocol may adapt it.</summary>
    public double ClipNorm { get; init; } = Options.ClipNorm;

    /// <summary>
    /// The round rules. A single instance is used for the whole run, because the rules may keep state between rounds.
    /// </summary>
    internal RoundRules Rules { get; } = Options.CreateRules();

    /// <summary>Returns the state and settings for the round that follows the given committed record.</summary>
    public RoundSetting After(RoundRecord committed) => this with
    {
        Committed = committed.Round,
        Previous = committed.Hash,
        Link = committed.Link,
        Added = committed.Added,
        Best = committed.Best,
        Control = committed.Control,
        Encoded = committed.Encoding is null ? null : committed,
        ClipNorm = committed.Privacy?.NextClipNorm ?? ClipNorm,
    };

    /// <summary>
    /// Returns an update's weight in the sum, with its example count capped. A late update's weight is divided by sqrt(1 +
    /// staleness), with a minimum of 1. In an asynchronous run, only staleness determines the weight.
    /// Automatic pacing applies no discount, because it bounds the staleness and must keep slow sites in the model.
    /// </summary>
    /// <remarks>
    /// The discount is the polynomial function with exponent 1/2 from C. Xie, S. Koyejo, I. Gupta, "Asynchronous federated
    /// optimization", 2019. The result is rounded down to an integer weight.
    /// </remarks>
    public long WeightOf(long examples, int staleness = 0) =>
        Options.Versions?.WeightOf(staleness, Options.FullWeight)
        ?? Math.Max(1, (long)(Options.WeightOf(Strategy, examples) / (Options.IsAutoPaced ? 1 : Math.Sqrt(1 + staleness))));
}
