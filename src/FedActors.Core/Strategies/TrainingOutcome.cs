namespace FedActors.Core.Clients;

/// <summary>The result of local training: an update, or the reason why none was produced.</summary>
public abstract record TrainingOutcome
{
    private TrainingOutcome()
    {
    }

    /// <summary>An update was written.</summary>
    /// <param name="Examples">The number of local examples, which is the update's weight in FedAvg; at least 1.</param>
    /// <param name="Steps">The number of optimiser steps taken; 0 if only a gradient was requested.</param>
    /// <param name="TrainLoss">The finite mean training loss per example over all steps; null if nothing was trained.</param>
    /// <param name="GlobalModel">
    /// The received model's evaluation on the local examples before training; null unless the task requested it.
    /// </param>
    public sealed record Trained(long Examples, int Steps, double? TrainLoss, Evaluation? GlobalModel) : TrainingOutcome
    {
        /// <summary>The metrics that a script reported during training; null if there are none.</summary>
        public IReadOnlyList<NamedMetric>? Metrics { get; init; }

        /// <summary>Whether a reported metric was omitted. The trainer has logged the reason.</summary>
        public bool HasMetricProblem { get; init; }

        /// <summary>Whether the update holds the class sums that the task has asked for.</summary>
        internal bool HasSums { get; init; }

        /// <inheritdoc cref="UpdateNote.IsAdaptive"/>
        internal bool IsAdaptive { get; init; }

        /// <summary>A fall-back that the trainer took, for the site's own log; null if it took none.</summary>
        internal string? Notice { get; init; }

        /// <inheritdoc cref="UpdateNote.Limit"/>
        internal MemoryLimit? Limit { get; init; }

        /// <summary>The reported loss as a multiple of the one that is minimised, which has a standardised label.</summary>
        internal double LossUnit { get; init; } = 1;
    }

    /// <summary>Training failed; the contents of the update are undefined.</summary>
    /// <param name="Reason">A description of what happened, where, and how to fix it.</param>
    public sealed record Failed(string Reason) : TrainingOutcome
    {
        /// <summary>Whether training produced values that are not finite.</summary>
        internal bool HasDiverged { get; init; }

        /// <inheritdoc cref="LocalUpdate.None.Failure"/>
        internal NodeFailure? Failure { get; init; }
    }
}
