using System.Buffers.Binary;

namespace FedActors.Security.Keys;

/// <summary>
/// Thread-safe identities for sites that share one process. Each site gets a key on first use. A certificate is just the site's
/// number and a signature is an HMAC, which is a hundred times faster than a real signature but cannot be verified outside the
/// process.
/// </summary>
/// <param name="skipsPairMasks">See <see cref="ISiteTrust.SkipsPairMasks"/>.</param>
internal sealed class LocalSites(bool skipsPairMasks = false) : IDisposable
{
    private const int KeyLength = 32;

    private readonly ConcurrentDictionary<ClientId, byte[]> _keys = new();

    /// <summary>
    /// Returns a placeholder certificate for a site. The site's signatures cannot be verified after the process exits.
    /// </summary>
    public static byte[] CertificateOf(ClientId client)
    {
        var number = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(number, client.Value);
        return number;
    }

    public ISiteTrust Of(ClientId client) => new Site(this, client, skipsPairMasks);

    public ISiteBook OpenBook() => new Book(this);

    public void Dispose()
    {
        foreach (byte[] key in _keys.Values)
        {
            CryptographicOperations.ZeroMemory(key);
        }
    }

    private byte[] SignatureOf(ClientId client, ReadOnlySpan<byte> text) =>
        HMACSHA512.HashData(_keys.GetOrAdd(client, static _ => RandomNumberGenerator.GetBytes(KeyLength)), text);

    private sealed class Site(LocalSites sites, ClientId client, bool skipsPairMasks) : ISiteTrust
    {
        bool ISiteTrust.SkipsPairMasks => skipsPairMasks;

        public byte[] Certificate => CertificateOf(client);

        public byte[] Sign(ReadOnlySpan<byte> text) => sites.SignatureOf(client, text);

        public ISiteBook OpenBook() => sites.OpenBook();
    }

    private sealed class Book(LocalSites sites) : ISiteBook
    {
        private readonly Dictionary<int, ClientId> _slots = [];
        private readonly HashSet<ClientId> _noted = [];

        public ClientId Note(int slot, ReadOnlySpan<byte> certificate, out string? refusal)
        {
            if (certificate.Length != sizeof(int))
            {
                refusal = $"the certificate has {certificate.Length} bytes; an in-process certificate must be the site's number "
                    + $"in {sizeof(int)} bytes";
                return default;
            }

            var client = new ClientId(BinaryPrimitives.ReadInt32LittleEndian(certificate));
            if (_slots.TryGetValue(slot, out ClientId known) ? known != client : !_noted.Add(client))
            {
                refusal = $"site {client} already has another slot, or slot {slot} belongs to another site";
                return default;
            }

            _slots[slot] = client;
            refusal = null;
            return client;
        }

        public bool Verify(int slot, ReadOnlySpan<byte> text, ReadOnlySpan<byte> signature) =>
            _slots.TryGetValue(slot, out ClientId client)
                && CryptographicOperations.FixedTimeEquals(sites.SignatureOf(client, text), signature);
    }
}
