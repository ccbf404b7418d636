namespace FedActors.Simulation.Scenarios;

/// <summary>
/// Trains a scenario's model at one site that has all rows. It keeps the run's local training and its choice of the best
/// model, and leaves out whatever only a federation needs, such as a strategy, masks, compression and deadlines.
/// </summary>
internal static class PooledTraining
{
    /// <summary>Returns the run with the real sites, which score its model. Returns null if the rows cannot be pooled.</summary>
    /// <param name="timedRounds">The rounds that stand for the run's time budget, if it has one.</param>
    public static UnscoredRun? Train(Scenario scenario, int timedRounds, RunLog log, CancellationToken stop)
    {
        FederatedTask federated = scenario.Federated;
        if (PooledSite.Create(federated) is not { } site)
        {
            return null;
        }

        RunOptions run = Simplify(scenario.Run, federated.Centres, timedRounds);
        FederationOptions options = scenario.Options with
        {
            Run = run, Rehearsed = [], Strategy = run.Local.GradientOnly ? scenario.Options.Strategy : new(),
        };
        FederatedTask scoring = federated.WithStrategyOf(options);
        var world = new ClusterOptions
        {
            Run = run, Client = scenario.Cluster.Client, Threads = scenario.Threads, Leadership = scenario.Cluster.Leadership,
            PermitsOwnSums = scenario.Cluster.PermitsOwnSums,
        };
        var pooled = new Scenario(options, world, scoring with { Sites = site, Centres = 1, Declining = [], SiteNames = null });
        UnscoredRun trained = ScenarioRun.Train(pooled, [log], wantsContributions: false, stop)[0];
        return trained with { Task = scoring, NameOf = scenario.NameOf, Shares = null, Personal = null };
    }

    private static RunOptions Simplify(RunOptions run, int sites, int timedRounds) => new()
    {
        RunId = run.RunId,
        Seed = run.Seed,
        RoundsMax = run.TimeBudget is null ? run.RoundsMax : timedRounds,
        CohortSize = 1,
        Population = 1,
        Deadline = TimeSpan.FromDays(1),
        SilenceMax = run.SilenceMax,
        HeartbeatInterval = run.HeartbeatInterval,
        ExamplesMax = run.ExamplesMax,
        Automatic = run.Automatic,
        ServerSchedule = run.ServerSchedule,
        TargetAccuracy = run.TargetAccuracy,
        TargetLoss = run.TargetLoss,
        Target = run.Target,
        BestBy = run.BestBy,
        BestMetric = run.BestMetric,
        BestDirection = run.BestDirection,
        Patience = run.Patience,
        SitesKeepState = run.SitesKeepState,
        TrainsAssembly = run.TrainsAssembly,
        Local = run.Local with
        {
            // The one site takes the steps of all.
            StepsMax = run.Local.GradientOnly ? run.Local.StepsMax : int.CreateSaturating((long)run.Local.StepsMax * sites),
            Strategy = null,
            Compression = UpdateCompression.None,
            ClipNorm = null,
            TellWithinClip = false,
        },
    };
}
