using System.Numerics;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Paillier;

namespace FedActors.Core.Tests.SecureAggregation;

public sealed class SumSharingTests
{
    private static readonly long[] Values = [0, 1, -1, 12345678901, -98765432109, (1L << 60) - 1, -((1L << 60) - 1)];

    [Fact]
    public void Field_computes_modulo_its_prime()
    {
        var random = new SeededBytes(1);
        var numbers = new ulong[40];
        SumField.Draw(numbers, random);
        (numbers[0], numbers[1], numbers[2]) = (0, 1, SumField.Prime - 1);
        foreach (ulong a in numbers)
        {
            Assert.InRange(a, 0UL, SumField.Prime - 1);
            Assert.Equal(a == 0 ? 0 : 1UL, SumField.Multiply(a, SumField.Inverse(a)));
            foreach (ulong b in numbers)
            {
                Assert.Equal((ulong)(((BigInteger)a + b) % SumField.Prime), SumField.Add(a, b));
                Assert.Equal((ulong)((BigInteger)a * b % SumField.Prime), SumField.Multiply(a, b));
            }
        }

        Assert.All(Values, value => Assert.Equal(value, SumField.Leave(SumField.Enter(value))));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(4, 2)]
    [InlineData(7, 5)]
    public void Any_threshold_of_holders_gives_the_sum_back(int holders, int threshold)
    {
        ulong[][] one = SumSharing.Split(Values, holders, threshold, new SeededBytes(2)), other = SumSharing.Split([.. Values.Reverse().Select(value => value / 4)], holders, threshold, new SeededBytes(3));
        long[] expected = [.. Values.Zip(Values.Reverse(), (a, b) => a + (b / 4)).Select(sum => SumField.Leave(SumField.Enter(sum)))];
        for (int first = 0; first + threshold <= holders; first++)
        {
            var found = new long[Values.Length];
            SumSharing.Combine([.. Enumerable.Range(first, threshold).Select(holder => (holder, one[holder].Zip(other[holder], SumField.Add).ToArray()))], found);
            Assert.Equal(expected[..5], found[..5]);
        }
    }

    [Fact]
    public void Fewer_holders_than_the_threshold_have_random_numbers()
    {
        // Share the same value many times. Interpolating the shares of two of the three holders must reveal nothing about it.
        var random = new SeededBytes(4);
        ulong[][] shares = SumSharing.Split(new long[10_000], 3, 3, random);
        var found = new long[10_000];
        SumSharing.Combine([(0, shares[0]), (1, shares[1])], found);
        Assert.InRange(found.Count(value => value > 0), 4800, 5200);
        Assert.Equal(10_000, found.Distinct().Count());
        Assert.Equal(10_000, shares[2].Distinct().Count());
    }

    [Fact]
    public void Sums_stay_within_their_fields_and_the_tag_above_them()
    {
        const int Summands = 128;
        var packing = new PaillierPacking(2048, Summands);
        ulong[] greatest = [.. Enumerable.Repeat(SumField.Prime - 1, packing.PerCipher + 3)];
        for (int cipher = 0; cipher < packing.CiphersFor(greatest.Length); cipher++)
        {
            BigInteger sum = Summands * packing.Pack(greatest, cipher, SumField.Prime - 1);
            Assert.True(sum.GetBitLength() < 2048);
            var found = new ulong[greatest.Length];
            Assert.Equal(SumField.Prime - Summands, packing.Unpack(sum, cipher, found));
            Assert.All(found.Skip(cipher * packing.PerCipher).Take(packing.PerCipher), number => Assert.Equal(SumField.Prime - Summands, number));
        }

        Assert.Equal((69, 28), (packing.FieldBits, packing.PerCipher));
    }
}
