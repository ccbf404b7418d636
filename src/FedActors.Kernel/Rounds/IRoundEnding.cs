namespace FedActors.Core.Rounds;

/// <summary>A scheduling extension point that ends a round whose next model is not computed by this aggregator.</summary>
internal interface IRoundEnding
{
    /// <summary>
    /// The closed round stored by an earlier aggregator, which must be committed unchanged; null if none was stored.
    /// </summary>
    ClosedRound? Closed { get; }

    /// <summary>
    /// Called when the sum is complete. Returns <see cref="RoundEffect.Close"/>, or an effect that must precede it.
    /// </summary>
    RoundEffect Close(RoundMachine round);

    void Step(RoundMachine round, RoundInput.ForEnding input);
}
