using System.Buffers.Binary;

namespace FedActors.Security.Masks;

/// <summary>
/// The context that all keys, encrypted shares and signatures of one attempt are bound to: the settings (run, round, attempt,
/// model, sizes, threshold) and the full list of advertised keys.
/// </summary>
internal readonly record struct CohortContext(Sha256Digest Setting, Sha256Digest Cohort)
{
    private const int DigestLength = SHA256.HashSizeInBytes;

    public static byte[] AdvertisementText(KeyAdvertisement keys) =>
        [.. "fedactors/secagg/1/advertise"u8, .. Bytes(keys.Context), .. Bytes(keys.Slot), .. keys.ShareKey.Bytes, .. keys.MaskKey.Bytes, .. keys.SumKey?.ToArray() ?? []];

    public static Sha256Digest CohortOf(Sha256Digest setting, IReadOnlyList<KeyAdvertisement> advertised)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData("fedactors/secagg/1/cohort"u8);
        hash.AppendData(Bytes(setting));
        hash.AppendData(Bytes(advertised.Count));
        foreach (KeyAdvertisement one in advertised)
        {
            hash.AppendData(Bytes(one.Slot));
            hash.AppendData(one.ShareKey.Bytes);
            hash.AppendData(one.MaskKey.Bytes);
            hash.AppendData(one.SumKey?.ToArray() ?? []);
        }

        return new Sha256Digest(hash.GetHashAndReset());
    }

    public byte[] SurvivorText(IReadOnlyList<int> survivors)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (int slot in survivors)
        {
            hash.AppendData(Bytes(slot));
        }

        return [.. "fedactors/secagg/1/survivors"u8, .. Bytes(Setting), .. Bytes(Cohort), .. Bytes(survivors.Count), .. hash.GetHashAndReset()];
    }

    /// <summary>Returns the label for key derivation, which is also the associated data of an encrypted share.</summary>
    public byte[] Label(KeyPurpose purpose, int from, int to) =>
        [.. "fedactors/secagg/1/key"u8, (byte)purpose, .. Bytes(Setting), .. Bytes(Cohort), .. Bytes(from), .. Bytes(to)];

    /// <summary>Derives a 256-bit key by HKDF-SHA256 (RFC 5869) without salt.</summary>
    public byte[] Key(ReadOnlySpan<byte> secret, KeyPurpose purpose, int from, int to)
    {
        var key = new byte[MaskStream.KeyLength];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, key, salt: default, Label(purpose, from, to));
        return key;
    }

    /// <summary>
    /// Derives the key of the pairwise mask between two clients. The client in the lower slot adds the mask, and the client in
    /// the higher slot subtracts it.
    /// </summary>
    public byte[] PairKey(ReadOnlySpan<byte> agreement, int slot, int other) =>
        Key(agreement, KeyPurpose.PairMask, Math.Min(slot, other), Math.Max(slot, other));

    /// <summary>
    /// Returns the commitment with which the server verifies a reconstructed self-mask secret. The secret has 256 random bits,
    /// so the digest discloses nothing.
    /// </summary>
    public Sha256Digest SelfMaskDigest(ReadOnlySpan<byte> secret, int slot) =>
        Sha256Digest.Of([.. "fedactors/secagg/1/self"u8, .. Bytes(Setting), .. Bytes(Cohort), .. Bytes(slot), .. secret]);

    internal static byte[] Bytes(Sha256Digest digest)
    {
        var bytes = new byte[DigestLength];
        digest.CopyTo(bytes);
        return bytes;
    }

    internal static byte[] Bytes(int value)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, value);
        return bytes;
    }
}

internal static class SlotList
{
    /// <summary>Throws unless the list is strictly ascending and within {0, ..., end - 1}.</summary>
    public static void Require(IReadOnlyList<int> slots, int end, string what)
    {
        int last = -1;
        foreach (int slot in slots)
        {
            SecAggRule.UnknownSlot.Require(slot >= 0 && slot < end, $"{what} names slot {slot}; valid slots are 0 to {end - 1}.");
            SecAggRule.Duplicate.Require(slot != last, $"{what} names slot {slot} twice.");
            SecAggRule.Unordered.Require(slot > last, $"{what} names slot {slot} after {last}; slots must be in ascending "
                + $"order.");
            last = slot;
        }
    }
}
