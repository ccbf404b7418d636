namespace FedActors.Core.Rounds;

/// <summary>
/// An extension point for ending a round whose next model is computed elsewhere, for example by a region's parent run.
/// </summary>
internal interface IRoundEnding
{
    /// <summary>
    /// The closed round stored by an earlier aggregator, which must be committed unchanged; null if none was stored.
    /// </summary>
    ClosedRound? Closed { get; }

    /// <summary>
    /// Called when the sum is complete. Returns the next effect: either <see cref="RoundEffect.Close"/>, or an effect that must
    /// be performed before closing.
    /// </summary>
    RoundEffect Close(RoundMachine round);

    void Step(RoundMachine round, RoundInput.ForEnding input);
}
