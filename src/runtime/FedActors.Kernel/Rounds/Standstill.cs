namespace FedActors.Core.Rounds;

/// <summary>A time in which the seed node's own process did not run, as in a suspended virtual machine. It is stored.</summary>
/// <param name="FromMicroseconds">The process's last sign of life before it, as an <see cref="Instant"/>.</param>
internal sealed record Standstill(long FromMicroseconds, long ToMicroseconds)
{
    /// <summary>A busy machine causes shorter gaps too.</summary>
    public static readonly TimeSpan LengthMin = TimeSpan.FromSeconds(1.25);

    /// <summary>Covers the longest wait between two attempts of a node to connect.</summary>
    public static readonly TimeSpan ReturnMax = TimeSpan.FromSeconds(30);

    /// <summary>Older standstills are forgotten.</summary>
    public const int KeptMax = 100;

    [JsonIgnore]
    public Instant From => new(FromMicroseconds);

    [JsonIgnore]
    public Instant To => new(ToMicroseconds);

    [JsonIgnore]
    public TimeSpan Length => To - From;

    /// <summary>When a running node has reconnected at the latest. Its waits grow with the length of the outage.</summary>
    [JsonIgnore]
    public Instant ReturnsEnd => To + (2 * Length < ReturnMax ? 2 * Length : ReturnMax);

    /// <summary>Whether a span says nothing about a site, because it touches the standstill or the nodes' return.</summary>
    public bool Affects(Instant from, Instant to) => from < ReturnsEnd && to > From;
}
