namespace FedActors.Federation.Tasks;

/// <summary>The operating system's cryptographic generator: for keys, masks and noise of real runs.</summary>
internal sealed class SystemRandomness : ISecretRandomness
{
    public static SystemRandomness Instance { get; } = new();

    public void Fill(Span<byte> destination) => RandomNumberGenerator.Fill(destination);
}
