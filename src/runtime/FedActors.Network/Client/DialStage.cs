namespace FedActors.Network.Client;

/// <summary>The stages of a connection to a seed node, in order. <see cref="SeedDialer"/> goes as far as TLS.</summary>
internal enum DialStage
{
    Name,
    Proxy,
    Port,
    Ingress,
    Tls,
    Clock,
    Identity,
    Session,
    RoundTrip,
    Throughput,
}

/// <summary>Why a connection fails, and what to do or to ask of an administrator.</summary>
internal sealed record DialFault(DialStage Stage, string Cause, string Advice)
{
    public override string ToString() => $"{Cause}. {Advice}";
}

internal sealed class DialException(DialFault fault) : IOException(fault.ToString())
{
    public DialFault Fault => fault;

    /// <summary>Whether the seed node's port refused the connection, as seen directly or as reported by its ingress.</summary>
    public bool IsSeedDown { get; init; }
}
