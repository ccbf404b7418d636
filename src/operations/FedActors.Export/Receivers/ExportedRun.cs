namespace FedActors.Export.Receivers;

/// <summary>A run that this process leads and whose metrics it exports to receivers such as MLflow or TensorBoard.</summary>
internal sealed class ExportedRun
{
    public required FederationOptions Options { get; init; }

    /// <summary>Returns the name of the site with the given client ID.</summary>
    public Func<ClientId, string> NameOf { get; init; } = client => $"{client}";

    /// <summary>
    /// Reads committed rounds, given the first round and a maximum count. Receivers call this function on their own threads to
    /// catch up on missed rounds.
    /// </summary>
    public Func<int, int, IReadOnlyList<RoundRecord>> Read { get; set; } = (_, _) => [];

    /// <summary>
    /// Whether <see cref="Read"/> also returns the rounds that this process commits. If not, those rounds are kept in memory
    /// until the receivers have accepted them.
    /// </summary>
    public bool ReadsEveryRound { get; init; }

    /// <summary>Whether the records' timestamps are in simulated time.</summary>
    public bool IsVirtualTime { get; init; }

    /// <summary>
    /// Whether metrics are exported per round. False for boosted trees, whose series have one step per iteration.
    /// </summary>
    internal bool ExportsRounds => !Options.Kind.CountsIterations;

    /// <summary>The time at which this process started or resumed the run.</summary>
    internal DateTimeOffset StartedAt { get; } = TimeProvider.System.GetUtcNow();

    /// <summary>The digest of the best model, if the run tracks its best model and this process has committed a round.</summary>
    internal Sha256Digest? Best { get; set; }

    /// <summary>
    /// Whether participation may be exported per site. Central differential privacy requires that participation stays secret.
    /// </summary>
    internal bool TellsSites => Options.Run.Privacy?.Mechanism != PrivacyMechanism.Central;

    /// <summary>Whether an earlier process may have exported part of this run.</summary>
    internal bool IsContinued
    {
        get => field && Identity is not null;
        set;
    } = true;

    /// <summary>
    /// The hash of the run's first journal record, which identifies the run regardless of its name. Null before the first
    /// commit.
    /// </summary>
    internal Sha256Digest? Identity
    {
        get => field ??= Read(1, 1) is [var first, ..] ? first.Hash : null;
        set;
    }
}
