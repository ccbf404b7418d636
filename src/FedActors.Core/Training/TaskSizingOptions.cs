namespace FedActors.Core.Rounds;

/// <summary>
/// Options for giving slow sites less work, so that they deliver a partial update on time instead of a full one late.
/// </summary>
internal sealed record TaskSizingOptions
{
    /// <summary>Whether tasks are sized. If false, all sites get the same task.</summary>
    public bool Enabled { get; init; }

    /// <summary>The fraction of the deadline that a task should take, in (0, 1].</summary>
    public double Target { get; init; } = 0.8;

    /// <summary>The minimum number of optimiser steps in a task.</summary>
    public int StepsMin { get; init; } = 1;
}
