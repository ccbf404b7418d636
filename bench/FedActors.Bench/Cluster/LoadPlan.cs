namespace FedActors.Bench.Cluster;

internal sealed record LoadPlan
{
    /// <summary>The number of examples that each node reports.</summary>
    public const long Examples = 100;

    /// <summary>One kit for each node.</summary>
    public required IReadOnlyList<string> Kits { get; init; }

    public required IReadOnlyList<string> Seeds { get; init; }

    /// <summary>The concurrent run that the nodes take part in, or empty for queued runs.</summary>
    public string Lane { get; init; } = "";

    public TimeSpan Training { get; init; }

    /// <summary>Whether the nodes also join the seed nodes' Akka.NET cluster.</summary>
    public bool AreMembers { get; init; }

    /// <summary>Whether the nodes send through an exit with a site log, as real nodes do.</summary>
    public bool HasExit { get; init; }

    /// <summary>The maximum number of concurrent connection attempts.</summary>
    public int DialsMax { get; init; } = 64;
}
