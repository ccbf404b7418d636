using System.Buffers.Binary;

namespace FedActors.Security.Masks;

/// <summary>
/// Splits a 32-byte secret so that a threshold number of shares reconstructs it and fewer shares disclose nothing.
/// </summary>
/// <remarks>
/// A. Shamir, "How to share a secret", CACM 1979, over GF(2^128), applied to each half of the secret. An invalid share cannot
/// be detected by itself, so the caller must verify the result against a commitment to the secret.
/// </remarks>
internal static class SecretSharing
{
    public const int SecretLength = SecretShare.Length;

    /// <summary>Returns one share for each holder.</summary>
    /// <param name="holders">At least <paramref name="threshold"/> distinct, non-negative slots.</param>
    /// <exception cref="ArgumentException">A length, a slot or the threshold is outside its range.</exception>
    public static SecretShare[] Split(
        ReadOnlySpan<byte> secret, ReadOnlySpan<int> holders, int threshold, ISecretRandomness randomness)
    {
        if (secret.Length != SecretLength)
        {
            throw new ArgumentException($"The secret is {secret.Length} bytes long; expected {SecretLength}.", nameof(secret));
        }

        if (threshold < 1 || threshold > holders.Length)
        {
            throw new ArgumentOutOfRangeException(nameof(threshold), threshold,
                $"The threshold is {threshold}; there are {holders.Length} holders, so it must be from 1 to {holders.Length}.");
        }

        RequireDistinct(holders);
        var coefficients = new UInt128[2 * threshold];
        try
        {
            randomness.Fill(MemoryMarshal.AsBytes(coefficients.AsSpan()));
            Span<UInt128> first = coefficients.AsSpan(0, threshold), second = coefficients.AsSpan(threshold);
            first[0] = BinaryPrimitives.ReadUInt128BigEndian(secret);
            second[0] = BinaryPrimitives.ReadUInt128BigEndian(secret[16..]);
            var shares = new SecretShare[holders.Length];
            for (int i = 0; i < shares.Length; i++)
            {
                shares[i] =
                    new SecretShare(holders[i], ValueAt(PointOf(holders[i]), first), ValueAt(PointOf(holders[i]), second));
            }

            return shares;
        }
        finally
        {
            CryptographicOperations.ZeroMemory(MemoryMarshal.AsBytes(coefficients.AsSpan()));
        }
    }

    /// <summary>Reconstructs the secret from its shares. Writes nothing if the shares are rejected.</summary>
    /// <param name="shares">Shares from any holders. Only the first <paramref name="threshold"/> are used.</param>
    public static void Combine(ReadOnlySpan<SecretShare> shares, int threshold, Span<byte> secret)
    {
        Invariant.Require(secret.Length == SecretLength && threshold >= 1);
        SecAggRule.TooFew.Require(
            shares.Length >= threshold, $"A secret cannot be reconstructed from {shares.Length} share(s); {threshold} are "
                + $"required.");
        var points = new UInt128[threshold];
        for (int i = 0; i < threshold; i++)
        {
            int holder = shares[i].Holder;
            points[i] = PointOf(holder);
            SecAggRule.Duplicate.Require(
                holder >= 0 && !points.AsSpan(0, i).Contains(points[i]),
                $"Slot {holder} is invalid or supplied two shares; each slot may supply only one.");
        }

        UInt128 first = 0, second = 0;
        for (int i = 0; i < threshold; i++)
        {
            UInt128 coefficient = Gf128.CoefficientAtZero(points, i);
            first ^= Gf128.Multiply(shares[i].First, coefficient);
            second ^= Gf128.Multiply(shares[i].Second, coefficient);
        }

        BinaryPrimitives.WriteUInt128BigEndian(secret, first);
        BinaryPrimitives.WriteUInt128BigEndian(secret[16..], second);
    }

    /// <summary>Maps a slot to its evaluation point. The point 0 holds the secret, so slots are offset by one.</summary>
    private static UInt128 PointOf(int slot) => (UInt128)(uint)(slot + 1);

    private static UInt128 ValueAt(UInt128 x, ReadOnlySpan<UInt128> coefficients)
    {
        UInt128 value = 0;
        for (int i = coefficients.Length - 1; i >= 0; i--)
        {
            value = Gf128.Multiply(value, x) ^ coefficients[i];
        }

        return value;
    }

    private static void RequireDistinct(ReadOnlySpan<int> holders)
    {
        var seen = new HashSet<int>(holders.Length);
        foreach (int holder in holders)
        {
            if (holder < 0 || !seen.Add(holder))
            {
                throw new ArgumentException($"Slot {holder} appears twice among the holders, or is negative.", nameof(holders));
            }
        }
    }
}

/// <summary>
/// One holder's share of a 32-byte secret: the values of two polynomials over GF(2^128) at the holder's slot + 1.
/// </summary>
/// <param name="Second">The share of the secret's last 16 bytes.</param>
internal readonly record struct SecretShare(int Holder, UInt128 First, UInt128 Second)
{
    public const int Length = RevealedShare.Length;

    /// <summary>Reads a share from 32 big-endian bytes. Returns null for any other length.</summary>
    public static SecretShare? Read(int holder, ReadOnlySpan<byte> bytes) => bytes.Length != Length
        ? null
        : new SecretShare(
            holder, BinaryPrimitives.ReadUInt128BigEndian(bytes), BinaryPrimitives.ReadUInt128BigEndian(bytes[16..]));

    public void CopyTo(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt128BigEndian(destination, First);
        BinaryPrimitives.WriteUInt128BigEndian(destination[16..], Second);
    }

    public byte[] ToArray()
    {
        var bytes = new byte[Length];
        CopyTo(bytes);
        return bytes;
    }

    public override string ToString() => $"share of slot {Holder}";
}
