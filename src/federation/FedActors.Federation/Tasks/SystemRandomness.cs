namespace FedActors.Federation.Tasks;

/// <summary>The operating system's cryptographic random number generator, used for keys, masks and noise in real runs.</summary>
internal sealed class SystemRandomness : ISecretRandomness
{
    public static SystemRandomness Instance { get; } = new();

    public void Fill(Span<byte> destination) => RandomNumberGenerator.Fill(destination);
}
