namespace FedActors.Simulation.Cluster;

/// <summary>
/// The state that one seed node process holds for one run: the sites' sessions and, while the seed node is the leader, the
/// run's aggregator.
/// </summary>
internal sealed class SeedLane
{
    /// <summary>
    /// The number of recent aggregators to keep track of, because they may still have work in progress. Older aggregators have
    /// finished all their work.
    /// </summary>
    private const int AggregatorsMax = 3;

    private readonly List<AggregatorProcess> _aggregators = [];

    public SeedLane(SeedProcess seed, SimulatedRun run)
    {
        (Seed, Run) = (seed, run);
        Hub = new SessionHub(this);
    }

    public SeedProcess Seed { get; }

    public SimulatedRun Run { get; }

    public SessionHub Hub { get; }

    public UpdateStore UpdateStore => Seed.Host.UpdateStores[Run.Index];

    /// <summary>The aggregator of the seed node's current epoch; null if the seed node is not leading this run.</summary>
    public AggregatorProcess? Aggregator { get; private set; }

    /// <summary>Starts, notifies or stops the run's aggregator, according to the run's state in the store.</summary>
    public void Refresh(Epoch epoch)
    {
#if FEDACTORS_PLANTED_BUG
        if (PlantedState() is { } planted && Aggregator is not null && !Run.IsClosed) { Aggregator.Request(planted); return; }
#endif
        if (Aggregator is null && Run.NeedsAggregator)
        {
            Start(epoch);
        }
        else if (Run.IsClosed)
        {
            StepDown("the run has ended");
        }
        else
        {
            Aggregator?.Request(Run.DesiredState);
        }
    }

    public void StepDown(string reason)
    {
        AggregatorProcess? stale = Aggregator;
        Aggregator = null;
        stale?.StepDown(reason);
        Hub.Close();
    }

    public void Kill()
    {
        _aggregators.ForEach(aggregator => aggregator.Kill());
        Hub.Close();
    }

    public void Pause() => _aggregators.ForEach(aggregator => aggregator.Pause());

    public void Resume() => _aggregators.ForEach(aggregator => aggregator.Resume());

    /// <summary>
    /// Called when an aggregator was fenced or cannot use the store. The seed node then gives up the lease, and with it the
    /// leadership of all runs.
    /// </summary>
    public void OnAggregatorGone(AggregatorProcess aggregator, string reason)
    {
        _aggregators.Remove(aggregator);
        if (Seed.IsAlive && !Run.IsClosed)
        {
            Seed.Post(new LeadershipInput.Resigned(aggregator.Epoch, reason));
        }
    }

    private void Start(Epoch epoch)
    {
        Aggregator = Run.StartAggregator(this, epoch);
        _aggregators.Add(Aggregator);
        if (_aggregators.Count > AggregatorsMax)
        {
            _aggregators.RemoveAt(0);
        }
    }
#if FEDACTORS_PLANTED_BUG

    private RunWish? PlantedState() => PlantedBugs.Selected switch
    {
        PlantedBug.PauseHoldsAllRuns when Run.Cluster.RunsUnderWay.Any(run => run.DesiredState == RunWish.Pause) => RunWish.Pause,
        PlantedBug.FailureStopsAllRuns when Run.Cluster.Runs.Any(run => run.End?.Reason == RunEndReason.Failed) => RunWish.Stop,
        _ => null,
    };
#endif
}
