namespace FedActors.Network.Identity;

/// <summary>The settings for a kit's configuration file, other than its holder's identity.</summary>
internal sealed record KitSettings
{
    public IReadOnlyList<string> Seeds { get; init; } = [];

    /// <summary>
    /// The 1-based data partition that a node uses in a trial federation, and the number of partitions; null if the site has
    /// its own data.
    /// </summary>
    public (int Part, int Parts)? Partition { get; init; }

    /// <summary>The run file; null if the configuration will be completed manually.</summary>
    public string? RunFile { get; init; }

    /// <summary>
    /// Whether to copy the run file into the kit, which makes the kit portable. A run file that references other files is
    /// included by relative path instead.
    /// </summary>
    public bool CopiesRun { get; init; }

    /// <summary>A seed node's store; null for a SQLite store in the kit.</summary>
    public string? Store { get; init; }

    /// <summary>The address and port that a seed node listens on; null for port 7443 on all interfaces.</summary>
    public string? Listen { get; init; }

    /// <summary>The https address that nodes connect to; null to use the first host in the seed node's certificate.</summary>
    public string? Advertise { get; init; }

    /// <summary>Returns a seed node's address in the canonical form used in configuration files.</summary>
    /// <exception cref="ArgumentException">The text is not a valid address for a seed node.</exception>
    public static string RequireSeed(string address) =>
        SeedUri.Parse(address)?.Text()
        ?? throw new ArgumentException($"--seed is '{LoginAddress.Quote(address)}'; expected {SeedUri.Rule}.");
}
