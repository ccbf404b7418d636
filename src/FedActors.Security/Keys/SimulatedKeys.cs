namespace FedActors.Security.Keys;

/// <summary>The seeded secrets of a simulated site. Keys drawn from them leave their agreements for the other end.</summary>
internal sealed class SimulatedKeys(ulong seed, int incarnation, int site, KnownAgreements agreements)
    : SeededSecrets(seed, incarnation, site, RandomPurpose.Keys)
{
    private int _keys;

    public KnownAgreements Agreements => agreements;

    public int Site { get; } = site;

    /// <summary>How many key pairs were drawn before this one.</summary>
    public int CountKey() => _keys++;
}
