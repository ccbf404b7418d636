namespace FedActors.Simulation.Devices;

/// <summary>One named site of a scenario. What it leaves open is drawn from the <c>devices</c> section.</summary>
internal sealed record FleetSite
{
    public string Name { get; init; } = "";

    public MachineProfile Machine { get; init; } = new();

    public TimeSpan Joins { get; init; }

    public IReadOnlyList<Period> Outages { get; init; } = [];

    /// <summary>The file and line that describe the site.</summary>
    public string Origin { get; init; } = "";

    public bool IsUpAt(TimeSpan time) => time >= Joins && !Outages.Any(outage => outage.Contains(time));

    /// <summary>Returns the times after the start at which the site comes up or goes down.</summary>
    public IEnumerable<(TimeSpan At, bool IsUp)> Changes() => Outages.SelectMany(outage => new[] { outage.From, outage.Until })
        .OfType<TimeSpan>().Append(Joins).Where(at => at > TimeSpan.Zero).Distinct().Order().Select(at => (at, IsUpAt(at)));
}

/// <summary>The <c>fleet</c> section as it is written.</summary>
internal sealed record FleetOptions
{
    public string? File { get; init; }

    public IReadOnlyList<FleetSite> Sites { get; init; } = [];
}
