namespace FedActors.Bench.Cluster;

internal sealed record LoadPlan
{
    /// <summary>How many examples each node pretends to have.</summary>
    public const long Examples = 100;

    /// <summary>One kit for each node.</summary>
    public required IReadOnlyList<string> Kits { get; init; }

    public required IReadOnlyList<string> Seeds { get; init; }

    /// <summary>The concurrent run that the nodes take part in; empty for the queue.</summary>
    public string Lane { get; init; } = "";

    public TimeSpan Training { get; init; }

    /// <summary>Whether the nodes are members of the seeds' Akka.NET cluster too.</summary>
    public bool AreMembers { get; init; }

    /// <summary>Whether the nodes send through an exit with a site log, as real nodes do.</summary>
    public bool HasExit { get; init; }

    /// <summary>How many nodes may be dialling at the same time.</summary>
    public int DialsMax { get; init; } = 64;
}
