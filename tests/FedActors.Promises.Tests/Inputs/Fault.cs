namespace FedActors.Promises.Tests.Inputs;

internal enum FaultKind
{
    Straggler,
    Dropout,
    Newcomer,

    /// <summary>The site joins, and dies in the next round.</summary>
    Visitor,

    NeverComes,
    KilledLeader,

    /// <summary>Some site is offline at every moment.</summary>
    Turns,
}

/// <param name="SiteName">The affected site, if the kind of fault has one.</param>
internal sealed record Fault(FaultKind Kind, string SiteName, int Round)
{
    private const int Slowdown = 20, TurnCount = 200;

    private static readonly TimeSpan Turn = TimeSpan.FromMinutes(1);

    /// <summary>Draws two or three faults. They leave a majority of the five sites.</summary>
    public static FaultKind[] DrawKinds(Random random)
    {
        FaultKind joins = random.Choose(FaultKind.Newcomer, FaultKind.Newcomer, FaultKind.Visitor);
        FaultKind leaves = random.Choose(FaultKind.Dropout, FaultKind.Dropout, FaultKind.Dropout, FaultKind.NeverComes);
        FaultKind[] kinds = [FaultKind.Straggler, joins, leaves, FaultKind.KilledLeader];
        random.Shuffle(kinds);
        return kinds[..random.Next(2, 4)];
    }

    /// <summary>The first seed puts the fault halfway through the run, and the following ones spread it evenly.</summary>
    public static Fault PlaceOne(FaultKind kind, int rounds, int seed)
    {
        double goldenRatio = (1 + Math.Sqrt(5)) / 2, share = (0.5 + ((seed - 1) * goldenRatio)) % 1;
        return new Fault(kind, Problem.SiteNames[^1], 2 + (int)(share * (rounds - 2)));
    }

    /// <summary>Gives each fault a site and a round. In half of the draws, the faults follow each other closely.</summary>
    /// <param name="rounds">The length of the run without faults.</param>
    public static Fault[] Place(FaultKind[] kinds, int rounds, Random random)
    {
        // The first two faults go to the last two sites, which can have classes of their own.
        string[] sites = [.. Enumerable.Reverse(Problem.SiteNames)];
        random.Shuffle(sites.AsSpan(0, 2));
        int DrawRound() => random.Next(2, Math.Max(3, rounds));
        (int first, bool areClose) = (DrawRound(), random.Next(2) == 0);
        return [.. kinds.Select((kind, index) => new Fault(kind, sites[index], areClose ? first + index : DrawRound()))];
    }

    public Site Apply(Site site) => Kind switch
    {
        FaultKind.Turns => TakeTurns(site),
        _ when site.Name != SiteName => site,
        FaultKind.Straggler => site.SlowerBy(Slowdown, Round - 1),
        FaultKind.Dropout => site.DropsOut(Round),
        FaultKind.Newcomer => site.Joins(Round),
        FaultKind.Visitor => site.Joins(Round).DropsOut(Round + 1),
        FaultKind.NeverComes => site.DropsOut(TimeSpan.Zero),
        _ => site,
    };

    public override string ToString() => Kind switch
    {
        FaultKind.Turns => $"{Kind}",
        FaultKind.KilledLeader => $"{Kind} in round {Round}",
        FaultKind.NeverComes => $"{Kind} {SiteName}",
        _ => $"{Kind} {SiteName} in round {Round}",
    };

    /// <summary>Each outage overlaps the next site's. The last one never ends, so waiting does not help.</summary>
    private static Site TakeTurns(Site site)
    {
        for (int turn = Array.IndexOf(Problem.SiteNames, site.Name); turn <= TurnCount; turn += Problem.SiteNames.Length)
        {
            site = site.DropsOut(turn * Turn);
            site = turn < TurnCount ? site.Returns((turn + 1.1) * Turn) : site;
        }

        return site;
    }
}
