using System.Numerics;
using FedActors.Core.Randomness;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Paillier;

namespace FedActors.Core.Tests.SecureAggregation;

public sealed class PaillierKeyTests
{
    /// <summary>One key for all tests, because generating a key takes a few tenths of a second.</summary>
    internal static readonly PaillierKey Key = PaillierKey.Generate(2048, new SeededBytes(1));

    [Fact]
    public void What_is_encrypted_comes_back()
    {
        var random = new SeededBytes(2);
        foreach (BigInteger plain in (BigInteger[])[0, 1, 123456789, Key.Public.Modulus - 1, Key.Public.Modulus / 3])
        {
            Assert.Equal(plain, Key.Decrypt(PaillierEncryption.Encrypt(Key.Public, plain, random)));
        }
    }

    [Fact]
    public void Sum_of_cipher_texts_is_the_cipher_text_of_the_sum()
    {
        var random = new SeededBytes(3);
        BigInteger one = PaillierEncryption.Encrypt(Key.Public, 40, random);
        BigInteger other = PaillierEncryption.Encrypt(Key.Public, Key.Public.Modulus - 38, random);
        Assert.Equal(2, Key.Decrypt(Key.Public.Add(one, other)));
    }

    [Fact]
    public void Cipher_texts_of_the_textbook_open_too()
    {
        // (n + 1)^m r^n for any r: the blinding need not be a power of the published residue.
        BigInteger n = Key.Public.Modulus, square = n * n;
        BigInteger cipher = BigInteger.ModPow(n + 1, 777, square) * BigInteger.ModPow(123456789, n, square) % square;
        Assert.Equal(777, Key.Decrypt(cipher));
    }

    [Fact]
    public void Same_number_never_looks_the_same()
    {
        var random = new SeededBytes(4);
        Assert.NotEqual(PaillierEncryption.Encrypt(Key.Public, 7, random), PaillierEncryption.Encrypt(Key.Public, 7, random));
    }

    [Fact]
    public void A_public_key_is_read_back_and_nothing_else_is_one()
    {
        byte[] bytes = Key.Public.ToArray();
        Assert.Equal((768, 2048, 512), (bytes.Length, Key.Public.Bits, Key.Public.CipherLength));
        PaillierPublicKey read = PaillierPublicKey.Read(bytes)!;
        Assert.Equal(99, Key.Decrypt(PaillierEncryption.Encrypt(read, 99, new SeededBytes(5))));
        Assert.Null(PaillierPublicKey.Read(bytes[1..]));
        Assert.Null(PaillierPublicKey.Read(new byte[768]));
        Assert.Null(PaillierPublicKey.Read([.. bytes[..255], (byte)(bytes[255] ^ 1), .. bytes[256..]]));
        Assert.Null(PaillierPublicKey.Read([.. bytes[..256], .. Enumerable.Repeat((byte)255, 512)]));
        Assert.Null(PaillierPublicKey.Read(Enumerable.Repeat((byte)255, 384).ToArray()));
    }

    [Fact]
    public void Numbers_and_lengths_out_of_range_are_refused()
    {
        var random = new SeededBytes(7);
        BigInteger square = Key.Public.Modulus * Key.Public.Modulus;
        Assert.All((BigInteger[])[0, -1, square, square + 1, Key.Public.Modulus], bad => Assert.Null(Key.Decrypt(bad)));
        Assert.Throws<ArgumentOutOfRangeException>(() => PaillierEncryption.Encrypt(Key.Public, -1, random));
        Assert.Throws<ArgumentOutOfRangeException>(() => PaillierEncryption.Encrypt(Key.Public, Key.Public.Modulus, random));
        Assert.Throws<ArgumentOutOfRangeException>(() => PaillierKey.Generate(1024, random));
        Assert.Throws<ArgumentOutOfRangeException>(() => PaillierKey.Generate(2049, random));
    }

    [Fact]
    public void Primes_are_told_from_composites()
    {
        // Carmichael numbers pass the Fermat test, and strong pseudoprimes to small bases pass tests with fixed witnesses.
        var random = new SeededSecrets(1, 0, 0);
        int[] primes = [3, 5, 1999, 2003, 104729, 2147483647];
        Assert.All(primes, prime => Assert.True(PaillierKey.IsPrime(prime, random)));
        BigInteger[] composites = [1, 561, 41041, 2003 * 2011, BigInteger.Parse("3317044064679887385961981"), ((BigInteger)1 << 127) + 1];
        Assert.All(composites, composite => Assert.False(PaillierKey.IsPrime(composite, random)));
        Assert.True(PaillierKey.IsPrime(((BigInteger)1 << 127) - 1, random));
    }

    [Fact]
    public void Products_and_powers_are_those_of_the_library()
    {
        var random = new SeededBytes(8);
        foreach (int bytes in (int[])[1, 8, 9, 64, 200, 512])
        {
            BigInteger modulus = Draw(bytes) | 1 | (BigInteger.One << ((bytes * 8) - 1)), a = Draw(bytes) % modulus, b = Draw(bytes) % modulus;
            var odd = new OddModulus(modulus);
            Assert.Equal(a * b % modulus, odd.MultiplyOut(odd.Enter(a), b));
            Assert.Equal(a, odd.Leave(odd.Enter(a)));
            Assert.Equal(BigInteger.ModPow(a, b, modulus), odd.Power(a, b));
            Assert.Equal(BigInteger.ModPow(modulus - 1, modulus - 1, modulus), odd.Power(modulus - 1, modulus - 1));
            Assert.Equal(BigInteger.One % modulus, odd.Power(a, 0));
            byte[] exponent = [.. Enumerable.Range(0, 16).Select(_ => (byte)random.NextElement())];
            Assert.Equal(BigInteger.ModPow(a, new BigInteger(exponent, isUnsigned: true), modulus), odd.Leave(new FixedPower(odd, a, 128).To(exponent)));
        }

        BigInteger Draw(int bytes) => new([.. Enumerable.Range(0, bytes).Select(_ => (byte)random.NextElement())], isUnsigned: true);
    }
}
