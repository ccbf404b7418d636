namespace FedActors.Core.Selection;

public sealed record SelectionOptions
{
    public SelectionKind Kind { get; init; }

    /// <summary>d/m: how many candidates <see cref="SelectionKind.PowerOfChoice"/> draws for each one asked, 1 to 1000.</summary>
    public double PowerOfChoiceCandidates { get; init; } = 2;

    /// <summary>How many candidates <see cref="SelectionKind.Fedcs"/> draws for each one asked, 1 to 1000.</summary>
    public double FedcsCandidates { get; init; } = 2;

    public OortOptions Oort { get; init; } = new();

    /// <summary>Whether what centres say of their losses decides who is asked.</summary>
    public bool NeedsLosses => Kind is SelectionKind.PowerOfChoice or SelectionKind.Oort;

    /// <summary>Whether how long centres took decides who is asked.</summary>
    public bool NeedsTimes => Kind is SelectionKind.Oort or SelectionKind.Fedcs;

    /// <summary>Whether committed rounds have to be remembered.</summary>
    public bool Learns => NeedsLosses || NeedsTimes;
}

/// <summary>By what a round's cohort is chosen.</summary>
public enum SelectionKind
{
    /// <summary>Poisson where client-level privacy counts on it, which is where the aggregator adds the noise; uniform everywhere else.</summary>
    Auto,

    /// <summary>Everybody with the same chance, a cohort of fixed size.</summary>
    Uniform,

    /// <summary>Everybody with the same chance, each by a draw of its own: cohorts differ in size.</summary>
    Poisson,

    /// <summary>Of some drawn at random, those whose data the model fits worst.</summary>
    PowerOfChoice,

    /// <summary>Those who teach the model most in the least time.</summary>
    Oort,

    /// <summary>Of some drawn at random, those who are likely to be done first.</summary>
    Fedcs,
}
