namespace FedActors.Configuration.Options;

/// <summary>A real site that a simulation stands in for.</summary>
/// <param name="Own">The settings of the site's node, with the data set that the run asks for.</param>
internal sealed record RehearsedSite(string Name, FederationOptions Own, DataSetRules Rules)
{
    /// <summary>The device that the site's node emulates.</summary>
    public MachineProfile Machine { get; init; } = new();

    /// <summary>Replaces the system's randomness in a private study. Only tests set it, so that they can repeat a run.</summary>
    public ISecretRandomness? Noise { get; init; }

    /// <summary>All settings of a site that has a kit, and so reviews the run as its node would; null for a C# site.</summary>
    public NodeOptions? Kit { get; init; }
}
