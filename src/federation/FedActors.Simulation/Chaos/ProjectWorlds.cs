using FedActors.Core.Projects;

namespace FedActors.Simulation.Chaos;

/// <summary>Adds a project to a world: its versions, the runs that name them, and the stewards' decisions.</summary>
internal static class ProjectWorlds
{
    private const int Versions = 4, DaysMax = 10_000;

    public static LifecycleWorld AddTo(LifecycleWorld world, SeededRandom random)
    {
        // Each version has its own last day, and so its own digest.
        PlannedVersion DrawVersion(int number) => new(
            1 + random.NextInt(PlannedVersion.AllColumns),
            (random.NextBool(0.4) ? Versions * (2 + random.NextInt(10)) : DaysMax) - number);
        LifecycleFault DrawDecision(int site) => new(
            40 * random.NextDouble(),
            random.NextBool(0.6) ? LifecycleFaultKind.ProjectApproval : LifecycleFaultKind.ProjectWithdrawal,
            0, site, random.NextBool(0.5) ? 0 : random.NextInt(Versions));
        IEnumerable<int> sites = Enumerable.Range(0, world.SitePlaces.Count);
        LifecycleFault[] faults =
        [
            .. world.Faults,
            .. sites.Where(_ => random.NextBool(0.9))
                .Select(site => new LifecycleFault(0, LifecycleFaultKind.ProjectApproval, 0, site, 0)),
            .. sites.SelectMany(site => Enumerable.Repeat(site, random.NextInt(5))).Select(DrawDecision),
        ];
        return world with
        {
            Versions = [new(PlannedVersion.AllColumns, DaysMax), .. Enumerable.Range(1, Versions - 1).Select(DrawVersion)],
            Runs = [.. world.Runs.Select(run => random.NextBool(0.2) ? run
                : run with { Version = random.NextInt(Versions), Record = run.Record with { Project = PlannedVersion.Name } })],
            Faults = [.. faults.OrderBy(fault => fault.AtSeconds)],
        };
    }
}

/// <summary>A version of a world's project. A day passes in each simulated second.</summary>
/// <param name="Columns">One bit for each column.</param>
/// <param name="EndSeconds">The first moment at which the version has ended.</param>
internal sealed record PlannedVersion(int Columns, int EndSeconds)
{
    public const string Name = "project";
    public const int AllColumns = 0b111;

    public Project Project { get; } = new(Name, "", [], DateOnly.FromDateTime(DateTime.UnixEpoch).AddDays(EndSeconds - 1))
    {
        Columns = [.. Enumerable.Range(0, 3).Where(bit => (Columns & (1 << bit)) != 0).Select(bit => $"column{bit}")],
    };

    public static DateTimeOffset DateAt(Instant now) => DateTimeOffset.UnixEpoch.AddDays(now.Microseconds / 1_000_000);

    public override string ToString() => $"version with the columns {Columns:b3}, until {EndSeconds} s";
}
