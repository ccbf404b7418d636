namespace FedActors.Simulation.Devices;

/// <summary>One named site of a scenario. What it leaves open is drawn from the <c>devices</c> section.</summary>
internal sealed record FleetSite
{
    public string Name { get; init; } = "";

    public MachineProfile Machine { get; init; } = new();

    /// <summary>The file and line that describe the site.</summary>
    public string Origin { get; init; } = "";
}

/// <summary>The <c>fleet</c> section as it is written.</summary>
internal sealed record FleetOptions
{
    public string? File { get; init; }

    public IReadOnlyList<FleetSite> Sites { get; init; } = [];
}
