namespace FedActors.Federation.InProcess;

/// <summary>
/// Trains a whole federation in this process, on all cores. The same options give the same model, bit for bit, at any number of threads,
/// as long as rounds wait for their whole cohort.
/// </summary>
internal static class InProcessFederation
{
    /// <summary>Starts the run, or goes on after the journal's last round, and returns when it is over.</summary>
    /// <param name="journal">Committed rounds; the caller owns it.</param>
    /// <param name="models">Global models; the caller owns it.</param>
    /// <param name="stop">Ends the run within two seconds; committed rounds stay.</param>
    /// <param name="contributions">Says what each centre's updates were worth; null where nobody asks.</param>
    /// <exception cref="Core.MalformedInputException">The journal is that of another run or configuration, or lacks its model.</exception>
    public static RunEnd Run(
        FederationOptions options, FederatedTask task, ILocalJournal journal, IModelStore models, RunLog log, CancellationToken stop,
        ContributionMeter? contributions = null) => Run(ActorTree.Local, options, task, journal, models, log, contributions, stop);

    /// <summary>Plays a run in memory, so that its code is compiled. It starts no actor system: a member has only the cluster's.</summary>
    public static void Rehearse(string settings, CancellationToken stop)
    {
        FederationOptions options = FederationReader.ReadText(settings, "rehearsal");
        Run(new ActorTree(), options, FederatedTaskFactory.Create(options), new MemoryJournal(), new MemoryModelStore(), new RunLog(() => 0),
            contributions: null, stop);
    }

    private static RunEnd Run(
        ActorTree tree, FederationOptions options, FederatedTask task, ILocalJournal journal, IModelStore models, RunLog log,
        ContributionMeter? contributions, CancellationToken stop)
    {
        LocalCentre CentreOf(ClientId client)
        {
            var centre = new LocalCentre(task.TrainerOf(client)) { Strategies = options.Strategy.Catalogue };
            return task.Strategy.NeedsMemory(options.Run.Local) || options.Run.SitesKeepState
                ? centre with { Memory = journal.MemoryOf(client) } : centre;
        }

        var sites = new InProcessSites(task.Centres, task.ExamplesOf, CentreOf, options.ThreadCount) { Clients = options.Clients };
        using var host = new InProcessHost(options.Run.ForModel(task.Shape.Dimension), sites, journal);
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
            },
        };
        return host.Run(tree, ports, options.Configuration, stop);
    }
}
