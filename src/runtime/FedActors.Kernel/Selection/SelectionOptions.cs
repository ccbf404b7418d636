namespace FedActors.Core.Selection;

internal sealed record SelectionOptions
{
    public SelectionKind Kind { get; init; }

    /// <summary>
    /// The number of candidates that <see cref="SelectionKind.PowerOfChoice"/> samples per selected site (d/m in the paper),
    /// from 1 to 1000.
    /// </summary>
    public double PowerOfChoiceCandidates { get; init; } = 2;

    /// <summary>The number of candidates that <see cref="SelectionKind.Fedcs"/> samples per selected site, 1 to 1000.</summary>
    public double FedcsCandidates { get; init; } = 2;

    public OortOptions Oort { get; init; } = new();

    /// <summary>A user's selection, which replaces <see cref="Kind"/>; null for a built-in one.</summary>
    internal OwnSelection? Own { get; init; }

    /// <summary>Whether selection depends on the sites' reported losses.</summary>
    public bool NeedsLosses => Kind is SelectionKind.PowerOfChoice or SelectionKind.Oort || Own is { SeesLosses: true };

    /// <summary>Whether selection depends on the sites' task durations.</summary>
    public bool NeedsTimes => Kind is SelectionKind.Oort or SelectionKind.Fedcs;

    /// <summary>Whether selection needs the history of committed rounds.</summary>
    public bool Learns => NeedsLosses || NeedsTimes || Own is not null;
}

/// <summary>The method that selects a round's cohort.</summary>
internal enum SelectionKind
{
    /// <summary>Poisson sampling if the run uses client-level privacy with central noise; otherwise uniform sampling.</summary>
    Auto,

    /// <summary>A fixed-size cohort, sampled uniformly.</summary>
    Uniform,

    /// <summary>Each site is sampled independently with the same probability, so cohort sizes vary.</summary>
    Poisson,

    /// <summary>The sites with the highest loss among a random set of candidates.</summary>
    PowerOfChoice,

    /// <summary>The sites with the highest statistical utility, penalised for slowness.</summary>
    Oort,

    /// <summary>The sites expected to finish first among a random set of candidates.</summary>
    Fedcs,
}
