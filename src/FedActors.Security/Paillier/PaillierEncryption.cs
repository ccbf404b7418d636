using System.Numerics;

namespace FedActors.Core.SecureAggregation;

/// <summary>Packs numbers and encrypts them under a <see cref="PaillierPublicKey"/>. Safe for many threads.</summary>
public static class PaillierEncryption
{
    // The table of powers takes longer than an encryption, so it lives as long as its key.
    private static readonly ConditionalWeakTable<PaillierPublicKey, Powers> PowersOfKeys = [];

    /// <summary>Encrypts a number with fresh randomness: the same number never looks the same twice.</summary>
    public static BigInteger Encrypt(this PaillierPublicKey key, BigInteger plain, ISecretRandomness randomness)
    {
        if (plain.Sign < 0 || plain >= key.Modulus)
        {
            throw new ArgumentOutOfRangeException(nameof(plain), "A number to encrypt is from 0 to below the modulus.");
        }

        // (n + 1)^m is 1 + m n modulo n^2, so that only the blinding is a power.
        (OddModulus square, FixedPower blinding) = PowersOfKeys.GetValue(key, PowersOf);
        return square.MultiplyOut(blinding.ToRandom(randomness), (1 + (plain * key.Modulus)) % key.Square);
    }

    /// <summary>The plain text of one cipher text.</summary>
    internal static BigInteger Pack(this PaillierPacking packing, ReadOnlySpan<ulong> numbers, int cipher, ulong tag)
    {
        int begin = cipher * packing.PerCipher, end = Math.Min(numbers.Length, begin + packing.PerCipher);
        BigInteger packed = (BigInteger)tag << (packing.FieldBits * (packing.PerCipher - (end - begin)));
        for (int i = end - 1; i >= begin; i--)
        {
            packed = (packed << packing.FieldBits) + numbers[i];
        }

        return packed;
    }

    /// <summary>Writes the sums of one cipher text's fields to their places, each modulo p.</summary>
    /// <param name="packed">The plain text of a sum of cipher texts.</param>
    /// <returns>The sum of the tags, modulo p.</returns>
    internal static ulong Unpack(this PaillierPacking packing, BigInteger packed, int cipher, Span<ulong> numbers)
    {
        BigInteger mask = (BigInteger.One << packing.FieldBits) - 1;
        int begin = cipher * packing.PerCipher;
        for (int i = 0; i < packing.PerCipher; i++, packed >>= packing.FieldBits)
        {
            if (begin + i < numbers.Length)
            {
                numbers[begin + i] = (ulong)((packed & mask) % SumField.Prime);
            }
        }

        return (ulong)(packed % SumField.Prime);
    }

    private static Powers PowersOf(PaillierPublicKey key)
    {
        var square = new OddModulus(key.Square);
        return new Powers(square, new FixedPower(square, key.Residue, key.Bits / 2));
    }

    private sealed record Powers(OddModulus Square, FixedPower Blinding);
}
