namespace FedActors.Core.Clients;

/// <summary>One client's work in one round, with all the parameters needed to reproduce it.</summary>
/// <param name="RunSeed">The run's random seed. Random streams are keyed by this value, the round and the client.</param>
/// <param name="Round">The round being trained.</param>
/// <param name="Client">The client whose data is used.</param>
/// <param name="Local">The training settings, such as epochs, batch size and learning rate.</param>
public sealed record TrainingTask(ulong RunSeed, RoundNumber Round, ClientId Client, LocalTraining Local)
{
    /// <summary>
    /// When this token is signalled, training stops after the current step and returns a partial result. At least one step
    /// always runs.
    /// </summary>
    public CancellationToken Enough { get; init; }

    /// <summary>
    /// The model's buffer tensors (non-trainable state) that the run averages, or null if there are none. For these tensors, a
    /// gradient vector holds the change in value instead of a gradient.
    /// </summary>
    internal IReadOnlyList<TensorShape>? Buffers { get; init; }

    /// <summary>Whether the step limit stands in for <see cref="Enough"/> on a simulated machine.</summary>
    internal bool IsCutShort { get; init; }

    /// <summary>The round's global model, if the task only tests an update from another one; otherwise null.</summary>
    internal ReadOnlyMemory<float>? Received { get; init; }

    /// <summary>The fewest people whose validation loss the site discloses; null for the default threshold.</summary>
    internal int? ValidationMin { get; init; }

    /// <inheritdoc cref="ClientMessage.TrainTask.StepsExpected"/>
    internal int? StepsExpected { get; init; }

    /// <inheritdoc cref="ClientMessage.TrainTask.AllowsLaterLayers"/>
    internal bool AllowsLaterLayers { get; init; }

    /// <summary>An additional term that training minimises along with the loss, or null if there is none.</summary>
    public LocalObjective? Objective { get; init; }

    /// <summary>
    /// An index that selects how the examples are shuffled. Within one round, different values produce different batches.
    /// </summary>
    public int Draw { get; init; }

    /// <summary>The store for state that a trainer keeps between rounds, or null if no state is kept.</summary>
    internal ICentreMemory? Memory { get; init; }

    /// <summary>
    /// Whether this task only trains the site's personal model. Such training is not part of a round, so it must not change the
    /// trainer's state.
    /// </summary>
    internal bool IsPersonalising { get; init; }

    /// <summary>The task for a region, which trains by running one round among its sites; null for a single site.</summary>
    internal RegionTask? Region { get; init; }
}
