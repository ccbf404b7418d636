namespace FedActors.Simulation.Scenarios;

/// <summary>The trials of a model that trains in rounds.</summary>
internal sealed class RoundFaultTrials(CancellationToken stop) : IFaultTrials
{
    private readonly PolicyTrials _trials = new(stop) { ScoresExported = true };

    public string WhyNotPooled => "There is no pooled training, because only the script can read the sites' examples.";

    public int[] Contributing =>
        [.. Enumerable.Range(0, Task.Centres).Where(site => Task.ExpectedExamplesOf(new ClientId(site)) > 0)];

    private FederatedTask Task => _trials.Last.Federated;

    public (FederationOptions Options, ClusterOptions World) Read(ComparedPolicy job)
    {
        job.RequireData();
        ScenarioRunOptions run = Scenario.ReadRuns(job.Path, job.Overrides)[0];
        return (run.Options, run.Cluster);
    }

    public string NameSite(int site) => _trials.Last.NameSite(site);

    public PolicyRun Simulate(ComparedPolicy job, Action<TrialProgress> advanced) =>
        _trials.Simulate(job.Path, job.Overrides, advanced);

    public PolicyRun? SimulatePooled(int timedRounds, Action<TrialProgress> advanced) =>
        _trials.SimulatePooled(timedRounds, advanced);

    public void Dispose() => _trials.Dispose();
}
