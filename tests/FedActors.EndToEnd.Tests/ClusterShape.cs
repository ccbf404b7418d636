namespace FedActors.EndToEnd.Tests;

/// <summary>The setup of a cluster's seed nodes and store.</summary>
internal sealed record ClusterShape
{
    /// <summary>The number of seed nodes. More than one requires a shared store.</summary>
    public int Seeds { get; init; } = 1;

    /// <summary>The store's address, or null for a store that is private to the seed node.</summary>
    public string? Store { get; init; }

    /// <summary>Whether all connections to a seed node go through a fault-injecting proxy.</summary>
    public bool IsProxied { get; init; }

    /// <summary>Additional settings for every seed node.</summary>
    public string Settings { get; init; } = "";
}
