namespace FedActors.Federation.InProcess;

/// <summary>
/// Trains a whole federation in this process, on all cores. The same options produce a bit-identical model for any number of
/// threads, provided that every round waits for its whole cohort.
/// </summary>
internal static class InProcessFederation
{
    /// <summary>Starts the run, or resumes it after the last round in the journal, and returns when the run has ended.</summary>
    /// <param name="journal">The journal of committed rounds. The caller owns it.</param>
    /// <param name="models">The store of global models. The caller owns it.</param>
    /// <param name="stop">Stops the run within two seconds. Committed rounds are kept.</param>
    /// <param name="contributions">Measures each site's contribution; null if contributions are not measured.</param>
    /// <exception cref="Core.MalformedInputException">
    /// The journal belongs to another run or configuration, or its model is missing.
    /// </exception>
    public static RunEnd Run(
        FederationOptions options, FederatedTask task, ILocalJournal journal, IModelStore models, RunLog log, CancellationToken stop,
        ContributionMeter? contributions = null)
    {
        LocalCentre CentreOf(ClientId client)
        {
            var centre = new LocalCentre(task.TrainerOf(client)) { Strategies = options.Strategy.Catalogue };
            return task.Strategy.NeedsMemory(options.Run.Local) || options.Run.CodeNeedsMemory
                ? centre with { Memory = journal.MemoryOf(client) } : centre;
        }

        bool permitsOwnSums = options.Rehearsed.All(site => site.Rules.PermitsOwnSumsInTraining);
        Capabilities Describe(int site) => new(Cores: 1, MemoryBytes: 0, Trainers: [])
        {
            PermitsOwnSums = permitsOwnSums, SendsClassSums = permitsOwnSums,
            Classes = Capabilities.ListClasses(task.CountClasses(new ClientId(site)), FederationOptions.CellMinDefault),
        };

        // No site is ever absent here, so only a network in a trainer process needs the sites' classes.
        bool listsClasses =
            options.Run.Automatic is { WhyNotValidated: null } and ({ Family: ModelFamily.Own } or { FitsLastLayer: true });
        Capabilities[] described = listsClasses ? [.. Enumerable.Range(0, task.Centres).Select(Describe)] : [];
        var sites = new InProcessSites(task.Centres, task.ExamplesOf, CentreOf, options.ThreadCount)
        {
            Clients = options.Clients, CapabilitiesOf = site => described.ElementAtOrDefault(site.Value),
        };
        using InProcessLead? lead = task.Processes?.Ready.NeedsServer == true ? new(options, task, journal, models) : null;
        RunOptions run = options.Run.ForModel(task.Shape) with { IsLedByApp = lead is not null };
        using var host = new InProcessHost(run, sites, journal);
        host.RequireConfiguration(options.Configuration);
        log.SetOrigin(host.Clock.Now());
        log.SetMembers(task.Centres);
        log.Recall(journal.Read(options.Run.RunId));
        ModelShape? serverShape = SharedLayout.ServerOf(SharedLayout.ModelOf(task.Shape).Dimension, task.Strategy);
        AggregatorPorts ports = host.Ports(models, task.Strategy, () => task.InitialModel) with
        {
            ServerVectors = serverShape is null ? null : journal.OpenServerVectors(serverShape),
            Evaluator = contributions ?? task.Evaluator,
            Folded = contributions is null ? null : contributions.Take,
            Observe = (now, happened) =>
            {
                contributions?.Observe(happened);
                log.Observe(now, happened);
                lead?.Observe(happened);
            },
        };
        return host.Run(ports, options.Configuration, stop, lead is null ? null : lead.Start);
    }
}
