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

/// <summary>How local training ended: with an update, or with a reason why there is none.</summary>
public abstract record TrainingOutcome
{
    private TrainingOutcome()
    {
    }

    /// <summary>An update was written.</summary>
    /// <param name="Examples">Local examples; FedAvg's weight of the update. One or more.</param>
    /// <param name="Steps">Optimiser steps taken; 0 when only a gradient was asked for.</param>
    /// <param name="TrainLoss">Mean training loss per example over the steps taken, finite; null where nothing was trained.</param>
    /// <param name="GlobalModel">The received model on the local examples before training, where the task asked for it; else null.</param>
    public sealed record Trained(long Examples, int Steps, double? TrainLoss, Evaluation? GlobalModel) : TrainingOutcome
    {
        /// <summary>The metrics that a script has reported while it trained; null for none.</summary>
        public IReadOnlyList<NamedMetric>? Metrics { get; init; }

        /// <summary>Whether a reported metric was left out. The trainer has logged why.</summary>
        public bool HasMetricProblem { get; init; }
    }

    /// <summary>Training failed; the contents of the update are undefined.</summary>
    /// <param name="Reason">A sentence naming what happened, where, and what to change.</param>
    public sealed record Failed(string Reason) : TrainingOutcome;
}
