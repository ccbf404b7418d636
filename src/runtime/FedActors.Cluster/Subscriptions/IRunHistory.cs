namespace FedActors.Cluster.Subscriptions;

/// <summary>A seed node's view of the runs. Thread-safe.</summary>
internal interface IRunHistory
{
    /// <summary>A number that changes each time this seed node becomes leader; null while it is not the leader.</summary>
    long? Term { get; }

    /// <summary>
    /// A value that changes whenever a run starts or ends on this seed node. Reading it does not access the store.
    /// </summary>
    string Revision { get; }

    /// <summary>Returns the site's name, or null if the run's selection of sites is secret.</summary>
    string? SiteName(string run, ClientId client);

    /// <summary>Reads all runs from the store, oldest first.</summary>
    IReadOnlyList<ListedRun> Runs();

    /// <summary>Reads the commits after the given round from the store, in order.</summary>
    IEnumerable<ModelCommitted> Commits(string run, int afterRound, int countMax);
}
