using System.Numerics;

namespace FedActors.Core.SecureAggregation;

/// <summary>Packs numbers and encrypts them with a <see cref="PaillierPublicKey"/>. Thread-safe.</summary>
internal static class PaillierEncryption
{
    // Building the table of powers takes longer than an encryption, so it is cached for the lifetime of the key.
    private static readonly ConditionalWeakTable<PaillierPublicKey, Powers> PowersOfKeys = [];

    /// <summary>Encrypts a number with fresh randomness, so equal plaintexts give different ciphertexts.</summary>
    public static BigInteger Encrypt(this PaillierPublicKey key, BigInteger plain, ISecretRandomness randomness)
    {
        if (plain.Sign < 0 || plain >= key.Modulus)
        {
            throw new ArgumentOutOfRangeException(nameof(plain), "The number to encrypt must be at least 0 and below the "
                + "modulus.");
        }

        // (n + 1)^m = 1 + m n modulo n^2, so only the blinding factor needs an exponentiation.
        (OddModulus square, FixedPower blinding) = PowersOfKeys.GetValue(key, PowersOf);
        return square.MultiplyOut(blinding.ToRandom(randomness), (1 + (plain * key.Modulus)) % key.Square);
    }

    /// <summary>Packs the numbers and the tag of one ciphertext into a plaintext.</summary>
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

    /// <summary>Unpacks the summed fields of one ciphertext into the vector, each reduced modulo p.</summary>
    /// <param name="packed">The plaintext of a sum of ciphertexts.</param>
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
