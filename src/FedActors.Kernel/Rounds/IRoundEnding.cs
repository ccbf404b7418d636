namespace FedActors.Core.Rounds;

/// <summary>Part of the scheduling seam: ends a round whose result does not come from its own aggregator.</summary>
internal interface IRoundEnding
{
    /// <summary>
    /// What an earlier aggregator has stored of this round, to be committed as it is; null if there is nothing.
    /// </summary>
    ClosedRound? Closed { get; }

    /// <summary>The sum is complete. Returns <see cref="RoundEffect.Close"/>, or an effect that comes before it.</summary>
    RoundEffect Close(RoundMachine round);

    void Step(RoundMachine round, RoundInput.ForEnding input);
}
