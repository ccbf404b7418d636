using FedActors.Data.Sources;

namespace FedActors.Learning.Tests.Tables;

public sealed class NumberColumnTests
{
    private static readonly double[] Odd = [double.NaN, -0.0, 0, double.PositiveInfinity, 1e-320, 1e300, 0.1 + 0.2, -128, 32_767];

    [Fact]
    public void Every_way_of_reading_gives_back_the_same_bits()
    {
        for (int seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            double[] values = Draw(random);
            var builder = new NumberColumn.Builder(values.Length);
            Array.ForEach(values, builder.Add);
            int[] rows = [.. Enumerable.Range(0, Math.Min(300, values.Length)).Select(_ => random.Next(values.Length))];
            int first = random.Next(values.Length + 1);

            foreach (NumberColumn column in (NumberColumn[])[builder.Build(), NumberColumn.Pack(values)])
            {
                var rest = new double[values.Length - first];
                column.CopyTo(first, rest);

                AssertSame(values[first..], rest);
                AssertSame(values, column.ToArray());
                AssertSame([.. rows.Select(row => values[row])], column.Subset(rows).ToArray());
                AssertSame([.. rows.Select(row => values[row])], [.. rows.Select(row => column[row])]);
                Assert.Same(column.Unpack(), column.Unpack());
                AssertSame(values, column.ToArray());
            }
        }
    }

    [Theory]
    [InlineData(1, 0, 99, double.NaN)]
    [InlineData(1, 0.5, -12.5, -0.0)]
    [InlineData(2, 36.6, 1.25, -128)]
    [InlineData(4, 1999.99, 0.001, 7)]
    [InlineData(4, 0.100000001490116119384765625, 1e10, double.NaN)]
    [InlineData(8, Math.PI, 1, 2)]
    public void A_cell_takes_the_bytes_that_its_digits_need(int bytes, double first, double second, double third) =>
        Assert.Equal(3 * bytes, NumberColumn.Pack([first, second, third]).Bytes);

    private static void AssertSame(double[] expected, double[] actual)
    {
        static long ReadBits(double value) => double.IsNaN(value) ? -1 : BitConverter.DoubleToInt64Bits(value);
        Assert.True(expected.Select(ReadBits).SequenceEqual(actual.Select(ReadBits)));
    }

    /// <summary>Decimals of some size, whose digits can grow along the column, with a few odd values among them.</summary>
    private static double[] Draw(Random random)
    {
        int rows = random.GetItems([0, 1, 50, NumberColumn.BlockRows, (2 * NumberColumn.BlockRows) + 7], 1)[0];
        (double size, int decimals, int odd) = (Math.Pow(2, random.Next(34)), random.Next(12), random.Next(Odd.Length + 1));
        double DrawOne(int row) => odd > 0 && random.Next(500) == 0
            ? Odd[random.Next(odd)]
            : Math.Round(size * (random.NextDouble() - 0.5)) / Math.Pow(10, decimals * (row + 1) / rows);
        return [.. Enumerable.Range(0, rows).Select(DrawOne)];
    }
}
