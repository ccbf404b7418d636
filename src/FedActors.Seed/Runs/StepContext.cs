namespace FedActors.Seed.Runs;

/// <summary>All that a run's steps can do: ask the sites, run rounds, store, read the clock, and report.</summary>
internal sealed class StepContext(PlannedRun plan)
{
    public string Name => Options.Name;

    /// <summary>The run as it was submitted.</summary>
    public PlannedRun Plan => plan;

    /// <summary>The run's options, with the defaults that apply to its sites' data.</summary>
    public FederationOptions Options { get; private set; } = plan.Options;

    public RunRecord Record => Progress.Record!;

    /// <summary>How the run has ended; null until the leader's actor knows.</summary>
    public RunEnd? End { get; set; }

    /// <summary>Null until the run has ended, and if it has no round.</summary>
    public AwaitedSites? Scoring { get; set; }

    public required StepSites Sites { get; init; }

    public required RunAggregator Rounds { get; init; }

    public required FederationStore Store { get; init; }

    /// <summary>Writes what the store fences, and gives up the lease.</summary>
    public required StepLease Lease { get; init; }

    /// <summary>The time that records state.</summary>
    public required Func<Instant> Clock { get; init; }

    /// <summary>Measures durations.</summary>
    public required TimeProvider Time { get; init; }

    /// <inheritdoc cref="RoundPorts.Standstills"/>
    public required Func<IReadOnlyList<Standstill>> Standstills { get; init; }

    public required RunProgress Progress { get; init; }

    public required ILogger Log { get; init; }

    /// <summary>Sets the options that the steps use, the status shows and the exporters receive.</summary>
    public void Use(FederationOptions options) => Lease.WhileLeading(() =>
    {
        Options = options;
        Progress.Use(options.Run);
        Progress.Exports.Begin(new ExportedRun
        {
            Options = options,
            NameOf = Sites.NameOf,
            Read = (from, countMax) => Lease.OpenJournal().Read(options.Run.RunId, from, countMax),
            ReadsEveryRound = true,
        });
    });

    /// <summary>Updates the run's status from its stored state.</summary>
    public void ShowStored(RoundRecord? last, RunWish desired) =>
        Progress.Resume(Lease.Epoch, last, desired, last is null ? StoredEnds.BudgetOf(Store, Options.Run)?.Epsilon : null);
}
