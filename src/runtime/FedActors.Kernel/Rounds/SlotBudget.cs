namespace FedActors.Core.Rounds;

/// <summary>One client's time budget in a round whose tasks are sized to each client's speed.</summary>
/// <param name="TrainUntil">
/// The time at which the client stops training and sends its partial result, so that the result arrives before the deadline.
/// </param>
/// <param name="LinkSeconds">
/// The transfer time for the model and the update, estimated from the client's measured speeds; 0 if unknown.
/// </param>
internal readonly record struct SlotBudget(Instant TrainUntil, double LinkSeconds)
{
    /// <inheritdoc cref="ClientMessage.TrainTask.StepsExpected"/>
    internal int? StepsExpected { get; init; }
}
