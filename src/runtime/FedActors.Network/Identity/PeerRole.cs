namespace FedActors.Network.Identity;

/// <summary>The role that a certificate grants to its holder.</summary>
public enum PeerRole
{
    /// <summary>A site's node, which trains on the site's data.</summary>
    [JsonStringEnumMemberName("node")]
    Node,

    /// <summary>A seed node, which serves nodes and aggregates updates.</summary>
    [JsonStringEnumMemberName("seed")]
    Seed,

    /// <summary>An operator, who can view, pause, resume and stop runs.</summary>
    [JsonStringEnumMemberName("operator")]
    Operator,

    /// <summary>A researcher, who starts runs, controls their own, and sees those of their projects.</summary>
    [JsonStringEnumMemberName("researcher")]
    Researcher,

    /// <summary>An auditor, who can only read.</summary>
    [JsonStringEnumMemberName("auditor")]
    Auditor,
}
