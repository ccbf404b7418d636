namespace FedActors.Simulation.Scenarios;

/// <summary>Simulates and scores the runs of a <see cref="FaultComparison"/> for one kind of model.</summary>
internal interface IFaultTrials : IDisposable
{
    /// <summary>A sentence for the report, if <see cref="SimulatePooled"/> returns null.</summary>
    string WhyNotPooled { get; }

    /// <summary>The sites of the latest run whose rows it can use.</summary>
    int[] Contributing { get; }

    /// <summary>Returns the job's options, with its number of sites, and the world with all of its stated faults.</summary>
    /// <exception cref="UsageException">The job has no model that could be scored.</exception>
    (FederationOptions Options, ClusterOptions World) Read(ComparedPolicy job);

    /// <summary>Names a site of the latest run, by the number that its cues use.</summary>
    string NameSite(int site);

    PolicyRun Simulate(ComparedPolicy job, Action<TrialProgress> advanced);

    /// <inheritdoc cref="PolicyTrials.SimulatePooled"/>
    PolicyRun? SimulatePooled(int timedRounds, Action<TrialProgress> advanced);
}
