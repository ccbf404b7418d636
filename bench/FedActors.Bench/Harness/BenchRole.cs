namespace FedActors.Bench.Harness;

/// <summary>The kind of measurement in a row.</summary>
internal enum BenchRole
{
    /// <summary>A measurement of FedActors.</summary>
    Ours,

    /// <summary>A limit of the machine, measured in the same run.</summary>
    Limit,

    /// <summary>An alternative implementation, measured in the same run.</summary>
    Peer,
}
