using System.Collections.Concurrent;
using System.Security.Cryptography;
using FedActors.Core.Edges;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Paillier;

namespace FedActors.Core.Tests.SecureAggregation;

/// <summary>
/// The identities of a test's sites: one ECDSA key per slot, created once per process, and Paillier keys for seven slots.
/// </summary>
internal sealed class SiteKeys : ISiteVerifier
{
    private static readonly ConcurrentDictionary<int, ECDsa> Keys = [];

    private static readonly Lazy<PaillierKey>[] SumKeys = [.. Enumerable.Range(0, 7).Select(slot => new Lazy<PaillierKey>(
        () => slot == 0 ? PaillierKeyTests.Key : PaillierKey.Generate(2048, new SeededBytes(100 + slot))))];

    public static SiteKeys Instance { get; } = new();

    /// <summary>Returns a slot's Paillier key. Keys are generated lazily, because each takes a few tenths of a second.</summary>
    public static PaillierKey SumKeyOf(int slot) => SumKeys[slot].Value;

    public ISiteSigner SignerOf(int slot) => new Signer(Of(slot));

    public bool Verify(int slot, ReadOnlySpan<byte> text, ReadOnlySpan<byte> signature) =>
        Of(slot).VerifyData(text, signature, HashAlgorithmName.SHA256);

    private static ECDsa Of(int slot) => Keys.GetOrAdd(slot, _ => ECDsa.Create(ECCurve.NamedCurves.nistP256));

    private sealed class Signer(ECDsa key) : ISiteSigner
    {
        public byte[] Sign(ReadOnlySpan<byte> text) => key.SignData(text, HashAlgorithmName.SHA256);
    }
}
