namespace FedActors.Seed.Page;

/// <summary>Committed rounds, one entry of each list a round.</summary>
internal sealed record PageRounds
{
    public required IReadOnlyList<int> Numbers { get; init; }

    /// <summary>How long each took.</summary>
    public required IReadOnlyList<double> Seconds { get; init; }

    /// <summary>Whether the run above made the round without this region; null where the federation is no region.</summary>
    public IReadOnlyList<bool>? Skipped { get; init; }

    /// <summary>How many sites were asked; null for those who may not know.</summary>
    public IReadOnlyList<int>? Asked { get; init; }

    /// <summary>How many updates count; null as above.</summary>
    public IReadOnlyList<int>? Counted { get; init; }

    /// <summary>How good the model is by the page's measure, where somebody measured it; null where nobody did in any round.</summary>
    public IReadOnlyList<double?>? Values { get; init; }
}
