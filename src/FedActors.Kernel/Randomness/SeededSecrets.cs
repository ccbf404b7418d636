namespace FedActors.Core.Randomness;

/// <summary>
/// Bytes from a seeded stream in the place of secret ones, so that a simulation can be repeated. They protect nothing: who knows the seed knows
/// them all. Never for real runs.
/// </summary>
/// <param name="round">The round, or any other number that tells streams apart.</param>
internal class SeededSecrets(ulong seed, int round, int slot, RandomPurpose purpose = RandomPurpose.PrivacyNoise) : ISecretRandomness
{
    private readonly Lock _gate = new();
    private SeededRandom? _stream;

    public void Fill(Span<byte> destination)
    {
        lock (_gate)
        {
            // Most of a simulation's centres never ask for any.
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
