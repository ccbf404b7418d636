namespace FedActors.Core.Payloads;

/// <summary>When an automatic run fits its network's last layer to the sites' sums, and what the last fit has given.</summary>
/// <param name="Due">The earliest round that asks for sums again, unless a site brings a class.</param>
internal sealed record LayerFitting(int Due)
{
    /// <summary>The number of layers that have the right shape, but that the sites have not found to be the last.</summary>
    public int Rejected { get; init; }

    /// <inheritdoc cref="ClassSumsTask.Scale"/>
    public double Scale { get; init; } = 1;

    /// <summary>The number of fits in a row that were worse than the trained layer, or that lacked a class.</summary>
    public int Failures { get; init; }

    /// <summary>Whether a site of the last round has not permitted its own sums.</summary>
    public bool LacksConsent { get; init; }

    /// <summary>Whether a class's slow holders get time for whole tasks, because no fit makes up for short ones.</summary>
    public bool AwaitsHolders { get; init; }

    /// <summary>The last round that asked for sums or only validated a fit; 0 if none has.</summary>
    public int SummedIn { get; init; }

    /// <summary>Null unless the next round asks for sums.</summary>
    public SumSeries? Series { get; init; }

    /// <summary>Null until a layer has been fitted.</summary>
    public LayerFit? Last { get; init; }

    /// <summary>Whether a round only validates the last fit, and then restores the trained layer.</summary>
    public bool OnlyValidatesIn(int round) => Last is { Trained: not null } fit && fit.Round + 1 == round;
}

/// <summary>Consecutive rounds that ask for sums while the network stays as it is, until every class is in one of them.</summary>
/// <param name="Began">The first of those rounds.</param>
/// <param name="Classes">The classes that the fit needs.</param>
/// <param name="Sums">The stored sums so far; null if there are none.</param>
internal sealed record SumSeries(int Began, IReadOnlyList<int> Classes, Sha256Digest? Sums = null);

/// <param name="Series">The rounds that have led to the fit, and its stored sums.</param>
/// <param name="Round">The round whose next model has the fitted layer.</param>
/// <param name="Trained">The model before the fit, if training continues from that; otherwise null.</param>
internal sealed record LayerFit(SumSeries Series, int Round, Sha256Digest Model, Sha256Digest? Trained = null);

/// <summary>What a round that has asked for sums has led to.</summary>
internal abstract record SumsOutcome
{
    /// <summary>No site has found the layer to be its network's last.</summary>
    public sealed record Empty : SumsOutcome;

    /// <summary>The layer's inputs were too large or too small for the task's scale.</summary>
    public sealed record Misscaled(double Scale) : SumsOutcome;

    /// <summary>A class is still missing.</summary>
    public sealed record Incomplete(Sha256Digest Sums) : SumsOutcome;

    /// <param name="Scale">The scale that suits the layer's present inputs.</param>
    public sealed record Fitted(Sha256Digest Sums, double Scale) : SumsOutcome;
}
