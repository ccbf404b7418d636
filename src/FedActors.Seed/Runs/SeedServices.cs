using FedActors.Actors;

namespace FedActors.Seed.Runs;

/// <summary>What all runs of a seed share, for as long as its process lives.</summary>
internal sealed record SeedServices
{
    public required SeedOptions Options { get; init; }

    public required FederationStore Store { get; init; }

    public required SeedIncarnation Self { get; init; }

    /// <summary>Where nodes reach this seed.</summary>
    public required string Address { get; init; }

    public required ActorTree Tree { get; init; }

    public required LaneRouter Router { get; init; }

    public required Func<Instant> Clock { get; init; }

    /// <summary>Opens a book of the sites in a cohort that masks its updates.</summary>
    public required Func<ISiteBook> OpenBook { get; init; }

    /// <summary>Countersigns receipts; null if the kit cannot sign.</summary>
    public required ISiteTrust? Identity { get; init; }

    public required IRunResults Results { get; init; }

    /// <summary>Gives up the lease of that epoch, for that reason.</summary>
    public required Action<Epoch, string> Resign { get; init; }
}

/// <summary>Reports how good the model of a run is that has ended.</summary>
internal interface IRunResults
{
    /// <summary>Called after the run's masked scores, if any, are added up.</summary>
    void WarnOfLeak(string run);

    /// <summary>Called when all sites have evaluated the last model, just before this process ends.</summary>
    void SayJudged(string run);
}
