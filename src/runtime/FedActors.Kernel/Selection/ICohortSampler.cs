using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core.Selection;

/// <summary>Selects the clients that take part in a round.</summary>
internal interface ICohortSampler
{
    /// <summary>Selects distinct clients. The result must depend only on the arguments.</summary>
    /// <param name="available">The available clients, in ascending order.</param>
    /// <returns>The selected clients in slot order.</returns>
    int[] Sample(ReadOnlySpan<int> available, int slots, CohortDraw draw);
}

/// <summary>The information that a sampler may use to select a cohort.</summary>
/// <param name="Attempt">The attempt number. A retry selects a new cohort.</param>
internal sealed record CohortDraw(ulong Seed, RoundNumber Round, int Attempt)
{
    /// <summary>
    /// Each site's participation history from the committed rounds. The history is kept only if
    /// <see cref="SelectionOptions.Learns"/> is true; otherwise, reading this property throws.
    /// </summary>
    [AllowNull]
    public ParticipationBook Known
    {
        get => field ?? throw new InvariantBrokenException("This selection method needs the history of committed rounds, which "
            + "the run does not keep: add the method to SelectionOptions.Learns.");
        init;
    } = new();

    public Func<ClientId, long> ExamplesOf { get; init; } = _ => 1;

    public Func<ClientId, Capabilities?> CapabilitiesOf { get; init; } = _ => null;

    /// <summary>
    /// Estimates the transfer time of the model and the update for a node, in seconds; 0 if the node's link has not been
    /// measured.
    /// </summary>
    public Func<Capabilities?, double> LinkSecondsOf { get; init; } = _ => 0;

    public SeededRandom Stream() => new(Seed, Round.Value, Attempt, RandomPurpose.Selection);
}
