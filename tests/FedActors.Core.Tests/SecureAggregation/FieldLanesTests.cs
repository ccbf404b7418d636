using System.Numerics;
using System.Runtime.Intrinsics.X86;
using FedActors.Core.SecureAggregation;
using FedActors.Security.Keys;

namespace FedActors.Core.Tests.SecureAggregation;

public sealed class FieldLanesTests
{
    private static readonly BigInteger Prime = BigInteger.Pow(2, 256) - BigInteger.Pow(2, 224) + BigInteger.Pow(2, 192) + BigInteger.Pow(2, 96) - 1;

    [Fact]
    public void Lanes_reckon_as_big_integers_do_up_to_the_longest_sums()
    {
        Assert.SkipUnless(Avx2.IsSupported, "AVX2 is not there: Avx2");
        var random = new SeededBytes(8);
        BigInteger[] edges = [0, 1, 2, Prime - 1, Prime - 2, (BigInteger.One << 224) - 1, (BigInteger.One << 255) + 1, (Prime - 1) / 2];
        for (int i = 0; i < 400; i++)
        {
            BigInteger[] a = [.. Enumerable.Range(0, 4).Select(lane => i < 64 ? edges[i / 8] : Draw(random))];
            BigInteger[] b = [.. Enumerable.Range(0, 4).Select(lane => i < 64 && lane < 3 ? edges[i % 8] : Draw(random))];
            FieldLanes x = Read(a), y = Read(b), product = x * y;
            Same(a, b, (a, b) => a * b, product);
            Same(a, b, (a, b) => 16 * a * b, (x + x + x + x) * (y + y + y + y));

            // Differences are the largest operands that may be added four times. A sum of four products is the largest that may
            // be subtracted.
            FieldLanes difference = x - (product + product + product + product);
            Same(a, b, (a, b) => 16 * (a - (4 * a * b)) * (a - (4 * a * b)), (difference + difference + difference + difference) * (difference + difference + difference + difference));
            Same(a, b, (a, b) => BigInteger.ModPow(b, Prime - 2, Prime), y.Inverse());
        }
    }

    /// <summary>Compares a product with the reference. Only products are ever written out.</summary>
    private static void Same(BigInteger[] a, BigInteger[] b, Func<BigInteger, BigInteger, BigInteger> expected, FieldLanes actual) =>
        Assert.Equal(a.Zip(b, (a, b) => ((expected(a, b) % Prime) + Prime) % Prime), actual.ToArrays().Select(number => new BigInteger(number, isUnsigned: true, isBigEndian: true)));

    private static FieldLanes Read(BigInteger[] numbers) => FieldLanes.Each(lane => Bytes(numbers[lane]));

    private static byte[] Bytes(BigInteger number)
    {
        byte[] bytes = number.ToByteArray(isUnsigned: true, isBigEndian: true);
        return [.. new byte[32 - bytes.Length], .. bytes];
    }

    private static BigInteger Draw(SeededBytes random)
    {
        var bytes = new byte[32];
        random.Fill(bytes);
        return new BigInteger(bytes, isUnsigned: true) % Prime;
    }
}
