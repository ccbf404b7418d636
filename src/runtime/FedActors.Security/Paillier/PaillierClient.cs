using System.Numerics;

namespace FedActors.Security.Paillier;

/// <summary>
/// A client that secret-shares its update among the key holders and encrypts each share with its holder's key. The server adds
/// the ciphertexts. Each holder decrypts only its share of the sum, and a threshold number of these shares reconstructs the
/// sum.
/// </summary>
/// <remarks>
/// A. Shamir 1979 and P. Paillier 1999. Each ciphertext has an extra field with a tag, a number known only to the client and
/// the holder. The holder compares the decrypted tag with the sum of the tags of the signed survivors. Any other combination of
/// ciphertexts passes this check with probability 2^-61.
/// </remarks>
internal sealed class PaillierClient : CohortClient
{
    private readonly Func<PaillierKey> _ownKey;
    private readonly bool _isHolder;
    private readonly SortedDictionary<int, byte[]> _agreements = [];
    private readonly Dictionary<int, PaillierPublicKey> _sumKeys = [];
    private PaillierKey? _key;

    /// <param name="setting">The attempt's settings, with the digest of the model that this client actually received.</param>
    public PaillierClient(
        SecAggSetting setting, int slot, ISecretRandomness randomness, ISiteSigner signer, ISiteVerifier verifier,
        Func<PaillierKey> ownKey)
        : base(setting, slot, randomness, signer, verifier) => (_ownKey, _isHolder) = (ownKey, setting.Holders.Contains(slot));

    public override void Hide(ShareInbox inbox, Span<byte> ring, Span<byte> body)
    {
        if (ring.Length != Setting.RingLength || body.Length != Setting.BodyLength)
        {
            throw new ArgumentException($"The vector has {ring.Length} bytes and the output buffer has {body.Length} bytes; "
                + $"expected {Setting.RingLength} and {Setting.BodyLength} respectively.", nameof(body));
        }

        RequireMessage(SecAggStage.Masking, inbox.Context);
        var values = new long[Setting.Elements];
        Setting.Encoding.Read(ring, values);
        IReadOnlyList<int> holders = Setting.Holders;
        ulong[][] shares = SumSharing.Split(values, holders.Count, Setting.Threshold, Randomness);
        body.Clear();
        for (int place = 0; place < holders.Count; place++)
        {
            if (_sumKeys.TryGetValue(holders[place], out PaillierPublicKey? key))
            {
                Encrypt(
                    shares[place], key, Tags(from: Slot, to: holders[place], holders[place]),
                    body.Slice(place * Setting.SumLength, Setting.SumLength));
            }

            Array.Clear(shares[place]);
        }

        Array.Clear(values);
        Stage = SecAggStage.Signing;
    }

    private protected override PaillierPublicKey? SumKey() => _isHolder ? (_key = _ownKey()).Public : null;

    /// <summary>A key holder's peers are all clients. The peers of any other client are the key holders.</summary>
    private protected override IEnumerable<int> PeersAmong(int[] slots, CohortContext cohort) =>
        _isHolder ? slots : slots.Intersect(Setting.Holders);

    private protected override Sha256Digest MeetPeers(KeyAdvertisement[] peers, out SealedShare[] sealedShares)
    {
        byte[][] agreements = MaskKey!.Agree([.. peers.Select(one => one.MaskKey)]);
        for (int i = 0; i < peers.Length; i++)
        {
            _agreements.Add(peers[i].Slot, agreements[i]);
            if (peers[i].SumKey is { } key)
            {
                _sumKeys.Add(peers[i].Slot, key);
            }
        }

        sealedShares = [];
        return default;
    }

    private protected override void RequireAsked(UnmaskRequest request)
    {
        SecAggRule.UnknownSlot.Require(
            _isHolder && request.Alive.Count + request.Dropped.Count == 0,
            $"Slot {Slot} cannot answer the unmasking request: it holds no secret "
            + $"shares{(_isHolder ? "" : " and no decryption key")} in this attempt.");
        SecAggRule.WrongLength.Require(
            request.Sum?.Length == Setting.SumLength,
            $"The sum for slot {Slot} is {request.Sum?.Length ?? 0} bytes long; expected {Setting.SumLength}.");
    }

    private protected override RevealedShares Open(UnmaskRequest request)
    {
        PaillierPacking packing = Setting.Packing;
        int length = _key!.Public.CipherLength;
        var numbers = new ulong[Setting.Elements];
        ulong[][] tags = [.. Survivors.Select(slot => Tags(from: slot, to: Slot, slot))];
        for (int cipher = 0; cipher < packing.CiphersFor(numbers.Length); cipher++)
        {
            var sum = new BigInteger(request.Sum.AsSpan(cipher * length, length), isUnsigned: true);
            ulong tag = tags.Aggregate(0UL, (all, one) => SumField.Add(all, one[cipher]));
            SecAggRule.BadShare.Require(
                _key.Decrypt(sum) is { } packed && packing.Unpack(packed, cipher, numbers) == tag,
                $"The value that slot {Slot} was asked to decrypt is not the sum over the {Survivors.Count} survivors on the "
                + $"signed list: the seed node or a site violated the protocol.");
        }

        return Answer([], [], SumField.ToArray(numbers));
    }

    private protected override void Forget()
    {
        foreach (byte[] agreement in _agreements.Values)
        {
            CryptographicOperations.ZeroMemory(agreement);
        }
    }

    private void Encrypt(ReadOnlySpan<ulong> numbers, PaillierPublicKey key, ulong[] tags, Span<byte> destination)
    {
        PaillierPacking packing = Setting.Packing;
        for (int cipher = 0; cipher < tags.Length; cipher++)
        {
            BigInteger one = PaillierEncryption.Encrypt(key, packing.Pack(numbers, cipher, tags[cipher]), Randomness);
            Invariant.Require(
                one.TryWriteBytes(destination.Slice(cipher * key.CipherLength, key.CipherLength), out _, isUnsigned: true));
        }
    }

    /// <summary>Derives the ciphertext tags for one client and one key holder from their shared secret.</summary>
    private ulong[] Tags(int from, int to, int peer)
    {
        var bytes = new byte[Setting.Packing.CiphersFor(Setting.Elements) * sizeof(ulong)];
        byte[] key = Cohort.Key(_agreements[peer], KeyPurpose.SumTag, from, to);
        using (var scratch = new MaskScratch(bytes.Length))
        using (var stream = new MaskStream(key, scratch))
        {
            stream.Apply(bytes, 0, ringBits: 64, isSubtracted: false);
        }

        CryptographicOperations.ZeroMemory(key);
        return SumField.FromRandom(bytes);
    }
}
