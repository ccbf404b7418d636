namespace FedActors.Simulation.Scenarios;

/// <summary>The faults for a job that states none: a straggler, a newcomer, a departure and random dropouts.</summary>
/// <param name="Rounds">The rounds that the job has without faults.</param>
internal sealed record StandardFaults(int Newcomer, int Departing, int Straggler, int Rounds)
{
    private const int SitesMin = 3, RoundsMin = 3, Slowdown = 10;
    private const double DropoutShare = 0.3;

    private int JoinRound => (Rounds / 3) + 1;

    private int DepartureRound => (2 * Rounds / 3) + 1;

    /// <exception cref="UsageException">The run has too few sites or rounds.</exception>
    public static StandardFaults Choose(int[] sites, int rounds)
    {
        if (sites.Length < SitesMin || rounds < RoundsMin)
        {
            throw new UsageException($"the standard faults need {SitesMin} sites with rows and {RoundsMin} rounds, but the run "
                + $"has {Figures.Count(sites.Length, "site")} and {Figures.Count(rounds, "round")}. "
                + "Add some, or state the faults.");
        }

        return new StandardFaults(sites[0], sites[^2], sites[^1], rounds);
    }

    public ClusterOptions AddTo(ClusterOptions world) => world with
    {
        Cues =
        [
            new Cue(CueKind.SlowDown, Straggler) { Factor = Slowdown }.InRound(1),
            new Cue(CueKind.Join, Newcomer).InRound(JoinRound),
            new Cue(CueKind.DropOut, Departing).InRound(DepartureRound),
        ],
        Vanish = new VanishOptions { Probability = DropoutShare, ReturnsAfter = TimeSpan.Zero },
    };

    public string Describe(Func<int, string> nameSite) =>
        $"The job states no faults, so {nameSite(Straggler)} is {Slowdown} times slower, {nameSite(Newcomer)} joins in round "
        + $"{JoinRound}, and {nameSite(Departing)} leaves for good in round {DepartureRound}.";
}
