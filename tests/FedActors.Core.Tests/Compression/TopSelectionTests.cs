using FedActors.Core.Compression;
using FedActors.Core.Randomness;

namespace FedActors.Core.Tests.Compression;

public sealed class TopSelectionTests
{
    [Fact]
    public void Finds_what_sorting_finds_and_of_equal_ones_the_first()
    {
        var random = new SeededRandom(3, 0, 0, RandomPurpose.World);
        for (int trial = 0; trial < 300; trial++)
        {
            int length = 1 + random.NextInt(trial % 10 == 0 ? 5000 : 60);
            // Few distinct values produce many ties. A wide range exercises every digit.
            float[] x = [.. Enumerable.Range(0, length).Select(_ => trial % 3 == 0
                ? random.NextInt(4) - 2
                : (float)(random.NextGaussian() * Math.Pow(10, random.NextInt(trial % 3 * 20) - 10)))];
            var found = new int[1 + random.NextInt(length)];

            TopSelection.Find(x, 1000, found);

            Assert.Equal(
                Enumerable.Range(0, length).OrderByDescending(i => Math.Abs(x[i])).ThenBy(i => i).Take(found.Length).Order().Select(i => 1000 + i), found);
        }
    }

    [Fact]
    public void What_is_no_number_is_greater_than_all_numbers()
    {
        float[] x = [1, float.NaN, float.MaxValue, float.NegativeInfinity, -0f, 2];
        var found = new int[3];

        TopSelection.Find(x, 0, found);

        Assert.Equal([1, 2, 3], found);
    }

    [Fact]
    public void More_than_there_are_cannot_be_found() =>
        Assert.Throws<ArgumentOutOfRangeException>(() => TopSelection.Find([1, 2], 0, new int[3]));
}
