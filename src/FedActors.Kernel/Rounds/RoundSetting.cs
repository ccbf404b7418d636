namespace FedActors.Core.Rounds;

/// <summary>What a round takes from its run and does not decide itself.</summary>
/// <param name="Strategy">What an update weighs.</param>
/// <param name="Epoch">This aggregator's fencing token.</param>
/// <param name="Previous">Hash of the last committed record.</param>
public sealed record RoundSetting(
    RoundOptions Options,
    IUpdateWeighting Strategy,
    Epoch Epoch,
    Sha256Digest Configuration,
    Sha256Digest Previous)
{
    /// <summary>The last committed round.</summary>
    public RoundNumber Committed { get; init; }

    /// <summary>
    /// What nodes are told of the last committed record; null before the first, and where that has a hash of another kind.
    /// </summary>
    public RecordLink? Link { get; init; }

    /// <summary>The best committed model; null where there is none yet, or the run keeps none.</summary>
    public BestModel? Best { get; init; }

    /// <summary>The bound on an update's norm in this round; the sum protocol may adapt it.</summary>
    public double ClipNorm { get; init; } = Options.ClipNorm;

    /// <summary>One instance for the whole run: it may learn from round to round.</summary>
    internal RoundRules Rules { get; } = Options.CreateRules();

    /// <summary>What the next round takes once this record is committed.</summary>
    public RoundSetting After(RoundRecord committed) => this with
    {
        Committed = committed.Round,
        Previous = committed.Hash,
        Link = committed.Link,
        Best = committed.Best,
        ClipNorm = committed.Privacy?.NextClipNorm ?? ClipNorm,
    };

    /// <summary>
    /// The weight of an update in the sum, for no more examples than any centre may count with. A late one weighs its share over
    /// the square root of 1 + how many rounds it is late, at least 1; where versions take the place of rounds, staleness alone
    /// decides.
    /// </summary>
    /// <remarks>
    /// The discount is the polynomial one with exponent 1/2 of C. Xie, S. Koyejo, I. Gupta, "Asynchronous federated
    /// optimization", 2019, rounded down to an integer weight.
    /// </remarks>
    public long WeightOf(long examples, int staleness = 0) =>
        Options.Versions?.WeightOf(staleness, Options.FullWeight)
        ?? Math.Max(1, (long)(Options.WeightOf(Strategy, examples) / Math.Sqrt(1 + staleness)));
}
