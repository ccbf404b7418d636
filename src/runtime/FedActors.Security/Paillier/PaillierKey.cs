using System.Numerics;

namespace FedActors.Security.Paillier;

/// <summary>
/// A Paillier key pair. Only clients may hold it: an aggregator with the private key could decrypt every individual update.
/// </summary>
/// <remarks>
/// Decryption uses the Chinese remainder theorem (Paillier 1999, section 7). It is not constant-time, because big integer
/// operations and exponent lengths vary, so decrypt only on machines whose timing an attacker cannot measure.
/// </remarks>
internal sealed class PaillierKey
{
    // A composite passes one Miller-Rabin round with probability below 1/4, so 40 rounds bound the error by 2^-80.
    private const int PrimalityRounds = 40;

    // About one in 355 odd 1,024-bit numbers is prime, so this many failed candidates indicate a broken generator.
    private const int CandidatesMax = 100_000;

    private readonly Half _p, _q;
    private readonly BigInteger _inverse;

    private PaillierKey(BigInteger p, BigInteger q, ISecretRandomness randomness)
    {
        BigInteger modulus = p * q;
        (_p, _q, _inverse) = (new Half(p, q), new Half(q, p), BigInteger.ModPow(q, p - 2, p));

        // Choose the blinding base as the negative of a random square, which generates almost all numbers with Jacobi symbol 1.
        // Its n-th power is an encryption of zero.
        BigInteger root = BigInteger.Zero;
        while (root.IsZero)
        {
            root = Draw(modulus, randomness);
        }

        Public =
            new PaillierPublicKey(modulus, new OddModulus(modulus * modulus).Power(modulus - (root * root % modulus), modulus));
    }

    public PaillierPublicKey Public { get; }

    /// <summary>Generates a key pair, which takes a few tenths of a second.</summary>
    /// <param name="bits">The length of the modulus: from 2,048 to 8,192, a multiple of 16.</param>
    public static PaillierKey Generate(int bits, ISecretRandomness randomness)
    {
        if (!PaillierPublicKey.IsLength(bits))
        {
            throw new ArgumentOutOfRangeException(nameof(bits), bits,
                $"A Paillier key must have {PaillierPublicKey.BitsMin} to {PaillierPublicKey.BitsMax} bits, in multiples of "
                + $"{PaillierPublicKey.BitsStep}.");
        }

        // Both primes have their two highest bits set, so the product has exactly the requested length. Both are 3 modulo 4
        // with gcd(p - 1, q - 1) = 2, so -1 is not a square and the squares form a cyclic group.
        BigInteger p = DrawPrime(bits / 2, BigInteger.One, randomness), q = DrawPrime(bits / 2, (p - 1) / 2, randomness);
        return new PaillierKey(p, q, randomness);
    }

    /// <summary>Returns the plaintext, or null if the ciphertext is not valid for this key.</summary>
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
            $"The secure random number generator is broken: it produced no prime among {CandidatesMax} numbers of {bits} bits.");
    }

    /// <summary>Runs trial division, then the Miller-Rabin test with random bases.</summary>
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

    /// <summary>Returns a random non-negative number below the bound, with a bias of at most 2^-64.</summary>
    private static BigInteger Draw(BigInteger end, ISecretRandomness randomness)
    {
        var bytes = new byte[end.GetByteCount(isUnsigned: true) + 8];
        randomness.Fill(bytes);
        return new BigInteger(bytes, isUnsigned: true) % end;
    }

    /// <summary>Decryption modulo one of the two primes.</summary>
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
