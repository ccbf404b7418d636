namespace FedActors.Core.Clients;

/// <summary>One client's work in one round, with everything that makes it reproducible.</summary>
/// <param name="RunSeed">The seed of the run; random streams are keyed by it, the round and the client.</param>
/// <param name="Round">The round being trained.</param>
/// <param name="Client">Whose data.</param>
/// <param name="Local">Epochs, batch size, learning rate and the rest.</param>
public sealed record TrainingTask(ulong RunSeed, RoundNumber Round, ClientId Client, LocalTraining Local)
{
    /// <summary>Once set, training ends after the present step, but not before the first, and what is done is its result.</summary>
    public CancellationToken Enough { get; init; }

    /// <summary>The tensors that the run averages; null for none. A gradient has their changes in their places.</summary>
    internal IReadOnlyList<TensorShape>? Buffers { get; init; }

    /// <summary>What training minimises beside the loss; null for nothing.</summary>
    public LocalObjective? Objective { get; init; }

    /// <summary>Which order of the examples: trainings of one round with other numbers see other batches.</summary>
    public int Draw { get; init; }

    /// <summary>Where a trainer keeps the site's state from round to round; null if nothing is kept.</summary>
    internal ICentreMemory? Memory { get; init; }

    /// <summary>Whether this only makes the site's own model. It is no part of a round, so a trainer's state must not change.</summary>
    internal bool IsPersonalising { get; init; }

    /// <summary>What is asked of a region, whose training is one round of its centres; null for a centre.</summary>
    internal RegionTask? Region { get; init; }
}
