namespace FedActors.Core.Edges;

/// <summary>
/// A source of random bytes for keys, masks and privacy noise. Real runs use the operating system's generator. Simulations use
/// a seeded generator, which provides no security.
/// </summary>
internal interface ISecretRandomness
{
    /// <summary>Fills <paramref name="destination"/> with independent, uniformly distributed bytes. Thread-safe.</summary>
    void Fill(Span<byte> destination);
}
