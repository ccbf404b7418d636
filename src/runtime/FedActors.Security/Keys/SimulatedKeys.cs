namespace FedActors.Security.Keys;

/// <summary>
/// The deterministic random source of a simulated site. Keys generated from it cache each shared secret, so that the peer need
/// not compute it again.
/// </summary>
internal sealed class SimulatedKeys(ulong seed, int incarnation, int site, KnownAgreements agreements)
    : SeededSecrets(seed, incarnation, site, RandomPurpose.Keys)
{
    private int _keys;

    public KnownAgreements Agreements => agreements;

    public int Site { get; } = site;

    /// <summary>Increments the key pair counter and returns its previous value.</summary>
    public int CountKey() => _keys++;
}
