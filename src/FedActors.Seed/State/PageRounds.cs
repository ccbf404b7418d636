namespace FedActors.Seed.State;

/// <summary>Committed rounds as parallel lists with one entry per round.</summary>
internal sealed record PageRounds
{
    public required IReadOnlyList<int> Numbers { get; init; }

    /// <summary>The duration of each round.</summary>
    public required IReadOnlyList<double> Seconds { get; init; }

    /// <summary>
    /// For each round, whether the parent run completed the round without this region. Null if the federation is not a region.
    /// </summary>
    public IReadOnlyList<bool>? Skipped { get; init; }

    /// <summary>The number of selected sites in each round. Sent to operators only.</summary>
    public IReadOnlyList<int>? Asked { get; init; }

    /// <summary>The number of updates that were aggregated in each round. Sent to operators only.</summary>
    public IReadOnlyList<int>? Counted { get; init; }

    /// <summary>How many of the aggregated updates were late ones from earlier rounds. Sent to operators only.</summary>
    public IReadOnlyList<int>? Carried { get; init; }

    /// <summary>The seconds between each round and the one before, in which automatic pacing may wait for a straggler.</summary>
    public required IReadOnlyList<double> Waits { get; init; }

    /// <summary>The value of the chart's metric for each round in which it was measured. Null if the run has no metric.</summary>
    public IReadOnlyList<double?>? Values { get; init; }
}
