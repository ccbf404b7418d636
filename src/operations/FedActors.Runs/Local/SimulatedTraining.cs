namespace FedActors.Runs.Local;

/// <summary>Trains with the simulated network and faults that the scenario describes.</summary>
internal sealed class SimulatedTraining(Scenario scenario, bool measuresContributions) : TrainingBackend
{
    public override FederationOptions Options { get; } = scenario.Options with { Run = scenario.Run };

    public override FederatedTask Task => scenario.Federated;

    public override bool IsVirtualTime => true;

    public override string? PartitionSvg => scenario.PartitionSvg;

    public override IEnumerable<string> FleetLines => scenario.FleetLines;

    public override IReadOnlyList<FleetSite> Fleet => scenario.Cluster.Fleet.Sites;

    public bool HasRegions => scenario.Cluster.Regions > 0;

    public override UnscoredRun Train(RunLog log, CancellationToken stop)
    {
        Task.Rest?.Fetch();
        return ScenarioRun.Train(scenario, [log], measuresContributions, stop)[0];
    }

    public override void Dispose() => Task.Processes?.Dispose();

    public override (RunEnd End, ModelVector? Model) TrainFold(FederatedTask fold, RunLog log, CancellationToken stop)
    {
        UnscoredRun trained = ScenarioRun.Train(scenario.With(fold), [log], wantsContributions: false, stop)[0];
        return (trained.End, trained.Model);
    }
}
