namespace FedActors.Core.Payloads;

/// <summary>The state of a network's long tasks, which sites get while their updates agree.</summary>
/// <param name="Steps">The optimiser steps of a task.</param>
/// <param name="Agreement">
/// The squared norm of the recent mean updates over what independent updates would give. Below 1, the updates cancel.
/// </param>
internal sealed record LongTasks(int Steps, double Agreement)
{
    /// <summary>Whether the updates have once pointed the same way. If they cancel later, the model has converged.</summary>
    public bool AreAlike { get; init; }

    /// <summary>Null while the long tasks last.</summary>
    public LongTasksEnd? End { get; init; }
}

/// <param name="After">The last round with long tasks.</param>
internal sealed record LongTasksEnd(int After, ShortTaskCause Cause);

/// <summary>Why a run has gone back to short tasks.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ShortTaskCause>))]
internal enum ShortTaskCause
{
    Stall,
    Disagreement,
    ChangedSites,
    MissedDeadline,
}
