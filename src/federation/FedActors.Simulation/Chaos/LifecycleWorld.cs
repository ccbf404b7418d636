namespace FedActors.Simulation.Chaos;

/// <summary>A federation, its runs and its faults for a chaos test of the life cycle, all derived from one random seed.</summary>
/// <param name="Places">The number of runs that the leader lets compute at once.</param>
/// <param name="SitePlaces">Each site's <c>node.runs-max</c>.</param>
internal sealed record LifecycleWorld(
    ulong Seed, int Places, IReadOnlyList<int> SitePlaces, IReadOnlyList<PlannedRun> Runs, IReadOnlyList<LifecycleFault> Faults)
{
    /// <summary>The versions of the project, which only worlds with an even random seed have.</summary>
    public IReadOnlyList<PlannedVersion> Versions { get; init; } = [];

    public static string SiteName(int site) => $"site{site}";

    public static LifecycleWorld Draw(ulong seed)
    {
        var random = new SeededRandom(seed, 0, 0, RandomPurpose.World);
        int sites = 2 + random.NextInt(3);
        PlannedRun[] runs = [.. Enumerable.Range(0, 2 + random.NextInt(4)).Select(run => DrawRun(random, $"run{run}", sites))];
        LifecycleFaultKind[] kinds = Enum.GetValues<LifecycleFaultKind>()[..(int)LifecycleFaultKind.ProjectApproval];
        LifecycleFault DrawFault()
        {
            // Faults cluster after a run's submission, so that they also strike its short first steps.
            int run = random.NextInt(runs.Length);
            return new LifecycleFault(
                runs[run].AtSeconds + (50 * Math.Pow(random.NextDouble(), 3)),
                random.NextBool(0.2) ? LifecycleFaultKind.Failover : kinds[random.NextInt(kinds.Length)],
                run, random.NextInt(sites), random.NextInt(20));
        }

        var world = new LifecycleWorld(
            seed, 1 + random.NextInt(3), [.. Enumerable.Range(0, sites).Select(_ => 1 + random.NextInt(5))], runs,
            [.. Enumerable.Range(0, random.NextInt(20)).Select(_ => DrawFault()).OrderBy(fault => fault.AtSeconds)]);
        world = seed % 2 == 0 ? ProjectWorlds.AddTo(world, random) : world;
        return seed % 4 == 0 ? CodeWorlds.AddTo(world, random) : world;
    }

    public string Describe() => InvariantText.Join<object>(
        '\n', [$"places: {Places}; at the sites: {InvariantText.Join(", ", SitePlaces)}", .. Versions, .. Runs, .. Faults]);

    private static PlannedRun DrawRun(SeededRandom random, string name, int sites)
    {
        RunKind kind = random.NextBool(0.6) ? RunKind.Training : random.NextBool(0.5) ? RunKind.Analysis : RunKind.Trees;
        int[] listed = random.NextBool(0.3) ? random.Sample(sites, 1 + random.NextInt(sites)) : [];
        var plan = new RunPlan(kind != RunKind.Training ? RunPlan.OfAnalysis
            : RunPlan.OfTraining(random.NextBool(0.6), random.NextBool(0.3), random.NextBool(0.5)))
        {
            Sites = [.. listed.Select(SiteName)],
            SitesMin = random.NextBool(0.03) ? sites + 1 : 1 + random.NextInt(listed.Length > 0 ? listed.Length : sites),
            WaitMax = random.NextBool(0.2) ? TimeSpan.FromSeconds(5 + random.NextInt(40)) : null,
            Population = kind == RunKind.Training && random.NextBool(0.5) ? (random.NextBool(0.8) ? "adults" : "children") : null,
        };
        bool isMistyped = random.NextBool(0.05);
        SiteVerdict Stance(int site) => (isMistyped ? 0 : random.NextInt(36)) switch
        {
            _ when listed.Length > 0 && !listed.Contains(site) =>
                new(SiteName(site), Acceptance.Declined, DeclineCause.NotListed),
            0 or 1 => new(SiteName(site), Acceptance.Declined, DeclineCause.NoColumn),
            2 => new(SiteName(site), Acceptance.Declined, DeclineCause.Policy),
            3 => new(SiteName(site), Acceptance.Declined, DeclineCause.Unavailable),
            4 => new(SiteName(site), Acceptance.Considering),
            5 or 6 => new(SiteName(site), Acceptance.Waiting),
            _ => new(SiteName(site), Acceptance.Accepted),
        };
        return new PlannedRun(
            new RunRecord(name, kind) { IsConcurrent = random.NextBool(0.5) }, plan, 15 * random.NextDouble(),
            1 + random.NextInt(kind == RunKind.Analysis ? 2 : 8), [.. Enumerable.Range(0, sites).Select(Stance)]);
    }
}

/// <param name="Stances">What each site decides when it reviews the run. A site that is considering never finishes.</param>
internal sealed record PlannedRun(
    RunRecord Record, RunPlan Plan, double AtSeconds, int Rounds, IReadOnlyList<SiteVerdict> Stances)
{
    /// <summary>The version of the project for which the run was signed; null if it has no project.</summary>
    public int? Version { get; init; }

    /// <summary>The code that the run brings; null if it brings none.</summary>
    public PlannedCode? Code { get; init; }

    public override string ToString() =>
        $"{AtSeconds:0.000} s: {Record.Name}, {(Record.IsConcurrent ? "concurrent" : "queued")} {Record.Kind}, {Rounds} rounds, "
        + $"minimum {Plan.SitesMin}, listed [{string.Join(' ', Plan.Sites)}], wait-max [{Plan.WaitMax}], "
        + $"version [{Version}], code [{Code?.Digest}], signer [{Code?.Signer}], "
        + $"population [{Plan.Population}], sites [{string.Join(' ', Stances.Select(site => $"{site.Decision}{site.Cause}"))}]";
}

/// <param name="Size">
/// The seconds of an outage or pause, the number of crashes, the effects until a failover, the project's version, the
/// code's digest, or one bit for each trusted person.
/// </param>
internal sealed record LifecycleFault(double AtSeconds, LifecycleFaultKind Kind, int Run, int Site, int Size)
{
    public override string ToString() => $"{AtSeconds:0.000} s: {Kind} (run{Run}, site{Site}, size {Size})";
}

internal enum LifecycleFaultKind
{
    Failover,
    SiteOutage,
    SiteRestart,
    SiteDeparture,
    Revocation,
    Approval,
    Rejection,
    Pause,
    Resume,
    Stop,
    QuorumChange,
    RaisedLimit,
    StepCrash,
    StepFailure,
    ProjectApproval,
    ProjectWithdrawal,
    CodeApproval,
    CodeWithdrawal,
    CodeTrust,
}
