namespace FedActors.Runs.Local;

/// <summary>
/// A run in this process or in the simulator. It loads its data and advances only while its caller waits, so it needs no thread
/// of its own. A resumed run reports only its new rounds.
/// </summary>
internal abstract class LocalRunHandle : RunHandle
{
    private readonly CancellationTokenSource _stop = new();
    private int _lastRound;

    public Func<ClientId, string> NameSite { get; set; } = site => $"site {site.Value}";

    /// <summary>Whether the result waits until each site has fitted a model on its own rows, for comparison.</summary>
    public bool ComparesSites { get; set; } = true;

    /// <summary>Whether a run in rounds computes the sites' personalised models before its trainers end.</summary>
    public bool KeepsPersonalModels { get; set; }

    /// <summary>The order in which a round lists its sites; null for that of their numbers.</summary>
    protected Func<ClientId, int>? RankSite { get; set; }

    public override void Stop(CancellationToken cancellation = default) => _stop.Cancel();

    public override void Pause(CancellationToken cancellation = default) => throw Refuse("paused");

    public override void Resume(int? membersMin = null, int? uploadsMin = null, CancellationToken cancellation = default) =>
        throw Refuse("paused and resumed");

    public override Steering Steer(Steering change, CancellationToken cancellation = default) => throw Refuse("steered");

    /// <summary>Returns a source that is cancelled with the token, or by <see cref="Stop"/>.</summary>
    protected CancellationTokenSource LinkToStop(CancellationToken cancellation) =>
        CancellationTokenSource.CreateLinkedTokenSource(cancellation, _stop.Token);

    /// <summary>Passes on a committed round, unless a new leader repeats it after a failover.</summary>
    protected void ReportRound(RunEvent happened, Action<RoundRow>? onRound)
    {
        if (happened is RunEvent.RoundCommitted { Record: var record } && record.Round.Value > _lastRound)
        {
            _lastRound = record.Round.Value;
            onRound?.Invoke(RoundRow.Of(record) with
            {
                NamedMetrics = record.Metrics.Named.ByLabel(),
                Sites = RoundSites.List(record, NameSite, RankSite),
            });
        }
    }

    protected static UsageException RefuseMissingModel() =>
        new("the run has no model. Wait for its end, and check that it has finished.");

    private static UnsupportedByRunnerException Refuse(string operation) =>
        new($"only a run on a cluster can be {operation}. A run in this process or in the simulator can only be stopped.");
}
