using FedActors.Analyses.Fitters.Contests.States;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>The setup of a contest that has ended, with its candidates and its winner.</summary>
internal sealed record ContestOutcome : ContestSetup
{
    public ContestOutcome(ContestSetup setup, Ranking ranking)
        : base(setup) => (Candidates, Winner) = ranking;

    public Candidate[] Candidates { get; }

    public Candidate Winner { get; }
}
