using System.Diagnostics.CodeAnalysis;

namespace FedActors.Core.Selection;

/// <summary>Chooses who takes part in a round.</summary>
public interface ICohortSampler
{
    /// <summary>Draws distinct clients; the result depends on nothing but the arguments.</summary>
    /// <param name="available">The clients that can be asked, ascending.</param>
    /// <returns>The drawn clients in slot order.</returns>
    int[] Sample(ReadOnlySpan<int> available, int slots, CohortDraw draw);
}

/// <summary>What a sampler may go by when it draws a cohort.</summary>
/// <param name="Attempt">Which try at the round; a retry draws a fresh cohort.</param>
public sealed record CohortDraw(ulong Seed, RoundNumber Round, int Attempt)
{
    /// <summary>What committed rounds have told of each centre. Runs remember that for selections that <see cref="SelectionOptions.Learns"/> names; for others it is null, and asking fails.</summary>
    [AllowNull]
    public ParticipationBook Known
    {
        get => field ?? throw new InvariantBrokenException("This selection asks for committed rounds, which the run does not remember: name it in SelectionOptions.Learns.");
        init;
    } = new();

    public Func<ClientId, long> ExamplesOf { get; init; } = _ => 1;

    public Func<ClientId, Capabilities?> CapabilitiesOf { get; init; } = _ => null;

    /// <summary>How long model and update are on the way for such a machine, in seconds; 0 where its link has not been measured.</summary>
    public Func<Capabilities?, double> LinkSecondsOf { get; init; } = _ => 0;

    public SeededRandom Stream() => new(Seed, Round.Value, Attempt, RandomPurpose.Selection);
}
