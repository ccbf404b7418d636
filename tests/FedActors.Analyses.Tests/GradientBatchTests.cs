using FedActors.Analyses.Fitters.Additive;

namespace FedActors.Analyses.Tests;

public sealed class GradientBatchTests
{
    private const int Width = 12;

    [Theory]
    [InlineData(1, 20), InlineData(5, 34), InlineData(19, 34)]
    public void Vectors_give_the_sums_of_scalar_arithmetic_however_large_the_factors_are(int outputs, int factorBits)
    {
        var random = new Random(outputs);
        float[] weights = [.. Enumerable.Range(0, outputs * Width).Select(_ => random.NextSingle() - 0.5f)];
        (long[] actual, long[] expected) = (new long[weights.Length], new long[weights.Length]);
        var batch = new WeightBatch(Width, weights);
        var gradients = new GradientBatch(
            [.. Enumerable.Range(0, outputs).Select(output => actual.AsMemory(output * Width, Width))], Width, new());
        double[] sums = batch.CreateSums();
        for (int count = 0; count < 2000; count++)
        {
            TermRow row = DrawRow(random);
            batch.Multiply(row, sums);
            for (int output = 0; output < outputs; output++)
            {
                (double sum, long factor) = (0, random.NextInt64(1L << factorBits));
                for (int at = 0; at < row.Count; at++)
                {
                    sum += weights[(output * Width) + row.Terms[at]] * row.Values[at];
                    expected[(output * Width) + row.Terms[at]] += factor * (long)row.Values[at];
                }

                Assert.Equal(sum / SparseRows.One, sums[output]);
                sums[output] = factor;
            }

            gradients.Add(row, sums);
        }

        gradients.Flush();
        Assert.Equal(expected, actual);
    }

    private static TermRow DrawRow(Random random)
    {
        var row = new TermRow(Width);
        foreach (int term in Enumerable.Range(0, Width).Where(_ => random.Next(3) > 0))
        {
            (row.Terms[row.Count], row.Values[row.Count]) = (term, random.Next(-100, short.MaxValue));
            row.Count++;
        }

        return row;
    }
}
