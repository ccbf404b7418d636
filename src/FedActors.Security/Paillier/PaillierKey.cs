using System.Numerics;

namespace FedActors.Security.Paillier;

/// <summary>
/// A Paillier key pair. It belongs to the clients' side: who decrypts must not be the one who adds, or every update lies open.
/// </summary>
/// <remarks>
/// Decryption by the Chinese remainder theorem, section 7 of the paper. The library's big integers and the lengths of exponents
/// do not take the same time for all numbers: decrypting belongs on a machine whose timing no stranger measures.
/// </remarks>
internal sealed class PaillierKey
{
    // A composite passes one round with probability below 1/4, random ones far more rarely: 40 rounds leave 2^-80 for any.
    private const int PrimalityRounds = 40;

    // A number of 1,024 bits is prime about once in 355 odd ones; so many tries without success mean a broken generator.
    private const int CandidatesMax = 100_000;

    private readonly Half _p, _q;
    private readonly BigInteger _inverse;

    private PaillierKey(BigInteger p, BigInteger q, ISecretRandomness randomness)
    {
        BigInteger modulus = p * q;
        (_p, _q, _inverse) = (new Half(p, q), new Half(q, p), BigInteger.ModPow(q, p - 2, p));

        // The negative of a square generates almost all numbers whose Jacobi symbol is 1; its n-th power is an encrypted zero.
        BigInteger root = BigInteger.Zero;
        while (root.IsZero)
        {
            root = Draw(modulus, randomness);
        }

        Public =
            new PaillierPublicKey(modulus, new OddModulus(modulus * modulus).Power(modulus - (root * root % modulus), modulus));
    }

    public PaillierPublicKey Public { get; }

    /// <summary>A fresh pair; takes some tenths of a second.</summary>
    /// <param name="bits">The length of the modulus: from 2,048 to 8,192, a multiple of 16.</param>
    public static PaillierKey Generate(int bits, ISecretRandomness randomness)
    {
        if (!PaillierPublicKey.IsLength(bits))
        {
            throw new ArgumentOutOfRangeException(nameof(bits), bits,
                $"A Paillier key has {PaillierPublicKey.BitsMin} to {PaillierPublicKey.BitsMax} bits, a multiple of {PaillierPublicKey.BitsStep}.");
        }

        // Both primes have their two highest bits set, so that the product has exactly the wanted length, and are 3 modulo 4
        // without a further common factor of what is one less, so that -1 is no square and the squares are one cycle.
        BigInteger p = DrawPrime(bits / 2, BigInteger.One, randomness), q = DrawPrime(bits / 2, (p - 1) / 2, randomness);
        return new PaillierKey(p, q, randomness);
    }

    /// <summary>The number in a cipher text, or null if it is none of this key.</summary>
    public BigInteger? Decrypt(BigInteger cipher)
    {
        if (!Public.IsCipher(cipher))
        {
            return null;
        }

        BigInteger byP = _p.Decrypt(cipher), byQ = _q.Decrypt(cipher);
        BigInteger difference = (byP - byQ) * _inverse % _p.Prime;
        return byQ + ((difference.Sign < 0 ? difference + _p.Prime : difference) * _q.Prime);
    }

    private static BigInteger DrawPrime(int bits, BigInteger foreign, ISecretRandomness randomness)
    {
        var bytes = new byte[bits / 8];
        for (int candidate = 0; candidate < CandidatesMax; candidate++)
        {
            randomness.Fill(bytes);
            bytes[0] |= 3;
            bytes[^1] |= 0xC0;
            var number = new BigInteger(bytes, isUnsigned: true);
            if (IsPrime(number, randomness) && BigInteger.GreatestCommonDivisor((number - 1) / 2, foreign).IsOne)
            {
                return number;
            }
        }

        throw new InvalidOperationException(
            $"No prime among {CandidatesMax} random numbers of {bits} bits: the source of secret randomness is broken.");
    }

    /// <summary>Trial division, then the test of Miller and Rabin with random bases.</summary>
    internal static bool IsPrime(BigInteger number, ISecretRandomness randomness)
    {
        for (int divisor = 3; divisor < 2000; divisor += 2)
        {
            if ((number % divisor).IsZero)
            {
                return number == divisor;
            }
        }

        if (number.IsEven || number <= 1)
        {
            return number == 2;
        }

        BigInteger odd = number - 1;
        int twos = 0;
        for (; odd.IsEven; odd >>= 1)
        {
            twos++;
        }

        var powers = new OddModulus(number);
        for (int round = 0; round < PrimalityRounds; round++)
        {
            BigInteger witness = 2 + Draw(number - 3, randomness);
            if (IsWitness(powers.Power(witness, odd), twos, number))
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsWitness(BigInteger power, int twos, BigInteger number)
    {
        for (int i = 0; i < twos; i++)
        {
            if (power == number - 1 || (i == 0 && power.IsOne))
            {
                return false;
            }

            power = power * power % number;
        }

        return true;
    }

    /// <summary>Uniform from 0 to below the end but for 2^-64.</summary>
    private static BigInteger Draw(BigInteger end, ISecretRandomness randomness)
    {
        var bytes = new byte[end.GetByteCount(isUnsigned: true) + 8];
        randomness.Fill(bytes);
        return new BigInteger(bytes, isUnsigned: true) % end;
    }

    /// <summary>Decryption modulo one of both primes.</summary>
    private sealed class Half(BigInteger prime, BigInteger other)
    {
        private readonly OddModulus _square = new(prime * prime);

        // L((n + 1)^(p - 1)) is (p - 1) q, which is -q modulo p.
        private readonly BigInteger _scale = BigInteger.ModPow(prime - (other % prime), prime - 2, prime);

        public BigInteger Prime => prime;

        public BigInteger Decrypt(BigInteger cipher) =>
            (_square.Power(cipher % (prime * prime), prime - 1) - 1) / prime * _scale % prime;
    }
}
