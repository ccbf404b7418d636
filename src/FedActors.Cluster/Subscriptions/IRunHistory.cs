namespace FedActors.Cluster.Subscriptions;

/// <summary>What a seed knows of the runs. Safe for many threads.</summary>
internal interface IRunHistory
{
    /// <summary>A number that differs each time that this seed takes the lead; null while it does not lead.</summary>
    long? Term { get; }

    /// <summary>A text that changes when a run begins or ends here. It is taken from memory.</summary>
    string Revision { get; }

    /// <summary>The site's name; null if nobody may know which sites that run asks.</summary>
    string? SiteName(string run, ClientId client);

    /// <summary>All runs, the oldest first. Reads the store.</summary>
    IReadOnlyList<ListedRun> Runs();

    /// <summary>The commits after that round, in order. Reads the store.</summary>
    IEnumerable<ModelCommitted> Commits(string run, int afterRound, int countMax);
}
