namespace FedActors.Core.Randomness;

/// <summary>
/// Supplies deterministic bytes instead of secret ones, so that a simulation is reproducible. Anyone who knows the random seed
/// can predict the bytes, so never use this class in real runs.
/// </summary>
/// <param name="round">The round, or any other number that distinguishes streams.</param>
internal class SeededSecrets(ulong seed, int round, int slot, RandomPurpose purpose = RandomPurpose.PrivacyNoise) : ISecretRandomness
{
    private readonly Lock _gate = new();
    private SeededRandom? _stream;

    public void Fill(Span<byte> destination)
    {
        lock (_gate)
        {
            // The stream is created lazily, because most simulated sites never use it.
            _stream ??= new SeededRandom(seed, round, slot, purpose);
            Span<byte> whole = destination[..(destination.Length & ~3)], rest = destination[whole.Length..];
            foreach (ref uint word in MemoryMarshal.Cast<byte, uint>(whole))
            {
                word = _stream.NextUInt32();
            }

            uint last = rest.Length > 0 ? _stream.NextUInt32() : 0;
            for (int i = 0; i < rest.Length; i++)
            {
                rest[i] = (byte)(last >> (8 * i));
            }
        }
    }
}
