namespace FedActors.Core.Rounds;

/// <summary>A scheduling extension point: ends a round whose result is not computed by its own aggregator.</summary>
internal interface IRoundEnding
{
    /// <summary>This round as an earlier aggregator stored it, to be committed unchanged; null if none was stored.</summary>
    ClosedRound? Closed { get; }

    /// <summary>
    /// Called when the sum is complete. Returns <see cref="RoundEffect.Close"/>, or an effect that must precede it.
    /// </summary>
    RoundEffect Close(RoundMachine round);

    void Step(RoundMachine round, RoundInput.ForEnding input);
}
