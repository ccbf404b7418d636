using FedActors.Actors;

namespace FedActors.Seed.Runs;

/// <summary>The services that all runs of a seed node share for the lifetime of the process.</summary>
internal sealed record SeedServices
{
    public required SeedOptions Options { get; init; }

    public required FederationStore Store { get; init; }

    public required SeedIncarnation Self { get; init; }

    /// <summary>The address at which nodes reach this seed node.</summary>
    public required string Address { get; init; }

    public required ActorTree Tree { get; init; }

    public required LaneRouter Router { get; init; }

    public required SeedState State { get; init; }

    public required SiteDirectory Sites { get; init; }

    public required Func<Instant> Clock { get; init; }

    /// <summary>Opens the lookup of site certificates that secure aggregation uses.</summary>
    public required Func<ISiteBook> OpenBook { get; init; }

    /// <summary>The identity that countersigns receipts; null if the kit cannot sign.</summary>
    public required ISiteTrust? Identity { get; init; }

    public required RegisteredKinds Kinds { get; init; }

    public required IRunResults Results { get; init; }

    /// <summary>Gives up the lease of the given epoch, with a reason.</summary>
    public required Action<Epoch, string> Resign { get; init; }
}

/// <summary>The changes to runs that only the leader can make.</summary>
internal interface IRunKeeper
{
    IEnumerable<Alarm> Alarms { get; }

    /// <summary>Reads the store and the roster without waiting for the next poll.</summary>
    void PollNow();

    /// <summary>Reopens a declined, failed or expired run. Returns false if it has not released its sites yet.</summary>
    Task<bool> ResumeAsync(string run, string by);

    /// <summary>Ends a waiting run as if its limit had passed. Has no effect if the run has stopped waiting.</summary>
    Task EndWaitAsync(string run, string by);

    /// <summary>Deletes an ended run's models and results. Returns false if it has not released its sites yet.</summary>
    Task<bool> DeleteAsync(string run, string by);
}

/// <summary>Settles and reports what an ended run delivers.</summary>
internal interface IRunResults
{
    /// <summary>
    /// Returns the end of a run that was cut short or has lost a revoked site, with what follows from it. It may start a refit.
    /// </summary>
    LifecycleState.Ended Conclude(RunRecord record, FederationOptions run);

    /// <summary>Logs the scores of a model and warnings about it. Called after any secure aggregation of the scores.</summary>
    void SayEnded(string run);

    /// <summary>
    /// Logs the last model's metrics. Called when all sites have evaluated the model, just before the process exits.
    /// </summary>
    void SayJudged(string run);
}
